import type { Logger } from 'pino'
import type { ProxySettings } from '#outbound'
import type { ConsumerStore } from '#feed'
import { pauseFor, recheckOnLeader, StreamAccessDeniedError, StreamDeleted } from '#store'
import type { ForwardResult } from './best-effort-forwarder.js'
import { createCallbackSender, type SignatureRenewer } from './callback-sender.js'
import {
  createCallbackSource,
  toCallbackCursor,
  readEventAtCursor,
  resolveCallbackCursor,
  toDisplayCursor,
  type CallbackSourceDeps,
  type StoredCallback,
} from './callback-source.js'
import { createDeliveryClient } from '../engine/delivery-client.js'
import { updateDeliveryState, runDeliveryLoop, getDeliveryState, listDeliveryAttempts } from '../engine/delivery-loop.js'
import type { DeliveryItem } from '../engine/delivery-source.js'
import { listFailingStreams } from '../engine/delivery-state.js'
import { getForwardingTargetName, type TargetIdentity } from './forward-target.js'
import type { InboxForwarder } from './inbox-forwarder.js'
import { DeliveryPauseController, type LaneFilter } from '../engine/shared-pause.js'
import { readStreamsAfter } from '../../read-streams.js'
import { getStreamsOfLane, toLanePosition } from '../engine/lanes.js'
import { getTargetSettings, isStranded, registerTargets, type StartHistory } from './register-targets.js'
import { skipDelivery, type SkipFailureReason } from '../engine/skip.js'

/** The event streams that store the delivery progress of each URL in LIVE_CALLBACK_FORWARD_URL. */
export const forwardingStreamNames = { registry: 'forwards', progress: 'forward-' }

/** A backend is reported as lagging once a callback has waited longer than this to be forwarded to it. */
export const maxForwardDelaySeconds = 60

interface CallbackForwarderOptions extends CallbackSourceDeps {
  readonly urls: readonly string[]
  readonly proxy?: ProxySettings | undefined
  /** A consumer store that uses `forwardingStreamNames`. */
  readonly consumers: ConsumerStore
  /** They know which callbacks each target has already accepted from the inbox. */
  readonly inboxForwarders?: readonly InboxForwarder[]
  readonly renewSignature?: SignatureRenewer
  readonly instanceId: string | undefined
  readonly logger: Logger
  readonly onAttempt?: (target: string, result: ForwardResult) => void
}

const retryDelays = { first: 1_000, max: 60_000 }
const recentAttemptCount = 5
const catchUpPollIntervalMs = 25

/**
 * Forwards vendor callbacks to other backends. Typically, these backends received the callbacks directly before the ledger was installed.
 */
export const createCallbackForwarder = ({
  urls,
  proxy,
  consumers,
  instanceId,
  logger,
  onAttempt,
  renewSignature,
  inboxForwarders = [],
  ...sourceDeps
}: CallbackForwarderOptions) => {
  const { store, prefixes } = sourceDeps
  const shutdown = new AbortController()
  // Each target has its own connection pool, so that a hanging target does not delay the others.
  const targets = urls.map((url) => {
    const name = getForwardingTargetName(url)
    const client = createDeliveryClient(undefined, { proxy })
    const inboxForwarder = inboxForwarders.find((forwarder) => forwarder.name === name)
    const sendCallback = createCallbackSender(client, url, renewSignature)
    const send = (item: DeliveryItem<StoredCallback>) => {
      const post = () => sendCallback(item.payload)
      return inboxForwarder ? inboxForwarder.sendOnce(item, post) : post()
    }
    return { url, name, client, send, inboxForwarder }
  })
  const isConfigured = (name: string): boolean => targets.some((target) => target.name === name)
  const registeredTargets = new Map<string, TargetIdentity>()

  let loopController = new AbortController()
  let loops: readonly Promise<void>[] = []
  let isStarted = false
  const startLoops = (): void => {
    if (!isStarted || pause.isActive) {
      return
    }
    loopController = new AbortController()
    const signal = AbortSignal.any([shutdown.signal, loopController.signal])
    loops = targets.map(async ({ name, send }) => {
      const identity = registeredTargets.get(name)
      if (!identity) {
        return
      }
      await runDeliveryLoop(signal, {
        consumers,
        registration: { name },
        instanceId,
        retryDelays,
        maxStoredAttempts: recentAttemptCount,
        source: pause.guard(createCallbackSource(sourceDeps, identity)),
        idOf: ({ cursor }) => cursor,
        send: ([item]) => send(item!),
        onAttempt: (ok) => onAttempt?.(name, ok ? 'taken' : 'failed'),
        logger: logger.child({ target: name }),
      })
    })
  }
  const pause = new DeliveryPauseController({
    suspend: () => {
      loopController.abort()
      return Promise.all(loops)
    },
    resume: startLoops,
  })

  /** Yields each registered target with its delivery state. */
  async function* readTargetStates() {
    for (const url of urls) {
      const name = getForwardingTargetName(url)
      const consumer = await consumers.find(name)
      if (consumer) {
        yield { name, url, registration: consumer.registration, state: getDeliveryState(consumer) }
      }
    }
  }
  /** Yields the removed targets that have left a backlog. Their URLs can contain secrets, so the store does not have them. */
  async function* readStrandedTargets() {
    for (const registration of await consumers.list()) {
      const { name } = registration
      const record = !isConfigured(name) && { registration, progress: await consumers.readProgress(registration) }
      if (record && (await isStranded(sourceDeps, record))) {
        yield { name, url: '', registration, state: getDeliveryState(record) }
      }
    }
  }
  async function* readAllTargets() {
    yield* readTargetStates()
    yield* readStrandedTargets()
  }
  /** Returns the user-facing cursor of the first callback after `after`. If `lane` is set, only that stream is searched. */
  const findNextCallback = async (after: string, lane?: string): Promise<string | null> => {
    const { items } = await createCallbackSource(sourceDeps).read({ after, lane, limit: 500, waitMs: 0, signal: shutdown.signal })
    return items[0] ? toDisplayCursor(items[0].cursor) : null
  }
  const hasCallbacksToSend = async (): Promise<boolean> => {
    await Promise.all(targets.map(({ name }) => consumers.flushProgress(name)))
    for await (const { state } of readTargetStates()) {
      if (instanceId !== undefined && state.by !== null && state.by !== instanceId) {
        continue
      }
      const hasSlowLane = Object.keys(state.lanes).length > listFailingStreams(state).length
      if (hasSlowLane || (await findNextCallback(state.place)) !== null) {
        return true
      }
    }
    return false
  }

  return {
    /** The names of the forwarding targets. */
    targets: urls.map(getForwardingTargetName),
    /**
     * Registers the targets. A new target that replaces no other starts at the end of the log, so call this before recording callbacks.
     * @throws StoreUnavailableError
     */
    register: async (history?: StartHistory): Promise<void> => {
      const deps = { ...sourceDeps, ...history, consumers, logger }
      await registerTargets(deps, urls.map(getForwardingTargetName)).catch((error: unknown) => {
        // A service that forwards nothing must start even if another program has made these streams unusable.
        const isStreamUnusable = error instanceof StreamAccessDeniedError || error instanceof StreamDeleted
        if (urls.length > 0 || !isStreamUnusable) {
          throw error
        }
      })
      for (const { name, inboxForwarder } of targets) {
        const consumer = await consumers.find(name)
        if (!consumer) {
          continue
        }
        const { predecessors = [] } = getTargetSettings(consumer.registration)
        registeredTargets.set(name, { name, predecessors })
        if (inboxForwarder) {
          inboxForwarder.predecessors = predecessors
        }
      }
    },
    start: (): void => {
      if (!isStarted) {
        isStarted = true
        startLoops()
      }
    },
    /**
     * Pauses forwarding while the task runs. Each target's progress is reloaded afterward, because a task such as an erasure can change
     * room IDs. If calls overlap, forwarding resumes when the last task finishes.
     */
    pauseDuring: (task: () => Promise<void>): Promise<void> => pause.run(task),
    pauseLanes: (filter: LaneFilter | undefined): void => pause.pauseLanes(filter),
    /**
     * Returns how many seconds each target's oldest pending callback has waited, or 0 if nothing is pending.
     * @throws StoreUnavailableError
     */
    measureLag: () =>
      Array.fromAsync(readTargetStates(), async ({ name, state: { place, lanes } }) => {
        const next = await findNextCallback(place)
        const times = Object.values(lanes).map(({ since }) => since)
        if (next !== null) {
          times.push(String((await readEventAtCursor(store, next))?.metadata['recordedAt']))
        }
        return { name, seconds: Math.max(0, ...times.map((time) => (Date.now() - Date.parse(time)) / 1000)) }
      }),
    /** @throws StoreUnavailableError */
    list: () =>
      Array.fromAsync(readAllTargets(), async ({ name, url, registration, state }) => {
        const waiting = []
        for (const { lane, after, since, failures, retryAt, why } of listFailingStreams(state)) {
          waiting.push({ stream: lane, next: await findNextCallback(after, lane), since, failures, retryAt, answer: why })
        }
        const attempts = await listDeliveryAttempts(consumers, registration, recentAttemptCount)
        return {
          name,
          /** The target's URL. The query string is omitted because it may contain a secret. Empty if `removed` is true. */
          url: url.split('?')[0]!,
          /** True if the URL is no longer in `LIVE_CALLBACK_FORWARD_URL`. The target is listed until its backlog is delivered or skipped. */
          removed: !isConfigured(name),
          /** The next callback to forward, or null if there is none. The streams in `waiting` are retried separately. */
          next: await findNextCallback(state.place),
          /**
           * The streams whose next callback keeps failing, oldest failure first. A stream contains the callbacks for one room or for one
           * callback type. A failing stream does not delay the others.
           */
          waiting,
          lastAnswers: attempts.map(({ at, eventId, ok, answer, ms }) => ({ at, callback: toDisplayCursor(eventId), ok, answer, ms })),
        }
      }),
    /**
     * Skips a callback and all earlier pending callbacks in its stream.
     * @param cursor A cursor returned by `list`, or `now` to skip all pending callbacks.
     * @returns Undefined on success, `target` for an unknown target, `callback` for an unknown callback, or another failure reason.
     * @throws StoreUnavailableError
     */
    skip: async (name: string, cursor: string): Promise<'target' | 'callback' | SkipFailureReason | undefined> => {
      const isRemoved = !isConfigured(name)
      if (isRemoved && !(await Array.fromAsync(readStrandedTargets())).some((target) => target.name === name)) {
        return 'target'
      }
      if (isRemoved && cursor === 'now') {
        await consumers.updatePushSettings(name, { hadInboxBacklog: false })
      }
      const skipped =
        cursor === 'now'
          ? await store.last(prefixes)
          : await recheckOnLeader(
              store,
              () => readEventAtCursor(store, cursor),
              (event) => !event,
            )
      if (!skipped || !prefixes.some((prefix) => skipped.stream.startsWith(prefix))) {
        return cursor === 'now' ? undefined : 'callback'
      }
      const event = { ...skipped, cursor: toCallbackCursor(skipped) }
      if (cursor === 'now') {
        return updateDeliveryState<never>(consumers, name, (state) => ({ ...state, place: event.cursor, lanes: {} }))
      }
      return updateDeliveryState(consumers, name, (state) =>
        skipDelivery(state, event, {
          locate: (to) => resolveCallbackCursor(sourceDeps, to),
          after: (position) => store.readAll({ after: position, prefixes }),
          rest: () => readStreamsAfter(store, getStreamsOfLane(toLanePosition(event).lane), { position: event.position, event }),
          now: new Date().toISOString(),
        }),
      )
    },
    /**
     * Waits until the stored callbacks have been forwarded, or until `stop`. Ignores failing streams, and targets that another instance serves.
     * @throws StoreUnavailableError
     */
    catchUp: async (): Promise<void> => {
      while (!shutdown.signal.aborted && (await hasCallbacksToSend())) {
        await pauseFor(catchUpPollIntervalMs, shutdown.signal)
      }
    },
    stop: async (): Promise<void> => {
      shutdown.abort()
      const drained = Promise.all(loops)
      await Promise.all(targets.map(({ client }) => client.closeAfter(drained)))
    },
  }
}
export type CallbackForwarder = ReturnType<typeof createCallbackForwarder>
