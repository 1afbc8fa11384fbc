import { randomUUID } from 'node:crypto'
import { emptiedEventType } from '#room'
import type { EventReplacement, EventStore } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import { createErasureMetadata } from '../rewrite/erasure-recorder.js'
import type { ExpiredEvents, PendingBatch, RoomExpiry } from '../rewrite/journal-entries.js'
import { containsHeldEvent, countExpiredEvents, toRevisions } from './expired-data.js'
import type { RewriteJob } from '../rewrite/rewrite-job.js'
import { eventsPerPage, readLastVisibleEvent, readStoredEvents, toPages } from '../stored-events/stream-pages.js'

/** The most events of one room that are emptied in a single write. */
const maxEventsPerShortRoom = 1_000

export interface BatchContext {
  readonly store: EventStore
  readonly batch: PendingBatch
  readonly job: RewriteJob
}

export const isLongRoom = ({ streams }: RoomExpiry): boolean => countExpiredEvents(streams) > maxEventsPerShortRoom

/** Yields the replacements for expired events. Only an event's recording time and Merkle leaf are preserved. */
async function* readReplacements({ store, batch }: BatchContext, expired: ExpiredEvents): AsyncGenerator<EventReplacement> {
  const { stream, ranges, target, data = {} } = expired
  for await (const event of readStoredEvents(store, stream, toRevisions(ranges))) {
    // Once a room has moved, a new room with the same ID has the same revisions.
    const isNew = event.position > batch.position
    if (isNew || (event.type === emptiedEventType && target === undefined)) {
      continue
    }
    const metadata = { schema: 1, recordedAt: event.metadata['recordedAt'] ?? null, erasure: createErasureMetadata(batch.erasureId, event) }
    yield { before: event, after: { ...event, stream: target ?? stream, id: randomUUID(), type: emptiedEventType, data, metadata } }
  }
}

/** Returns true if, since the room was found to have expired, a stream that would move has received an event, or a hold was placed. */
const isPlanOutdated = async (store: EventStore, room: RoomExpiry, holdMatcher: HoldMatcher): Promise<boolean> => {
  for (const { stream, ranges } of room.streams.filter(({ target }) => target !== undefined)) {
    const last = await readLastVisibleEvent(store, stream)
    if (last && last.revision !== ranges.at(-1)?.[1]) {
      return true
    }
  }
  return containsHeldEvent(room, holdMatcher)
}

/** Empties each stream page by page. */
export const emptyStreams = async (context: BatchContext, streams: readonly ExpiredEvents[]): Promise<void> => {
  for (const expired of streams) {
    await context.job.rewriteStream(expired.stream, () => toPages(readReplacements(context, expired)))
  }
}

/** Empties a room in several writes. Safe to repeat after a failure at any point. */
export const emptyLongRoom = async (context: BatchContext, room: RoomExpiry): Promise<void> => {
  const { store, job } = context
  if (store.movesStreamsAtomically) {
    // Without a lock, the room could be created again between two writes, so all its streams change in one.
    return emptyShortRooms(context, [room])
  }
  for (const { stream } of room.streams.filter(({ target }) => target !== undefined)) {
    job.lockStream(stream)
  }
  const hasStarted = job.done > 0
  if (hasStarted) {
    job.addStartedRoom(room.roomId)
  }
  if (hasStarted || !(await isPlanOutdated(store, room, await HoldMatcher.load(store)))) {
    await emptyStreams(context, room.streams)
  }
}

/** Empties rooms that each fit in one write. Several rooms share a write, because each write waits for the disk. */
export const emptyShortRooms = async (context: BatchContext, rooms: readonly RoomExpiry[]): Promise<void> => {
  let eventCount = 0
  const groups = Map.groupBy(rooms, ({ streams }) => Math.floor((eventCount += countExpiredEvents(streams)) / eventsPerPage))
  for (const group of groups.values()) {
    await context.job.rewritePage(async () => {
      const holdMatcher = await HoldMatcher.load(context.store)
      const replacements: EventReplacement[][] = []
      for (const room of group) {
        for (const expired of (await isPlanOutdated(context.store, room, holdMatcher)) ? [] : room.streams) {
          replacements.push(await Array.fromAsync(readReplacements(context, expired)))
        }
      }
      return replacements.flat()
    })
  }
}
