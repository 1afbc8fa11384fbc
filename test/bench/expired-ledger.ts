import { randomUUID } from 'node:crypto'
import { initializeLedger } from '#ledger'
import { emptiedEventType, livesEmptiedEventType, roomStreamPrefix, toRoomStreamName } from '#room'
import { createNonRoomEvent, type EventReplacement, type EventStore, type RecordedEvent } from '#store'
import { markRoomMoved } from '../../libs/ledger/src/common/history-marks.js'
import { RewriteJournal } from '../../libs/ledger/src/rewrite/rewrite-journal.js'
import { createErasureMetadata, ErasureRecorder } from '../../libs/ledger/src/rewrite/erasure-recorder.js'
import { eventsPerPage } from '../../libs/ledger/src/stored-events/stream-pages.js'
import { expiredRoomStreamPrefix } from '../../libs/ledger/src/common/streams.js'
import { overlayStream } from '../../libs/store/src/eventstoredb/rewriting/overlay-loader.js'
import { splitRewriteIntoChunks } from '../../libs/store/src/eventstoredb/rewriting/overlay.js'
import { sdkAppId } from '../support/service/test-settings.js'

/** The size of retention's batches. */
const roomsPerBatch = 200
const now = (): string => new Date().toISOString()

/**
 * Fills an empty ledger on EventStoreDB with expired rooms of two events each. It writes what retention writes, without the many reads per
 * room that would take hours. The original events are placeholders, which the projections skip. An instance sees only their replacements.
 */
export const seedExpiredRooms = async (store: EventStore, rooms: number): Promise<void> => {
  await initializeLedger(store, { sdkAppId, isSandbox: false }, now)
  await markRoomMoved(store, now)
  const journal = new RewriteJournal(store, now)
  const recorder = new ErasureRecorder(store, { sdkAppId, now }, livesEmptiedEventType)
  const cutoff = new Date(Date.now() - 30 * 86_400_000).toISOString()
  for (let first = 0; first < rooms; first += roomsPerBatch) {
    const events = await appendRooms(store, first, Math.min(roomsPerBatch, rooms - first))
    const batch = await journal.beginBatch(randomUUID(), 'RoomsEmptied', cutoff)
    const replacements = [...Map.groupBy(events, ({ stream }) => stream).values()].flatMap((room) => emptyRoom(room, batch.erasureId))
    for (let start = 0; start < replacements.length; start += eventsPerPage) {
      for (const chunk of await splitRewriteIntoChunks(randomUUID(), replacements.slice(start, start + eventsPerPage))) {
        await store.append(overlayStream, [createNonRoomEvent('EventsRewritten', chunk, now())], 'any')
      }
    }
    const emptied = replacements.map(({ after }) => after)
    const job = { streams: emptied.map(({ stream }) => stream), readRewritten: () => ReadableStream.from(emptied) }
    await recorder.record(job, { erasureId: batch.erasureId, requesterId: 'room-ledger', isResumed: false })
    await journal.endBatch(batch)
  }
}

const appendRooms = async (store: EventStore, first: number, count: number): Promise<readonly RecordedEvent[]> => {
  const after = await store.head()
  const createEvent = () => createNonRoomEvent('Placeholder', {}, now())
  const streams = Array.from({ length: count }, (_, index) => toRoomStreamName(`show-${first + index}`))
  await Promise.all(streams.map((stream) => store.append(stream, [createEvent(), createEvent()], 'noStream')))
  return Array.fromAsync(store.raw.readAll({ after, prefixes: [roomStreamPrefix] }))
}

const emptyRoom = (events: readonly RecordedEvent[], erasureId: string): readonly EventReplacement[] => {
  const stream = expiredRoomStreamPrefix + randomUUID()
  return events.map((before) => {
    const metadata = { schema: 1, recordedAt: before.metadata['recordedAt']!, erasure: createErasureMetadata(erasureId, before) }
    return { before, after: { ...before, foreign: undefined, stream, id: randomUUID(), type: emptiedEventType, data: {}, metadata } }
  })
}
