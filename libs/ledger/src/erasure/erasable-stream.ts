import { yieldIfBusy } from '#async'
import { getRoomIdOfStream, roomStreamPrefix } from '#room'
import type { EventLog, EventReplacement, RecordedEvent } from '#store'
import { accessLogStream } from '../common/streams.js'
import { findBlockers, type ErasureBlocker } from './active-rooms.js'
import type { Eraser } from './eraser.js'
import type { AccountScan } from './find-account.js'
import { renameStream } from './rules/room-references.js'
import { isForeignStream, readStoredEvents, toPages, type EventPage } from '../stored-events/stream-pages.js'

/** One stream, analyzed for an erasure. A dry run and the erasure itself read the same pages from it. */
export interface ErasableStream {
  /** The stream's name after the erasure. */
  readonly newName: string
  /** Why the room is in use. Empty unless `OpenOptions.findsBlockers` is set. */
  readonly blockers: readonly ErasureBlocker[]
  /** The events of a room's stream without their bodies. Empty for other streams. */
  readonly roomOutline: EventPage
  /** @param end Events at or after this position are left unchanged. */
  readPages(end?: bigint): AsyncIterable<{ readonly events: EventPage; readonly replacements: readonly EventReplacement[] }>
}

interface OpenOptions {
  readonly eraser: Eraser
  readonly scan: AccountScan
  readonly findsBlockers: boolean
  /** The event IDs that the erasure has replaced so far. A dry run omits them, because it reads no progress stream. */
  readonly replacedIds?: Iterable<string>
}

/** Reads a stream, preceded by its first pages if an interrupted attempt has already moved them to the stream's new name. */
async function* readBothHalves(log: EventLog, stream: string, { eraser, scan }: OpenOptions): AsyncGenerator<RecordedEvent> {
  const aliasStream = renameStream(stream, eraser.replaceInRoomId)
  if (aliasStream !== stream && scan.streams.has(aliasStream)) {
    yield* readStoredEvents(log, aliasStream)
  }
  yield* readStoredEvents(log, stream)
}

/**
 * Lists the revisions that an erasure can change. Besides those that the scan found, these are the events of broadcasts that only the
 * account owned, and the events that can refer to another event's ID.
 */
const selectRevisions = (
  candidates: readonly number[],
  roomOutline: EventPage,
  soleOwnerEventIds: ReadonlySet<string>,
): readonly number[] => {
  const dependentEvents = roomOutline.filter(
    ({ id, metadata }) => soleOwnerEventIds.has(id) || metadata['source'] !== 'callback' || metadata['operationId'] !== undefined,
  )
  return [...new Set([...candidates, ...dependentEvents.map(({ revision }) => revision)])].toSorted((a, b) => a - b)
}

/** @throws StoreUnavailableError */
export const openErasableStream = async (log: EventLog, stream: string, options: OpenOptions): Promise<ErasableStream> => {
  // On SQLite, reading a short stream never waits, and an account can have thousands of them.
  await yieldIfBusy()
  const { eraser, scan, findsBlockers, replacedIds = [] } = options
  const roomId = getRoomIdOfStream(stream)
  const isForeign = await isForeignStream(log, stream)
  // In the other streams, the erasure of an event does not depend on the rest of the stream.
  const needsAnalysis = !isForeign && (roomId !== undefined || stream === accessLogStream)
  const { context, roomOutline } = await eraser.analyze(needsAnalysis ? readBothHalves(log, stream, options) : [])
  const hasRoom = !isForeign && stream.startsWith(roomStreamPrefix)
  const newName = isForeign ? stream : renameStream(stream, eraser.renameRoom)
  // A renamed room's events move from its old stream to a new one that is named after the alias. Both streams can gain events after the
  // scan, so they are read in full.
  const candidates = newName !== stream || stream.includes(eraser.alias) ? undefined : scan.candidateRevisions.get(stream)
  const revisions = candidates
    ? selectRevisions(candidates, roomOutline, context.soleOwnerEventIds)
    : await scan.progress?.selectRevisions(log, stream, eraser.account, replacedIds)
  return {
    newName,
    roomOutline,
    blockers: findsBlockers && hasRoom ? await findBlockers(roomId!, roomOutline, eraser) : [],
    async *readPages(end) {
      for await (const events of toPages(readStoredEvents(log, stream, revisions))) {
        const erasable = events.filter(({ position }) => !isForeign && (end === undefined || position < end))
        yield { events, replacements: await eraser.eraseIn(erasable, context) }
      }
    },
  }
}
