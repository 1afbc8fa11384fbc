import { onTestFinished } from 'vitest'
import { startReceiver } from './receiver.js'

/** Starts a receiver for one test, which accepts every delivery and sorts the events by room. */
export const startRoomReceiver = async () => {
  const receiver = await startReceiver()
  onTestFinished(receiver.close)
  /** Returns each room's revisions in the order of their first arrival, because an event may be delivered twice. */
  const getRevisionsByRoom = (): Record<string, number[]> => {
    const events = receiver.deliveries.flatMap(({ body }) => JSON.parse(body)).filter(({ type }) => type !== 'room-ledger.Test')
    const rooms = Map.groupBy(events, ({ subject }) => subject)
    return Object.fromEntries(rooms.entries().map(([roomId, all]) => [roomId, [...new Set(all.map(({ revision }) => revision))]]))
  }
  return { ...receiver, getRevisionsByRoom }
}

/** Builds the result of `getRevisionsByRoom` for rooms whose first `count` events have all arrived. */
export const buildRevisionsByRoom = (roomIds: readonly string[], count: number): Record<string, number[]> =>
  Object.fromEntries(roomIds.map((roomId) => [roomId, Array.from({ length: count }, (_, revision) => revision)]))
