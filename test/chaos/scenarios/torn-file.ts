import { isDeepStrictEqual } from 'node:util'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { startService } from '../../../apps/service/src/startup/start.js'
import type { RecordedEvent } from '#store'
import { openSqliteEventStore, UnusableStoreFileError } from '#store/sqlite'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createSeededRandom, type SeededRandom } from '../../double/seeded-random.js'
import { copyStore, damageRandomFile } from '../harness/damage.js'

export interface TornFileOptions {
  readonly seed: number
  /** The number of damaged copies to test. */
  readonly copies: number
  /** Every nth copy is opened by the whole service. The others are opened by the store alone. */
  readonly wholeServiceEvery: number
}

interface Ledger {
  readonly name: string
  readonly directory: string
  readonly events: readonly RecordedEvent[]
}

const file = 'room-ledger.db'
const rooms = 12

const buildEnv = (directory: string) => ({
  ...buildTestSettings(directory),
  DATA_DIR: join(directory, 'derived'),
  EVENT_STORE_URL: `sqlite:${join(directory, file)}`,
  LOG_LEVEL: 'silent',
})

/**
 * Damages a ledger of acknowledged callbacks at random offsets, both after a kill and after a clean shutdown. Each damaged copy
 * must either be rejected with an error that names the file or still be intact.
 */
export const runTornFileScenario = async ({ seed, copies, wholeServiceEvery }: TornFileOptions) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-torn-'))
  const random = createSeededRandom(seed)
  const figures = { rejected: 0, intact: 0, openedByService: 0 }
  const violations: string[] = []
  const rejectionMessages = new Set<string>()
  try {
    const ledgers = await createLedgers(directory)
    for (let copyIndex = 0; copyIndex < copies; copyIndex += 1) {
      const ledger = ledgers[copyIndex % ledgers.length]!
      const useService = copyIndex % wholeServiceEvery === 0
      const { rejectionMessage, problems, description } = await testDamagedCopy(directory, copyIndex, ledger, random, useService)
      if (useService) {
        figures.openedByService += 1
      }
      figures[rejectionMessage === undefined ? 'intact' : 'rejected'] += 1
      if (rejectionMessage !== undefined) {
        rejectionMessages.add(rejectionMessage)
      }
      violations.push(...problems.map((problem) => `${ledger.name}, ${description}: ${problem}`))
    }
    return { figures, violations, rejectionMessages: [...rejectionMessages] }
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/** Builds one ledger and copies its files at three different stages. */
const createLedgers = async (directory: string): Promise<readonly Ledger[]> => {
  const liveDirectory = join(directory, 'live')
  await mkdir(liveDirectory)
  await writeFile(join(liveDirectory, 'keys.json'), '[]')
  const service = await startService(buildEnv(liveDirectory))
  const vendor = createCallbackClient(service.url, 8)
  const acknowledged: string[] = []
  let n = 0
  const sendCallbacks = async (count: number) => {
    for (const end = n + count; n < end; n += 1) {
      const { body } = buildLoadCallback(rooms, n, 1_700_000_000_000)
      await vendor.send(body)
      acknowledged.push(JSON.stringify(body))
    }
  }
  const takeSnapshot = async (name: string): Promise<Ledger> => {
    const snapshotDirectory = join(directory, name)
    await mkdir(snapshotDirectory)
    copyStore(join(liveDirectory, file), join(snapshotDirectory, file))
    const events = readEvents(join(liveDirectory, file))
    const facts = events.filter(isRoomEvent)
    const bodies = new Set(facts.map(({ metadata }) => (metadata['callback'] as { body: string }).body))
    const lost = acknowledged.filter((body) => !bodies.has(body))
    if (lost.length > 0 || facts.length !== acknowledged.length) {
      throw new Error(`${lost.length} acknowledged callbacks are missing from the undamaged ledger`)
    }
    return { name, directory: snapshotDirectory, events }
  }
  await sendCallbacks(60)
  const beforeCheckpoint = await takeSnapshot('killed, all in the write-ahead log')
  using connection = new DatabaseSync(join(liveDirectory, file))
  connection.exec('PRAGMA wal_checkpoint(PASSIVE)')
  await sendCallbacks(30)
  const afterCheckpoint = await takeSnapshot('killed, partly checkpointed')
  connection.close()
  await sendCallbacks(30)
  await vendor.close()
  await service.stop()
  return [beforeCheckpoint, afterCheckpoint, await takeSnapshot('closed')]
}

/** Distinguishes room events from the audit keys and checkpoints in the same log. */
const isRoomEvent = ({ stream }: RecordedEvent): boolean => stream.startsWith('room-')

const readEvents = (path: string): readonly RecordedEvent[] => {
  using db = new DatabaseSync(path, { readOnly: true })
  const rows = db.prepare('SELECT id, type, stream, revision, position, data, metadata FROM events ORDER BY position').all()
  return rows.map(
    ({ data, metadata, position, ...rest }) =>
      ({
        ...rest,
        position: BigInt(Number(position)),
        data: JSON.parse(String(data)),
        metadata: JSON.parse(String(metadata)),
      }) as RecordedEvent,
  )
}

const testDamagedCopy = async (directory: string, copyIndex: number, ledger: Ledger, random: SeededRandom, useService: boolean) => {
  const copyDirectory = join(directory, `copy-${copyIndex}`)
  await mkdir(copyDirectory)
  await writeFile(join(copyDirectory, 'keys.json'), '[]')
  copyStore(join(ledger.directory, file), join(copyDirectory, file))
  const damage = damageRandomFile(copyDirectory, random)
  const description = `${damage.kind} at offset ${damage.offset} of ${damage.file}`
  try {
    const rejection = await (useService ? tryStartService(copyDirectory) : tryOpenStore(copyDirectory))
    if (rejection === undefined) {
      return { rejectionMessage: undefined, description, problems: await findStoreProblems(join(copyDirectory, file), ledger.events) }
    }
    const problems = rejection.message.includes(join(copyDirectory, file))
      ? []
      : [`the error message does not name the file: ${rejection.message}`]
    return { rejectionMessage: rejection.message.replaceAll(copyDirectory, '').replace(/\d+/g, 'N'), description, problems }
  } catch (error) {
    return { rejectionMessage: undefined, description, problems: [`the file was not rejected, but using it failed: ${String(error)}`] }
  } finally {
    await rm(copyDirectory, { recursive: true, force: true })
  }
}

const tryOpenStore = async (directory: string): Promise<Error | undefined> => {
  try {
    await (await openSqliteEventStore(join(directory, file))).close()
    return undefined
  } catch (error) {
    if (error instanceof UnusableStoreFileError) {
      return error
    }
    throw error
  }
}

const tryStartService = async (directory: string): Promise<Error | undefined> => {
  const service = await startService(buildEnv(directory)).catch((error: Error) => error)
  if (service instanceof Error) {
    return service
  }
  try {
    const { status } = await fetch(`${service.url}/health/ready`)
    if (status !== 200 && status !== 503) {
      throw new Error(`The readiness check responded with status ${status}`)
    }
    return undefined
  } finally {
    await service.stop()
  }
}

/** Reads the store in every supported way, appends to each room stream, and reports any problems. */
const findStoreProblems = async (path: string, expected: readonly RecordedEvent[]): Promise<readonly string[]> => {
  const store = await openSqliteEventStore(path)
  try {
    const problems: string[] = []
    // A service that opened the file may have appended a checkpoint, so ignore extra events at the end.
    const events = (await Array.fromAsync(store.readAll())).slice(0, expected.length)
    if (!isDeepStrictEqual(events, expected)) {
      problems.push('the log differs from the acknowledged events')
    }
    const rooms = await Array.fromAsync(store.readAll({ prefixes: ['room-'] }))
    if (!isDeepStrictEqual(rooms, expected.filter(isRoomEvent))) {
      problems.push('the log filtered by room prefix differs from the acknowledged events')
    }
    for (const [stream, events] of Map.groupBy(expected.filter(isRoomEvent), ({ stream }) => stream)) {
      if (!isDeepStrictEqual(await Array.fromAsync(store.readStream(stream)), events)) {
        problems.push(`${stream} differs from the acknowledged events`)
      }
      const newEvents = [{ id: crypto.randomUUID(), type: 'Noted', data: {}, metadata: {} }]
      const result = await store.append(stream, newEvents, events.at(-1)!.revision)
      if (!result.ok) {
        problems.push(`appending to ${stream} failed`)
      }
    }
    return problems
  } finally {
    await store.close()
  }
}
