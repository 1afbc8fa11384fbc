import { runPusher } from '../../src/deliveries/pusher.js'
import { createDeliveryState, type DeliveryState } from '../../src/deliveries/delivery-state.js'
import type { SimulatedEvent, createGrowingLog, createFlakyTarget } from './simulation.js'

/** `replaced`: another instance has written. `storeless`: the store cannot be written any more. */
export type InstanceFailure = 'stopped' | 'killed' | 'replaced' | 'storeless'

export interface InstancesOptions {
  readonly log: ReturnType<typeof createGrowingLog>
  readonly target: ReturnType<typeof createFlakyTarget>
  readonly batch: number
  /** Lets simulated time pass. */
  readonly pass: (ms: number) => Promise<unknown>
}

/** Instances that deliver one after another, each from what is stored, and the rules that they break. */
export const createInstances = ({ log, target, batch, pass }: InstancesOptions) => {
  let kept = createDeliveryState('0')
  let sent = 0
  const broken = new Set<string>()
  const leftOut = new Set<SimulatedEvent>()

  /** What the place has passed has arrived, or waits, and is counted. */
  const check = ({ place, lanes }: DeliveryState): void => {
    const done = new Set([...target.arrived, ...leftOut].map(({ payload }) => payload))
    const waiting = new Map<string, number>()
    for (const { lane, payload } of log.events) {
      if (payload > Number(place)) {
        break
      }
      const waits = lanes[lane]
      if (waits && Number(waits.after) < payload) {
        waiting.set(lane, (waiting.get(lane) ?? 0) + 1)
      } else if (!done.has(payload)) {
        broken.add(`event ${payload} is lost`)
      }
    }
    for (const [lane, waits] of Object.entries(lanes)) {
      if (waits.waiting !== (waiting.get(lane) ?? 0)) {
        broken.add(`${waits.waiting} wait in a room instead of ${waiting.get(lane) ?? 0}`)
      }
    }
  }

  const start = () => {
    const stopping = new AbortController()
    let ending: InstanceFailure | undefined
    let underWay = 0
    /** Since when there is work without a write. */
    let silentSince = Date.now()
    const failing = new Set(Object.keys(kept.lanes).filter((lane) => kept.lanes[lane]!.failures > 0))

    const send = async (items: readonly SimulatedEvent[]) => {
      sent += 1
      const lanes = new Set(items.map(({ lane }) => lane))
      if (lanes.size > 1 && [...lanes].some((lane) => failing.has(lane))) {
        broken.add('a batch holds an event of a room that waits')
      }
      if (underWay === 0) {
        silentSince = Date.now()
      }
      underWay += 1
      const outcome = await target.send(items, () => ending === 'killed')
      underWay -= 1
      if (ending === undefined && Date.now() - silentSince > 5_000) {
        broken.add('others think that this instance is dead')
      }
      for (const lane of lanes) {
        if (outcome.ok) {
          failing.delete(lane)
        } else if (lanes.size === 1) {
          failing.add(lane)
        }
      }
      return outcome
    }
    const keep = async (standing: DeliveryState) => {
      if (ending === 'storeless') {
        throw new Error('store unavailable')
      }
      if (ending !== undefined) {
        return false
      }
      check(standing)
      kept = standing
      silentSince = Date.now()
      return true
    }
    const retryDelays = { first: 1_000, max: 8_000 }
    const done = runPusher(kept, { source: log.source, send, saveState: keep, onEnd: () => undefined, batch, retryDelays }, stopping.signal)
    done.catch((error: Error) => ending === 'storeless' || broken.add(error.message))
    return async (how: InstanceFailure): Promise<void> => {
      ending = how
      if (how === 'stopped' || how === 'killed') {
        stopping.abort()
      }
      // Longer than an answer takes.
      if (how !== 'killed') {
        await pass(11_000)
      }
      stopping.abort()
      if (how === 'stopped') {
        kept = await done
      }
    }
  }

  return {
    start,
    broken,
    standing: (): DeliveryState => kept,
    sent: () => sent,
    change: (to: DeliveryState): void => void (kept = to),
    skip: async (event: SimulatedEvent): Promise<void> => {
      const next = await log.skip(event, kept)
      if (typeof next === 'string') {
        return
      }
      for (const one of log.events) {
        if (one.lane === event.lane && one.revision <= event.revision) {
          leftOut.add(one)
        }
      }
      kept = next
    },
  }
}
