import type { Logger } from 'pino'
import { Backoff, PeriodicTask } from '#async'
import type { ConsumerStore, ConsumerRecord, ConsumerRegistration } from '#feed'
import { ConcurrencyExhaustedError, pauseFor, type JsonObject } from '#store'
import { isSuccessResponse, type HttpPostResult } from './delivery-client.js'
import type { DeliveryItem, DeliveryOutcome } from './delivery-source.js'
import { createDeliveryState, isTargetThrottled, type DeliveryState } from './delivery-state.js'
import { hasTooManyDelayedStreams, runPusher, type PusherOptions } from './pusher.js'

/**
 * The stored record of one delivery attempt.
 * @schemaName Attempt
 */
export interface DeliveryAttempt {
  /** When the attempt started, in RFC 3339 format. */
  readonly at: string
  /** The ID of the first event in the delivery. */
  readonly eventId: string
  readonly events: number
  readonly ok: boolean
  /** The HTTP status of the response, or the reason why there was no response. */
  readonly answer: string
  readonly ms: number
}

/**
 * Builds the record of an attempt that has just finished.
 * @param startedAt Unix time in milliseconds.
 */
export const toDeliveryAttempt = (result: HttpPostResult, startedAt: number, eventId: string, events: number): DeliveryAttempt => ({
  at: new Date(startedAt).toISOString(),
  eventId,
  events,
  ok: isSuccessResponse(result),
  answer: 'status' in result ? String(result.status) : result.failure,
  ms: Date.now() - startedAt,
})

interface DeliveryOptions<Payload> extends Omit<PusherOptions<Payload>, 'saveState' | 'registerFlush' | 'send'> {
  readonly consumers: ConsumerStore
  /** Without an `id`, the loop also serves a later registration of the same name. */
  readonly registration: { readonly name: string; readonly id?: string }
  /** Returns false if `send` no longer reaches the consumer's target. The loop then does not continue from any stored state. */
  readonly hasSameTarget?: (current: ConsumerRegistration) => boolean
  /** Runs after the stored progress is loaded, and discards the cached events if the server has been restored. */
  readonly checkForRestore?: () => Promise<void>
  /** Identifies this instance. Undefined if no other instance can share the store. */
  readonly instanceId: string | undefined
  /** Sends the items in one request. It must not throw. */
  readonly send: (items: readonly DeliveryItem<Payload>[]) => Promise<HttpPostResult>
  /** Returns the ID that identifies an item in the stored attempts. */
  readonly idOf: (item: DeliveryItem<Payload>) => string
  /** The maximum number of recent delivery attempts to include each time the delivery state is saved. */
  readonly maxStoredAttempts: number
  readonly onAttempt: (isSuccess: boolean) => void
  readonly logger: Logger
}

/** How often to poll the store for changes that other instances have made to the consumer. */
const pollIntervalMs = 1_000
/**
 * The failover timeout. If deliveries are pending and the active instance saves no state for this long, another instance takes over. A
 * healthy instance saves its state every two seconds.
 */
const takeoverTimeoutMs = 6_000

/** The delivery state as it is stored, including the attempts made since the previous write. */
type StoredDeliveryState = DeliveryState & { readonly attempts?: readonly DeliveryAttempt[] }

/** Omits the attempts. They belong to one write, and would be listed twice if they were saved again. */
export const getDeliveryState = ({ progress: { acked, standing } }: Pick<ConsumerRecord, 'progress'>): DeliveryState => {
  const { attempts: _, ...state } = (standing ?? {}) as Partial<StoredDeliveryState>
  return { ...createDeliveryState(acked), ...state, place: acked }
}

/** Delivery attempts are stored in a consumer's progress records. This is the maximum number of records to read when listing them. */
const maxProgressRecords = 100

/**
 * Returns the most recent delivery attempts, newest first.
 * @throws StoreUnavailableError
 */
export const listDeliveryAttempts = async (
  consumers: ConsumerStore,
  registration: ConsumerRegistration,
  limit: number,
): Promise<readonly DeliveryAttempt[]> => {
  const records = await consumers.readHistory(registration, maxProgressRecords)
  const attempts = records.flatMap(({ standing }) => (standing as Partial<StoredDeliveryState> | undefined)?.attempts?.toReversed() ?? [])
  return attempts.slice(0, limit)
}

const saveDeliveryState = (
  consumers: ConsumerStore,
  registration: ConsumerRegistration,
  { place, ...state }: StoredDeliveryState,
  revision: number,
) => consumers.saveProgress(registration, { acked: place, delivered: place, standing: state as unknown as JsonObject }, revision)

/**
 * The maximum number of attempts to update the delivery state. An attempt can conflict with a write by the instance that is delivering.
 */
const maxUpdateAttempts = 20

/**
 * Updates a consumer's delivery state. The delivering instance detects the update and continues from the new state.
 * @param update Returns the new state, the same object if nothing changes, or the reason why the update is not possible.
 * @returns The reason that `update` returned, if any.
 * @throws ConcurrencyExhaustedError
 */
export const updateDeliveryState = async <Reason extends string = never>(
  consumers: ConsumerStore,
  name: string,
  update: (state: DeliveryState) => DeliveryState | Reason | Promise<DeliveryState | Reason>,
): Promise<Reason | undefined> => {
  for (let attempt = 0; attempt < maxUpdateAttempts; attempt += 1) {
    await consumers.flushProgress(name)
    const consumer = await consumers.find(name)
    if (!consumer) {
      return undefined
    }
    const state = getDeliveryState(consumer)
    const next = await update(state)
    if (typeof next === 'string') {
      return next
    }
    if (next === state || (await saveDeliveryState(consumers, consumer.registration, next, consumer.revision)) !== undefined) {
      return undefined
    }
  }
  throw new ConcurrencyExhaustedError(
    `Could not update the delivery state of ${name}: all ${maxUpdateAttempts} attempts conflicted with other writers`,
  )
}

/** Delivers to one consumer until the signal aborts. Only one instance delivers at a time, and the others stand by to take over. */
export const runDeliveryLoop = async <Payload>(signal: AbortSignal, options: DeliveryOptions<Payload>): Promise<void> => {
  const { consumers, registration, hasSameTarget = () => true, instanceId, source, idOf, maxStoredAttempts, onAttempt, logger } = options
  const backoff = new Backoff({ initialMs: 250, maxMs: 10_000 })
  /** The delivery attempts that have not been saved yet. They are included the next time the delivery state is saved. */
  let attempts: DeliveryAttempt[] = []

  const send = async (items: readonly DeliveryItem<Payload>[]): Promise<DeliveryOutcome> => {
    const startedAt = Date.now()
    const result = await options.send(items)
    const attempt = toDeliveryAttempt(result, startedAt, idOf(items[0]!), items.length)
    attempts = [...attempts.slice(1 - maxStoredAttempts), attempt]
    const { ok, answer: why } = attempt
    onAttempt(ok)
    return ok ? { ok } : { ok, why, isFinal: why === '410', retryAfter: result.retryAfter }
  }
  const hasWorkDue = async (state: DeliveryState): Promise<boolean> => {
    if (isTargetThrottled(state, new Date().toISOString())) {
      return false
    }
    const isRetryDue = ({ retryAt }: { readonly retryAt: string }): boolean => Date.parse(retryAt) <= Date.now()
    if (Object.values(state.lanes).some(isRetryDue)) {
      return true
    }
    if (hasTooManyDelayedStreams(state)) {
      return false
    }
    return (await source.read({ after: state.place, limit: 1, waitMs: 0, signal })).items.length > 0
  }
  /**
   * Waits until this instance may take over a consumer's deliveries. It may do so if no other instance is responsible for them, or if the
   * responsible instance has stopped saving its state although deliveries are pending. This approach does not compare clocks between
   * instances, and an idle instance does not have to write heartbeats.
   * @returns The consumer, or undefined if it no longer exists, its target has changed, or the signal has aborted.
   */
  const waitForOwnership = async (): Promise<ConsumerRecord | undefined> => {
    let stalled: { readonly revision: number; readonly since: number } | undefined
    while (!signal.aborted) {
      const consumer = await consumers.find(registration.name)
      if (!consumer || (registration.id !== undefined && consumer.registration.id !== registration.id)) {
        return undefined
      }
      if (!hasSameTarget(consumer.registration)) {
        return undefined
      }
      const state = getDeliveryState(consumer)
      if (instanceId === undefined || state.by === null || state.by === instanceId) {
        return consumer
      }
      if (!(await hasWorkDue(state))) {
        stalled = undefined
      } else if (stalled?.revision !== consumer.revision) {
        stalled = { revision: consumer.revision, since: performance.now() }
      } else if (performance.now() - stalled.since >= takeoverTimeoutMs) {
        return consumer
      }
      await pauseFor(pollIntervalMs, signal)
    }
    return undefined
  }
  const deliverWhileOwner = async (): Promise<void> => {
    const consumer = await waitForOwnership()
    if (!consumer) {
      return
    }
    // Restored progress would otherwise lead to a cached event that the server has lost, and its cursor could never be resolved again.
    await options.checkForRestore?.()
    let revision: number | undefined = consumer.revision
    let isSaving = false
    const saveState = async (state: DeliveryState): Promise<boolean> => {
      isSaving = true
      if (revision !== undefined) {
        revision = await saveDeliveryState(consumers, consumer.registration, { ...state, attempts: attempts.splice(0) }, revision)
      }
      isSaving = false
      return revision !== undefined
    }
    const storedState = getDeliveryState(consumer)
    const ownedState = { ...storedState, by: instanceId ?? null }
    const mustClaimOwnership = instanceId !== undefined && storedState.by !== instanceId
    if (mustClaimOwnership && !(await saveState(ownedState))) {
      return
    }

    const superseded = new AbortController()
    const checkForOtherWriters = async (): Promise<void> => {
      const revisionBeforeRead = revision
      const current = await consumers.find(registration.name)
      const hasSavedMeanwhile = isSaving || revision !== revisionBeforeRead
      if (current?.registration.id !== consumer.registration.id || (!hasSavedMeanwhile && current.revision !== revisionBeforeRead)) {
        superseded.abort()
      }
    }
    // Polling errors can be ignored, because the next write also detects a takeover or an unavailable store.
    const takeoverWatch = new PeriodicTask({ intervalMs: pollIntervalMs, run: checkForOtherWriters, onError: () => undefined })
    takeoverWatch.start()
    const pusherSignal = AbortSignal.any([signal, superseded.signal])
    const registerFlush = (flush: () => Promise<void>): Disposable => consumers.registerFlush(registration.name, flush)
    const finalState = await runPusher(ownedState, { ...options, send, saveState, registerFlush }, pusherSignal).finally(
      () => void takeoverWatch.stop(),
    )
    backoff.reset()
    // Release ownership so that another instance can take over immediately. This also stores the last attempts.
    if (signal.aborted) {
      await saveState({ ...finalState, by: null })
    }
  }

  while (!signal.aborted) {
    try {
      await deliverWhileOwner()
    } catch (error) {
      logger.warn({ err: error }, 'The delivery loop failed and will restart')
    }
    await pauseFor(backoff.next(), signal)
  }
}
