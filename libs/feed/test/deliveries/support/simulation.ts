import { setTimeout as sleep } from 'node:timers/promises'
import { skipDelivery } from '../../../src/deliveries/engine/skip.js'
import type { DeliveryItem, DeliveryOutcome, DeliverySource } from '../../../src/deliveries/engine/delivery-source.js'
import type { DeliveryState } from '../../../src/deliveries/engine/delivery-state.js'

/** An event in the simulated log. Its cursor and its payload are both its position. */
export type SimulatedEvent = DeliveryItem<number>

export interface LogOptions {
  /** The room of each event, or null for an event that does not match the filter. */
  readonly rooms: readonly (string | null)[]
  /** The interval between events in milliseconds. */
  readonly intervalMs: number
  /** The number of events that one read scans. */
  readonly scanLimit: number
}

/** Simulates a log that grows over time. Reads return small pages after a short delay. */
export const createGrowingLog = ({ rooms, intervalMs, scanLimit }: LogOptions) => {
  const startedAt = Date.now()
  const events = rooms.flatMap((lane, index): readonly SimulatedEvent[] =>
    lane === null ? [] : [{ lane, revision: index, cursor: String(index + 1), payload: index + 1, size: 1 }],
  )
  const length = () => Math.min(rooms.length, intervalMs === 0 ? Infinity : Math.floor((Date.now() - startedAt) / intervalMs))
  const source: DeliverySource<number> = {
    read: async ({ after, lane, limit, waitMs, signal }) => {
      const from = Number(after)
      for (const deadline = Date.now() + waitMs; length() <= from && Date.now() < deadline && !signal.aborted;) {
        await sleep(100, undefined, { signal }).catch(() => undefined)
      }
      const to = Math.min(length(), from + (lane === undefined ? scanLimit : 20 * scanLimit))
      const isInPage = ({ payload, ...event }: SimulatedEvent) => payload > from && payload <= to && (lane ?? event.lane) === event.lane
      const items = events.filter(isInPage).slice(0, limit)
      await sleep(from % 7)
      return {
        items: items.map((item) => ({ ...item })),
        cursor: items.length === limit ? items.at(-1)!.cursor : String(Math.max(from, to)),
      }
    },
  }
  const skipEvent = ({ lane, revision, cursor }: SimulatedEvent, state: DeliveryState) =>
    skipDelivery(
      state,
      { stream: lane, revision, position: BigInt(cursor), cursor },
      {
        now: new Date().toISOString(),
        rest: async function* () {
          const laterEvents = events.filter((event) => event.lane === lane && event.revision > revision)
          yield* laterEvents.map((event) => ({ stream: lane, revision: event.revision }))
        },
        locate: async (targetCursor) => BigInt(targetCursor),
        after: async function* (position) {
          for (const { lane: stream, revision, payload } of events) {
            if (payload > position) {
              yield { stream, revision, position: BigInt(payload) }
            }
          }
        },
      },
    )
  return { events, source, length, skip: skipEvent }
}

export interface TargetOptions {
  /** Returns how many seconds, from the start, the target rejects a room's events. */
  readonly failing: (lane: string) => number
  /** The time range, in seconds, during which the target rejects everything. */
  readonly down: readonly [from: number, to: number]
  /** Random numbers from 0 to 99 that determine each response. */
  readonly chances: Iterator<number>
}

/** Simulates a target that fails for some rooms and periods, responds late or never, and may accept a delivery but report a failure. */
export const createFlakyTarget = ({ failing, down: [from, to], chances }: TargetOptions) => {
  const startedAt = Date.now()
  /** The received events in order of arrival, including duplicates. */
  const receivedEvents: SimulatedEvent[] = []
  let isRepaired = false
  return {
    receivedEvents,
    repair: (): void => void (isRepaired = true),
    send: async (items: readonly SimulatedEvent[], isCutOff: () => boolean): Promise<DeliveryOutcome> => {
      const chance = isRepaired ? 50 : Number(chances.next().value)
      const seconds = (Date.now() - startedAt) / 1000
      const shouldFail = !isRepaired && ((seconds >= from && seconds < to) || items.some(({ lane }) => seconds < failing(lane)))
      const isHanging = chance < 3
      await sleep(isHanging ? 10_000 : chance > 90 ? 3_000 : chance)
      if (isCutOff()) {
        return { ok: false, why: 'cut off' }
      }
      if (!shouldFail && chance !== 0) {
        receivedEvents.push(...items)
      }
      return shouldFail || isHanging || chance < 10 ? { ok: false, why: '500' } : { ok: true }
    },
  }
}
