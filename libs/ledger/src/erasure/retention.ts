import { randomUUID } from 'node:crypto'
import type { Directory } from '#index'
import { bareEvent, pauseFor, type RecordedEvent, type Rewritten } from '#store'
import { deniesRoom } from '#live-engine'
import { foldRoom, isOpen, readRoomEvents, roomStreamOf } from '#room'
import { isRefusal } from '../refusal.js'
import { emptiedPrefix } from '../streams.js'
import { pendingStream, type ErasuresParts } from './erasures.js'
import { createErasureRecord, erasureOf, markOf } from './record.js'

interface RetentionParts extends Omit<ErasuresParts, 'cursors' | 'undisturbed'> {
  /** Rooms whose last life ended longer ago are emptied; 0: none is. */
  readonly days: number
  readonly directory: Pick<Directory, 'listRooms' | 'waitFor'>
}

export interface RetentionStatus {
  readonly days: number
  /** Rooms that ended before are emptied. */
  readonly before: string
  /** How many were, since the service started. */
  readonly rooms: number
}

const dayMs = 24 * 3_600_000
/** Milliseconds between two checks for shutdown. */
const pollEveryMs = 500
/** Rooms that are emptied together. */
const batchSize = 200

/** The rest of an event of an old room: that something was recorded then, and its leaf. */
const emptied = (erasureId: string, stream: string, event: RecordedEvent): RecordedEvent => ({
  ...event,
  stream,
  id: randomUUID(),
  type: 'Emptied',
  data: {},
  metadata: { schema: 1, recordedAt: event.metadata['recordedAt'] ?? null, erasure: markOf(erasureId, event) },
})

/** Empties rooms that ended long ago, and keeps their leaves: each proof stays valid. */
export const createRetention = ({ store, stamp, derived, onRewritten, log, days, directory }: RetentionParts) => {
  const record = createErasureRecord(store, stamp)
  const cutOff = (): string => new Date(Date.parse(stamp.now()) - days * dayMs).toISOString()
  let rooms = 0

  /** @returns nothing where the room is in use again, or a command has not ended */
  const readOld = async (roomId: string, before: string): Promise<readonly RecordedEvent[]> => {
    const events = await Array.fromAsync(store.readStream(roomStreamOf(roomId)))
    const { life, operations } = foldRoom(readRoomEvents(events, deniesRoom))
    return life?.status === 'destroyed' && life.updatedAt < before && !operations.some(isOpen) ? events : []
  }

  /** @returns whether there may be more */
  const emptySome = async (before: string): Promise<boolean> => {
    const page = directory.listRooms({ status: 'destroyed', sort: 'updatedAt', limit: batchSize })
    const old = isRefusal(page) ? [] : page.items.filter(({ updatedAt }) => updatedAt < before)
    const erasureId = randomUUID()
    // The last event in the log cannot be rewritten; after a crash this one says what is left to record.
    if (old.length > 0) await store.append(pendingStream, [bareEvent('RoomsEmptied', { erasureId }, stamp.now())], 'any')
    const changes: Rewritten[] = []
    const streams: string[] = []
    for (const { roomId } of old) {
      const stream = `${emptiedPrefix}${randomUUID()}`
      const events = await readOld(roomId, before)
      if (events.length > 0) streams.push(roomStreamOf(roomId))
      for (const event of events) changes.push({ before: event, now: emptied(erasureId, stream, event) })
    }
    // Another instance may have been faster.
    if (changes.length === 0 || !(await store.rewrite!(changes))) return false
    const left = changes.map(({ now }) => now)
    const ids = changes.map(({ before: { id }, now }) => [id, now.id] as const)
    await record(emptiedPrefix, left, erasureId, 'room-ledger')
    await Promise.all(derived.map((one) => one.rewrite({ streams, ids })))
    onRewritten()
    rooms += streams.length
    return streams.length === batchSize
  }

  /** Writes the record that a crash has prevented. */
  const resume = async (): Promise<void> => {
    for await (const { data, type } of store.readStream(pendingStream, { direction: 'backwards', limit: 1 })) {
      if (type !== 'RoomsEmptied') continue
      const left = await Array.fromAsync(store.readAll({ prefixes: [emptiedPrefix] }))
      const events = left.filter((event) => erasureOf(event) === data['erasureId'])
      await record(emptiedPrefix, events, String(data['erasureId']), 'room-ledger')
    }
  }

  const stopping = new AbortController()
  let emptying = Promise.resolve()
  const emptyAll = async (): Promise<void> => {
    const before = cutOff()
    // An index that is not whole yet would leave rooms for another day.
    for (const head = await store.head(); !(await directory.waitFor(head, pollEveryMs));) if (stopping.signal.aborted) return
    while (!stopping.signal.aborted && (await emptySome(before)));
  }
  const runOnce = async (): Promise<void> => {
    const roomsBefore = rooms
    await (emptying = emptyAll())
    if (rooms > roomsBefore && !stopping.signal.aborted) await Promise.all([store.compact?.(), ...derived.map((one) => one.compact())])
  }
  const runDaily = async (): Promise<void> => {
    const report = (error: Error) => log(`RETENTION_DAYS: old rooms were not emptied (${error.message}); this is tried again in a day`)
    while (!stopping.signal.aborted) await Promise.all([runOnce().catch(report), pauseFor(dayMs, stopping.signal)])
  }
  return {
    /** Null: rooms are kept for ever. */
    status: (): RetentionStatus | null => (days === 0 ? null : { days, before: cutOff(), rooms }),
    resume,
    start: (): void => {
      if (days > 0) void runDaily()
    },
    stop: async (): Promise<void> => {
      stopping.abort()
      await emptying.catch(() => undefined)
    },
  }
}
export type Retention = ReturnType<typeof createRetention>
