import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { getReadModelFilePath, moveLegacyReadModelFiles, removeReadModelFile } from '#index/projectors'
import type { LogTaskRunner } from '#ledger'
import { Continuity, createDataDirWitness } from '#ledger/continuity'
import { addSettingNameToStoreError, openLedger, removeRestoreDirectory, saveLastUsedPrefix, saveOwnLedger } from '#ledger/open'
import type { Logger } from '#platform/logging'
import type { Settings } from '#platform/settings'
import { type EventStore } from '#store'
import type { Projections } from '#store/projections'
import { startReadSide } from './read-side/start-read-side.js'
import { openSigningKey, type SigningKey } from './signing-key.js'

/**
 * The event store and the files that depend on it. They are opened before Nest starts, so that the worker thread can start up while the
 * main thread loads the framework. This file must therefore not import Nest.
 */
export interface Resources {
  readonly store: EventStore
  readonly projections: Projections
  readonly roomIndex: RoomIndex
  readonly auditLog: AuditLog
  readonly runLogTask: LogTaskRunner
  readonly signingKey: SigningKey
  /** Closes the readers first and the store last. */
  close(): Promise<void>
}

/** Writes to stderr, as for other startup failures, so that the message is visible at any log level. */
export const reportWaiting = (message: string): void =>
  void process.stderr.write(`EVENT_STORE_URL: ${message}. Waiting for the store to become available\n`)

/**
 * Opens the event store, the signing key, and the read models.
 * @param whileWaiting A task to run on the main thread while the worker thread starts.
 * @param options.waitsForHost See `OpenStoreOptions`.
 */
export const openResources = async (
  settings: Settings,
  logger: Logger,
  whileWaiting: () => Promise<unknown>,
  { waitsForHost = false } = {},
): Promise<Resources> => {
  const { dataDir, eventStore } = settings
  const opened = await openLedger(settings, logger.child({ context: 'store' }), {
    onWaiting: reportWaiting,
    waitsForHost,
    overlayPath: getReadModelFilePath(dataDir, 'rewrites'),
  })
  const { store, projections: openProjections } = opened
  try {
    const signingKey = await openSigningKey(settings, store, logger.child({ context: 'audit' }))
    // Earlier releases kept these files directly in DATA_DIR.
    moveLegacyReadModelFiles(dataDir, ['directory', 'audit'])
    removeReadModelFile(dataDir, 'projections')
    removeRestoreDirectory(dataDir)
    await Continuity.pausing(store, [createDataDirWitness(store, dataDir)], () => new Date().toISOString()).askWitnesses()
    const [readSide] = await Promise.all([
      startReadSide({ eventStore, dataDir }, store.raw, logger.child({ context: 'read-side' }), settings.live.trustedOperators),
      whileWaiting(),
    ])
    await saveLastUsedPrefix(settings)
    // The service can do without this file, for example on a full disk.
    await saveOwnLedger(settings, store).catch((err: unknown) => logger.warn({ err }, 'Could not record which ledger DATA_DIR belongs to'))
    const { roomIndex, auditLog, runLogTask } = readSide
    const projections = openProjections(logger.child({ context: 'projections' }))
    const close = async (): Promise<void> => {
      await Promise.all([projections.stop(), roomIndex.stop(), auditLog.stop()])
      await readSide.stop()
      await store.close()
    }
    return { store, projections, roomIndex, auditLog, runLogTask, signingKey, close }
  } catch (error) {
    await store.close()
    throw addSettingNameToStoreError(error)
  }
}
