import { runPusher } from '../../../src/deliveries/engine/pusher.js'
import { createDeliveryState, type DeliveryState } from '../../../src/deliveries/engine/delivery-state.js'
import type { SimulatedEvent, createGrowingLog, createFlakyTarget } from './simulation.js'

/** `replaced` means that another instance has taken over. `storeless` means that the store can no longer be written. */
export type InstanceFailure = 'stopped' | 'killed' | 'replaced' | 'storeless'

export interface InstancesOptions {
  readonly log: ReturnType<typeof createGrowingLog>
  readonly target: ReturnType<typeof createFlakyTarget>
  readonly batch: number
  /** Advances the simulated clock. */
  readonly advanceClock: (ms: number) => Promise<unknown>
}

/** Simulates instances that deliver one after another, each resuming from the saved state. Violated invariants are added to `broken`. */
export const createInstances = ({ log, target, batch, advanceClock }: InstancesOptions) => {
  let savedState = createDeliveryState('0')
  let requestCount = 0
  const broken = new Set<string>()
  const skippedEvents = new Set<SimulatedEvent>()

  /** Checks that every event behind the main cursor was delivered, was skipped, or is counted in its lane's backlog. */
  const checkInvariants = ({ place, lanes }: DeliveryState): void => {
    const finishedPayloads = new Set([...target.receivedEvents, ...skippedEvents].map(({ payload }) => payload))
    const backlogByLane = new Map<string, number>()
    for (const { lane, payload } of log.events) {
      if (payload > Number(place)) {
        break
      }
      const waitingLane = lanes[lane]
      if (waitingLane && Number(waitingLane.after) < payload) {
        backlogByLane.set(lane, (backlogByLane.get(lane) ?? 0) + 1)
      } else if (!finishedPayloads.has(payload)) {
        broken.add(`event ${payload} is lost`)
      }
    }
    for (const [lane, waitingLane] of Object.entries(lanes)) {
      if (waitingLane.waiting !== (backlogByLane.get(lane) ?? 0)) {
        broken.add(`${waitingLane.waiting} wait in a room instead of ${backlogByLane.get(lane) ?? 0}`)
      }
    }
  }

  const start = () => {
    const abortController = new AbortController()
    let failureMode: InstanceFailure | undefined
    let inFlight = 0
    /** The time since which this instance has had deliveries in flight without saving its state. */
    let silentSince = Date.now()
    const failingLanes = new Set(Object.keys(savedState.lanes).filter((lane) => savedState.lanes[lane]!.failures > 0))

    const send = async (items: readonly SimulatedEvent[]) => {
      requestCount += 1
      const lanes = new Set(items.map(({ lane }) => lane))
      if (lanes.size > 1 && [...lanes].some((lane) => failingLanes.has(lane))) {
        broken.add('a batch holds an event of a room that waits')
      }
      if (inFlight === 0) {
        silentSince = Date.now()
      }
      inFlight += 1
      const outcome = await target.send(items, () => failureMode === 'killed')
      inFlight -= 1
      if (failureMode === undefined && Date.now() - silentSince > 5_000) {
        broken.add('others think that this instance is dead')
      }
      for (const lane of lanes) {
        if (outcome.ok) {
          failingLanes.delete(lane)
        } else if (lanes.size === 1) {
          failingLanes.add(lane)
        }
      }
      return outcome
    }
    const saveState = async (state: DeliveryState) => {
      if (failureMode === 'storeless') {
        throw new Error('store unavailable')
      }
      if (failureMode !== undefined) {
        return false
      }
      checkInvariants(state)
      savedState = state
      silentSince = Date.now()
      return true
    }
    const retryDelays = { first: 1_000, max: 8_000 }
    const pusherResult = runPusher(
      savedState,
      { source: log.source, send, saveState, onEnd: () => undefined, batch, retryDelays },
      abortController.signal,
    )
    pusherResult.catch((error: Error) => failureMode === 'storeless' || broken.add(error.message))
    return async (failure: InstanceFailure): Promise<void> => {
      failureMode = failure
      if (failure === 'stopped' || failure === 'killed') {
        abortController.abort()
      }
      // The slowest simulated response takes 10 seconds, so wait longer than that.
      if (failure !== 'killed') {
        await advanceClock(11_000)
      }
      abortController.abort()
      if (failure === 'stopped') {
        savedState = await pusherResult
      }
    }
  }

  return {
    start,
    broken,
    state: (): DeliveryState => savedState,
    getRequestCount: () => requestCount,
    setState: (state: DeliveryState): void => void (savedState = state),
    skip: async (event: SimulatedEvent): Promise<void> => {
      const nextState = await log.skip(event, savedState)
      if (typeof nextState === 'string') {
        return
      }
      for (const logEvent of log.events) {
        if (logEvent.lane === event.lane && logEvent.revision <= event.revision) {
          skippedEvents.add(logEvent)
        }
      }
      savedState = nextState
    },
  }
}
