import { runPusher } from '../../src/deliveries/pusher.js'
import { createDeliveryState, type DeliveryState } from '../../src/deliveries/delivery-state.js'
import type { SimulatedEvent, createGrowingLog, createFlakyTarget } from './simulation.js'

/** `replaced` means that another instance has taken over. `storeless` means that the store can no longer be written. */
export type InstanceFailure = 'stopped' | 'killed' | 'replaced' | 'storeless'

export interface InstancesOptions {
  readonly log: ReturnType<typeof createGrowingLog>
  readonly target: ReturnType<typeof createFlakyTarget>
  readonly batch: number
  /** Advances the simulated clock. */
  readonly pass: (ms: number) => Promise<unknown>
}

/** Simulates instances that deliver one after another, each resuming from the saved state. Violated invariants are added to `broken`. */
export const createInstances = ({ log, target, batch, pass }: InstancesOptions) => {
  let savedState = createDeliveryState('0')
  let sent = 0
  const broken = new Set<string>()
  const skippedEvents = new Set<SimulatedEvent>()

  /** Checks that every event behind the main cursor was delivered, was skipped, or is counted in its lane's backlog. */
  const check = ({ place, lanes }: DeliveryState): void => {
    const done = new Set([...target.arrived, ...skippedEvents].map(({ payload }) => payload))
    const waiting = new Map<string, number>()
    for (const { lane, payload } of log.events) {
      if (payload > Number(place)) {
        break
      }
      const waitingLane = lanes[lane]
      if (waitingLane && Number(waitingLane.after) < payload) {
        waiting.set(lane, (waiting.get(lane) ?? 0) + 1)
      } else if (!done.has(payload)) {
        broken.add(`event ${payload} is lost`)
      }
    }
    for (const [lane, waitingLane] of Object.entries(lanes)) {
      if (waitingLane.waiting !== (waiting.get(lane) ?? 0)) {
        broken.add(`${waitingLane.waiting} wait in a room instead of ${waiting.get(lane) ?? 0}`)
      }
    }
  }

  const start = () => {
    const stopping = new AbortController()
    let ending: InstanceFailure | undefined
    let inFlight = 0
    /** The time since which this instance has had deliveries in flight without saving its state. */
    let silentSince = Date.now()
    const failing = new Set(Object.keys(savedState.lanes).filter((lane) => savedState.lanes[lane]!.failures > 0))

    const send = async (items: readonly SimulatedEvent[]) => {
      sent += 1
      const lanes = new Set(items.map(({ lane }) => lane))
      if (lanes.size > 1 && [...lanes].some((lane) => failing.has(lane))) {
        broken.add('a batch holds an event of a room that waits')
      }
      if (inFlight === 0) {
        silentSince = Date.now()
      }
      inFlight += 1
      const outcome = await target.send(items, () => ending === 'killed')
      inFlight -= 1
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
    const saveState = async (state: DeliveryState) => {
      if (ending === 'storeless') {
        throw new Error('store unavailable')
      }
      if (ending !== undefined) {
        return false
      }
      check(state)
      savedState = state
      silentSince = Date.now()
      return true
    }
    const retryDelays = { first: 1_000, max: 8_000 }
    const done = runPusher(savedState, { source: log.source, send, saveState, onEnd: () => undefined, batch, retryDelays }, stopping.signal)
    done.catch((error: Error) => ending === 'storeless' || broken.add(error.message))
    return async (how: InstanceFailure): Promise<void> => {
      ending = how
      if (how === 'stopped' || how === 'killed') {
        stopping.abort()
      }
      // Wait for longer than the slowest response takes.
      if (how !== 'killed') {
        await pass(11_000)
      }
      stopping.abort()
      if (how === 'stopped') {
        savedState = await done
      }
    }
  }

  return {
    start,
    broken,
    state: (): DeliveryState => savedState,
    sent: () => sent,
    change: (to: DeliveryState): void => void (savedState = to),
    skip: async (event: SimulatedEvent): Promise<void> => {
      const next = await log.skip(event, savedState)
      if (typeof next === 'string') {
        return
      }
      for (const one of log.events) {
        if (one.lane === event.lane && one.revision <= event.revision) {
          skippedEvents.add(one)
        }
      }
      savedState = next
    },
  }
}
