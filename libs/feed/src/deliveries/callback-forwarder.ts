import type { Logger } from 'pino'
import type { ConsumerStore, ConsumerRegistration } from '#feed'
import {
  createCallbackSource,
  toCallbackCursor,
  readEventAtCursor,
  callbackStartCursor,
  locateCallback,
  toDisplayCursor,
  type CallbackSourceDeps,
  type ForwardedCallback,
} from './callback-source.js'
import { updateDeliveryState, runDeliveryLoop, getDeliveryState } from './delivery-loop.js'
import { getForwardTargetName, appendQuery } from './forward-target.js'
import { createBestEffortForwarder, type ForwardResult } from './best-effort-forwarder.js'
import { SharedPause } from './shared-pause.js'
import { createDeliveryClient } from './delivery-client.js'
import { skipDelivery, type SkipFailureReason } from './skip.js'
import { listFailingLanes } from './delivery-state.js'

/** Places of the backends in LIVE_CALLBACK_FORWARD_URL. */
export const forwardStreams = { registry: 'forwards', progress: 'forward-' }

interface ForwardingOptions extends CallbackSourceDeps {
  readonly urls: readonly string[]
  /** The consumers of `forwardStreams`. */
  readonly consumers: ConsumerStore
  readonly instanceId: string | undefined
  readonly logger: Logger
  readonly onAttempt?: (target: string, result: ForwardResult) => void
}

const retryDelays = { first: 1_000, max: 60_000 }

/** Forwards callbacks to the backends that received them before the ledger did. */
export const createCallbackForwarder = ({ urls, consumers, instanceId: me, logger, onAttempt, ...callbacks }: ForwardingOptions) => {
  const { store, prefixes } = callbacks
  const stopping = new AbortController()
  // Each backend has its own connections, so that one that hangs does not delay the others.
  const targets = urls.map((url) => {
    const name = getForwardTargetName(url)
    const sender = createDeliveryClient(undefined)
    const send = ({ query, headers, body }: ForwardedCallback, timeoutMs?: number) =>
      sender.post(appendQuery(url, query), headers, body, { timeoutMs })
    return { url, name, sender, send, passOn: createBestEffortForwarder(send, (result) => onAttempt?.(name, result), stopping.signal) }
  })
  const registrations = new Map<string, ConsumerRegistration>()

  let pausing = new AbortController()
  let following: readonly Promise<void>[] = []
  let isStarted = false
  const startLoops = (): void => {
    if (!isStarted || pause.isActive) {
      return
    }
    pausing = new AbortController()
    const signal = AbortSignal.any([stopping.signal, pausing.signal])
    following = targets.map(async ({ name, send }) => {
      const registration = registrations.get(name)
      if (!registration) {
        return
      }
      await runDeliveryLoop(signal, {
        consumers,
        registration,
        instanceId: me,
        retryDelays,
        maxStoredAttempts: 5,
        source: createCallbackSource(callbacks),
        idOf: ({ cursor }) => cursor,
        send: ([item]) => send(item!.payload),
        onAttempt: (ok) => onAttempt?.(name, ok ? 'taken' : 'failed'),
        logger: logger.child({ target: name }),
      })
    })
  }
  const pause = new SharedPause({
    suspend: () => {
      pausing.abort()
      return Promise.all(following)
    },
    resume: startLoops,
  })

  /** The registered backends, each with how far it is. */
  async function* standings() {
    for (const url of urls) {
      const name = getForwardTargetName(url)
      const found = await consumers.find(name)
      if (found) {
        yield { name, url, standing: getDeliveryState(found) }
      }
    }
  }
  /** Cursor of the next callback after another one, in one stream or in all. */
  const nextAfter = async (after: string, lane?: string): Promise<string | null> => {
    const { items } = await createCallbackSource(callbacks).read({ after, lane, limit: 500, waitMs: 0, signal: stopping.signal })
    return items[0] ? toDisplayCursor(items[0].cursor) : null
  }

  return {
    /** The names of the backends. */
    targets: urls.map(getForwardTargetName),
    /**
     * A new backend begins at the present, a known one continues at its place. Call this before callbacks are accepted.
     * @throws StoreUnavailable
     */
    register: async (): Promise<void> => {
      const last = targets.length > 0 ? await store.last(prefixes) : undefined
      for (const { name } of targets) {
        await consumers.register({
          name,
          from: 'now',
          cursor: last ? toCallbackCursor(last) : callbackStartCursor,
          types: undefined,
          createdBy: null,
        })
        const found = await consumers.find(name)
        if (found) {
          registrations.set(name, found.registration)
        } else {
          logger.warn(
            { target: name },
            `Too many forwarding targets have been registered, so ${name} receives only the callbacks that are not recorded`,
          )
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
     * Pauses forwarding during the task, then reloads the progress of each backend, because the task may rename the rooms in it.
     * Calls may overlap: forwarding resumes after the last task.
     */
    pauseDuring: (task: () => Promise<void>): Promise<void> => pause.run(task),
    /** Forwards a callback that is not recorded, without waiting for the result. */
    forwardUnrecorded: (callback: ForwardedCallback): void => {
      for (const target of targets) {
        target.passOn.send(callback)
      }
    },
    /** Seconds for which the oldest callback has waited for each backend; 0 = none waits. @throws StoreUnavailable */
    measureLag: () =>
      Array.fromAsync(standings(), async ({ name, standing: { place, lanes } }) => {
        const next = await nextAfter(place)
        const times = Object.values(lanes).map(({ since }) => since)
        if (next !== null) {
          times.push(String((await readEventAtCursor(store, next))?.metadata['recordedAt']))
        }
        return { name, seconds: Math.max(0, ...times.map((time) => (Date.now() - Date.parse(time)) / 1000)) }
      }),
    /** @throws StoreUnavailable */
    list: () =>
      Array.fromAsync(standings(), async ({ name, url, standing }) => {
        const waiting = []
        for (const { lane, after, since, failures, retryAt, why } of listFailingLanes(standing)) {
          waiting.push({ stream: lane, next: await nextAfter(after, lane), since, failures, retryAt, answer: why })
        }
        const { attempts = [] } = standing
        return {
          name,
          /** Without its query. */
          url: url.split('?')[0]!, // A query may hold a secret.
          /** The next callback to pass on, where one is there; those of `waiting` come on their own. */
          next: await nextAfter(standing.place),
          /** Rooms, and kept commands, whose next callback is not taken, the one that has waited longest first. Others are not affected. */
          waiting,
          lastAnswers: attempts
            .toReversed()
            .map(({ at, eventId, ok, answer, ms }) => ({ at, callback: toDisplayCursor(eventId), ok, answer, ms })),
        }
      }),
    /**
     * Leaves a callback out, and what lies before it in its stream.
     * @param cursor as it is listed; `now`: all that waits
     * @returns what is not known, or why not. @throws StoreUnavailable
     */
    skip: async (name: string, cursor: string): Promise<'target' | 'callback' | SkipFailureReason | undefined> => {
      if (!targets.some((target) => target.name === name)) {
        return 'target'
      }
      const skipped = cursor === 'now' ? await store.last(prefixes) : await readEventAtCursor(store, cursor)
      if (!skipped || !prefixes.some((prefix) => skipped.stream.startsWith(prefix))) {
        return cursor === 'now' ? undefined : 'callback'
      }
      const event = { ...skipped, cursor: toCallbackCursor(skipped) }
      if (cursor === 'now') {
        return updateDeliveryState<never>(consumers, name, (standing) => ({ ...standing, place: event.cursor, lanes: {} }))
      }
      return updateDeliveryState(consumers, name, (standing) =>
        skipDelivery(standing, event, {
          locate: (to) => locateCallback(callbacks, to),
          after: (position) => store.readAll({ after: position, prefixes }),
          rest: () => store.readStream(event.stream, { from: event.revision + 1 }),
          now: new Date().toISOString(),
        }),
      )
    },
    stop: async (): Promise<void> => {
      stopping.abort()
      const ended = Promise.all([...following, ...targets.map(({ passOn }) => passOn.drain())])
      await Promise.all(targets.map(({ sender }) => sender.closeAfter(ended)))
    },
  }
}
export type CallbackForwarder = ReturnType<typeof createCallbackForwarder>
