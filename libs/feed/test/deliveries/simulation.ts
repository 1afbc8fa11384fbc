import { setTimeout as sleep } from 'node:timers/promises'
import { skipDelivery } from '../../src/deliveries/skip.js'
import type { DeliveryItem, DeliveryOutcome, DeliverySource } from '../../src/deliveries/delivery-source.js'
import type { DeliveryState } from '../../src/deliveries/delivery-state.js'

/** An event of a log. Its cursor is its position, and its payload. */
export type SimulatedEvent = DeliveryItem<number>

export interface LogOptions {
  /** The room of each event; null: an event that is not wanted. */
  readonly rooms: readonly (string | null)[]
  /** Milliseconds between events. */
  readonly every: number
  /** Events that one read looks at. */
  readonly looksAt: number
}

/** A log that grows, read in small steps that take a while. */
export const createGrowingLog = ({ rooms, every, looksAt }: LogOptions) => {
  const begun = Date.now()
  const events = rooms.flatMap((lane, index): readonly SimulatedEvent[] =>
    lane === null ? [] : [{ lane, revision: index, cursor: String(index + 1), payload: index + 1 }],
  )
  const length = () => Math.min(rooms.length, every === 0 ? Infinity : Math.floor((Date.now() - begun) / every))
  const source: DeliverySource<number> = {
    read: async ({ after, lane, limit, waitMs, signal }) => {
      const from = Number(after)
      for (const until = Date.now() + waitMs; length() <= from && Date.now() < until && !signal.aborted;) {
        await sleep(100, undefined, { signal }).catch(() => undefined)
      }
      const to = Math.min(length(), from + (lane === undefined ? looksAt : 20 * looksAt))
      const wanted = ({ payload, ...event }: SimulatedEvent) => payload > from && payload <= to && (lane ?? event.lane) === event.lane
      const items = events.filter(wanted).slice(0, limit)
      await sleep(from % 7)
      return {
        items: items.map((item) => ({ ...item })),
        cursor: items.length === limit ? items.at(-1)!.cursor : String(Math.max(from, to)),
      }
    },
  }
  const skipEvent = ({ lane, revision, cursor }: SimulatedEvent, standing: DeliveryState) =>
    skipDelivery(
      standing,
      { stream: lane, revision, position: BigInt(cursor), cursor },
      {
        now: new Date().toISOString(),
        rest: async function* () {
          yield* events.filter((event) => event.lane === lane && event.revision > revision)
        },
        locate: async (to) => BigInt(to),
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
  /** Seconds for which the target takes nothing of a room, from the beginning. */
  readonly failing: (lane: string) => number
  /** Seconds between which the target takes nothing at all. */
  readonly down: readonly [from: number, to: number]
  /** Decide about each answer; from 0 to 99. */
  readonly chances: Iterator<number>
}

/** A target that fails for some rooms and at some times, answers late or not at all, and may have taken what it does not confirm. */
export const createFlakyTarget = ({ failing, down: [from, to], chances }: TargetOptions) => {
  const begun = Date.now()
  /** In order of arrival, with repetitions. */
  const arrived: SimulatedEvent[] = []
  let isRepaired = false
  return {
    arrived,
    repair: (): void => void (isRepaired = true),
    send: async (items: readonly SimulatedEvent[], isCutOff: () => boolean): Promise<DeliveryOutcome> => {
      const chance = isRepaired ? 50 : Number(chances.next().value)
      const seconds = (Date.now() - begun) / 1000
      const fails = !isRepaired && ((seconds >= from && seconds < to) || items.some(({ lane }) => seconds < failing(lane)))
      const isHanging = chance < 3
      await sleep(isHanging ? 10_000 : chance > 90 ? 3_000 : chance)
      if (isCutOff()) {
        return { ok: false, why: 'cut off' }
      }
      if (!fails && chance !== 0) {
        arrived.push(...items)
      }
      return fails || isHanging || chance < 10 ? { ok: false, why: '500' } : { ok: true }
    },
  }
}
