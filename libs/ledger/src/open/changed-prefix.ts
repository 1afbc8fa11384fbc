import { resolve } from 'node:path'
import { readVisibleEventAt, StreamAccessDeniedError, UnreadableLedgerError, type EventLog } from '#store'
import type { EventStoreSettings, SettingProblem, Settings } from '#platform/settings'
import { merkleTreeStreams } from '../common/streams.js'
import { readLastSeenEvent, type EventReference } from '../continuity/data-dir-witness.js'
import { describeLastUsedPrefix, getPrefixFilePath, readLastUsedPrefix } from './last-used-prefix.js'
import { openStore } from './open-store.js'
import { wasRestoredSinceLastRun } from '../continuity/restore-progress.js'
import { isLedgerStream } from './stream-formats.js'

/**
 * After a change of `EVENT_STORE_PREFIX`, checks that the selected ledger is a complete copy of the one that `DATA_DIR` was last used with.
 * A migration leaves the old ledger on the server, without the later erasures and holds.
 * @returns the problem and how to fix it, or undefined if there is none
 */
export const detectWrongPrefix = async (
  { dataDir, eventStore }: Pick<Settings, 'dataDir' | 'eventStore'>,
  selectedLog: EventLog,
): Promise<SettingProblem | undefined> => {
  const lastPrefix = readLastUsedPrefix(dataDir)
  if (eventStore.kind !== 'eventstoredb' || lastPrefix === undefined || lastPrefix === (eventStore.prefix ?? '')) {
    return undefined
  }
  if (await wasRestoredSinceLastRun(selectedLog, dataDir)) {
    return undefined
  }
  const lastSeen = readLastSeenEvent(dataDir)
  const lastEvent = (await findLaterEvent({ ...eventStore, prefix: lastPrefix || undefined }, lastSeen)) ?? lastSeen
  if (!lastEvent || (await findCopy(selectedLog, lastEvent))) {
    return undefined
  }
  return {
    variable: 'EVENT_STORE_PREFIX',
    message: `selects an outdated or different ledger. ${resolve(dataDir)} belongs to a ledger ${describeLastUsedPrefix(lastPrefix)}, or finish copying that ledger with room-ledger migrate. To switch anyway, delete ${getPrefixFilePath(dataDir)}`,
  }
}

/** Ignores the position, because a migration changes it. */
const findCopy = async (log: EventLog, { stream, revision, id }: EventReference): Promise<EventReference | undefined> => {
  const event = await readVisibleEventAt(log.raw, stream, revision)
  return event !== 'hidden' && event?.id === id ? event : undefined
}

/**
 * Returns the last event of the previous ledger, if it is later than `lastSeen`. A command or another instance may have written it, or the
 * read models may have been deleted.
 */
const findLaterEvent = async (previous: EventStoreSettings, lastSeen: EventReference | undefined): Promise<EventReference | undefined> => {
  try {
    await using cleanup = new AsyncDisposableStack()
    const { store } = await openStore(previous, { allowedMark: 'replaced' })
    cleanup.defer(() => store.close())
    // If the server has changed too, the previous prefix may belong to an unrelated ledger.
    if (lastSeen && !store.isMasked(lastSeen.position) && (await findCopy(store, lastSeen))?.position !== lastSeen.position) {
      return undefined
    }
    let lastEvent: EventReference | undefined
    for await (const event of store.readAll({ after: lastSeen?.position, prefixes: merkleTreeStreams })) {
      if (isLedgerStream(event.stream)) {
        lastEvent = event
      }
    }
    return lastEvent
  } catch (error) {
    // The previous ledger's streams may have been deleted or locked after the migration.
    if (error instanceof UnreadableLedgerError || error instanceof StreamAccessDeniedError) {
      return undefined
    }
    throw error
  }
}
