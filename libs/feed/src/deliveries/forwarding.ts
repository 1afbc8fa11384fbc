import { createHash } from 'node:crypto'
import type { Consumers, ConsumerStreams, Registration } from '#feed'
import { callbackSource, cursorOf, first, type RecordedCallbacks, type SentOn } from './callback-source.js'
import { deliver } from './deliver.js'
import { createPassOn } from './pass-on.js'
import { createPost, isTaken, type Answered } from './post.js'

/** Places of the backends in LIVE_CALLBACK_FORWARD_URL. */
export const forwardStreams: ConsumerStreams = { registry: 'forwards', progress: 'forward-' }

interface ForwardingOptions extends RecordedCallbacks {
  readonly urls: readonly string[]
  readonly consumers: Consumers
  readonly me: string | undefined
  readonly log: (message: string) => void
  /** `lost`: not recorded, and not taken. */
  readonly onAttempt?: (target: string, result: 'taken' | 'failed' | 'lost') => void
}

/** A backend that gets the vendor's callbacks. */
export interface ForwardTarget {
  readonly name: string
  /** Without its query, which may hold a secret. */
  readonly url: string
}

const retryDelays = { first: 1_000, max: 60_000 }
/** Milliseconds that the vendor may wait for the answer to a before-hook. */
const hookTimeoutMs = 1_500
/** Bytes of that answer. */
const maxAnswer = 64 * 1024

/** The name of a backend in metrics, logs and the API. It shows no query. */
const nameOf = (url: string): string =>
  `${new URL(url).host.replaceAll(/[^\w.-]/g, '-')}-${createHash('sha256').update(url).digest('hex').slice(0, 8)}`

const withQuery = (url: string, query: string): string => url + (query && (url.includes('?') ? '&' : '?') + query)

/** Forwards callbacks to the backends that received them before the ledger did. */
export const createForwarding = ({ urls, consumers, me, log, onAttempt, ...callbacks }: ForwardingOptions) => {
  const { store, prefixes } = callbacks
  const stopping = new AbortController()
  // Each backend, and the hooks, have connections of their own, so that one that hangs does not delay the others.
  const targets = urls.map((url) => {
    const name = nameOf(url)
    const sender = createPost(undefined)
    const send = ({ query, headers, body }: SentOn, timeoutMs?: number) => sender.post(withQuery(url, query), headers, body, { timeoutMs })
    return { url, name, sender, send, passOn: createPassOn(send, (result) => onAttempt?.(name, result), stopping.signal) }
  })
  const hooks = createPost(undefined)
  const registrations = new Map<string, Registration>()

  const follow = ({ name, send }: (typeof targets)[number], registration: Registration, signal: AbortSignal): Promise<void> =>
    deliver(signal, {
      consumers,
      registration,
      me,
      retryDelays,
      maxAttempts: 5,
      source: callbackSource(callbacks),
      idOf: ({ cursor }) => cursor,
      log: (message) => log(`forwarding to ${name}: ${message}`),
      send: async ([item]) => {
        const answer = await send(item!.payload)
        onAttempt?.(name, isTaken(answer) ? 'taken' : 'failed')
        return answer
      },
    })

  let pausing = new AbortController()
  let following: readonly Promise<void>[] = []
  const start = (): void => {
    pausing = new AbortController()
    const signal = AbortSignal.any([stopping.signal, pausing.signal])
    following = targets.flatMap((target) => {
      const registration = registrations.get(target.name)
      return registration ? [follow(target, registration, signal)] : []
    })
  }
  return {
    targets: targets.map(({ name, url }): ForwardTarget => ({ name, url: url.split('?')[0]! })),
    /**
     * A new backend begins at the present, a known one continues at its place. Call this before callbacks are accepted.
     * @throws StoreUnavailable
     */
    register: async (): Promise<void> => {
      const last = targets.length > 0 ? await store.last(prefixes) : undefined
      for (const { name } of targets) {
        await consumers.register({ name, from: 'now', cursor: last ? cursorOf(last) : first, types: undefined, createdBy: null })
        const found = await consumers.find(name)
        if (found) registrations.set(name, found.registration)
        else log(`forwarding to ${name}: there have been too many other addresses; only what is not recorded goes there`)
      }
    },
    start,
    /** Pauses forwarding during the work, then reads the progress of each backend again: it names rooms, which the work may rename. */
    pausedFor: async (work: () => Promise<void>): Promise<void> => {
      pausing.abort()
      await Promise.all(following)
      await work().finally(start)
    },
    /** Forwards a callback that is not recorded, without waiting for the result. */
    passOn: (callback: SentOn): void => {
      for (const target of targets) target.passOn.send(callback)
    },
    /** Asks the first backend for the answer to a before-hook. @returns undefined if none comes in time */
    ask: async (callback: SentOn): Promise<Answered | undefined> => {
      const [backend, ...others] = targets
      if (!backend) return undefined
      for (const { passOn } of others) passOn.send(callback)
      const { query, headers, body } = callback
      const answer = await hooks.post(withQuery(backend.url, query), headers, body, { timeoutMs: hookTimeoutMs, maxBodyBytes: maxAnswer })
      onAttempt?.(backend.name, isTaken(answer) ? 'taken' : 'lost')
      return isTaken(answer) && answer.said && answer.said.body.length > 0 ? answer.said : undefined
    },
    stop: async (): Promise<void> => {
      stopping.abort()
      const ended = Promise.all([...following, ...targets.map(({ passOn }) => passOn.ended())])
      await Promise.all([hooks, ...targets.map(({ sender }) => sender)].map(({ closeAfter }) => closeAfter(ended)))
    },
  }
}
export type Forwarding = ReturnType<typeof createForwarding>
