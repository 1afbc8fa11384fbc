import type { Logger } from 'pino'
import { Backoff, PeriodicTask } from '#async'
import type { Consumers, Found, Registration } from '#feed'
import { ConcurrencyExhausted, pauseFor, type JsonObject } from '#store'
import { isTaken, type Answer } from './post.js'
import { isFull, push, type PusherOptions } from './pusher.js'
import type { Item, Outcome } from './source.js'
import { begin, isResting, type Standing } from './standing.js'

/** An attempt to deliver, as it is stored. */
export interface Attempt {
  /** RFC 3339. */
  readonly at: string
  /** Of the first event. */
  readonly eventId: string
  readonly events: number
  readonly ok: boolean
  /** Status of the answer, or why there is none. */
  readonly answer: string
  readonly ms: number
}

/** The attempt that ends now with this answer. @param begun milliseconds since 1970 */
export const attemptOf = (answer: Answer, begun: number, eventId: string, events: number): Attempt => ({
  at: new Date(begun).toISOString(),
  eventId,
  events,
  ok: isTaken(answer),
  answer: 'status' in answer ? String(answer.status) : answer.failure,
  ms: Date.now() - begun,
})

interface DeliveryOptions<Payload> extends Omit<PusherOptions<Payload>, 'keep' | 'send'> {
  readonly consumers: Consumers
  readonly registration: Registration
  /** This instance; undefined where there can be no other. */
  readonly me: string | undefined
  /** Sends items in one request. Does not throw. */
  readonly send: (items: readonly Item<Payload>[]) => Promise<Answer>
  /** Names an item in the stored attempts. */
  readonly idOf: (item: Item<Payload>) => string
  /** Attempts that are stored with one write: the last ones. */
  readonly maxAttempts: number
  readonly onAttempt: (isTaken: boolean) => void
  readonly logger: Logger
}

/** Milliseconds between checks whether the consumer was changed, by this instance or another. */
const watchEvery = 1_000
/** Milliseconds without a write, while there is work, after which an instance counts as dead. A live one writes every two seconds. */
const takeOverMs = 6_000

/** A standing as it is stored: with the attempts since the write before. */
type Kept = Standing & { readonly attempts?: readonly Attempt[] }

export const standingOf = ({ progress: { acked, standing } }: Pick<Found, 'progress'>): Kept => ({
  ...begin(acked),
  ...(standing as Partial<Kept> | undefined),
  place: acked,
})

const keepStanding = (consumers: Consumers, to: Registration, { place, ...standing }: Kept, revision: number) =>
  consumers.keep(to, { acked: place, delivered: place, standing: standing as unknown as JsonObject }, revision)

/** Attempts to write a change while the instance that delivers writes too. */
const maxTries = 20

/**
 * Changes the standing of a consumer. The instance that delivers notices, and continues from there.
 * @param change returns the same standing where nothing changes, or the reason why it cannot be changed
 * @returns that reason. @throws ConcurrencyExhausted
 */
export const amend = async <Reason extends string = never>(
  consumers: Consumers,
  name: string,
  change: (standing: Standing) => Standing | Reason | Promise<Standing | Reason>,
): Promise<Reason | undefined> => {
  for (let tries = 0; tries < maxTries; tries += 1) {
    const found = await consumers.find(name)
    if (!found) return undefined
    const standing = standingOf(found)
    const next = await change(standing)
    if (typeof next === 'string') return next
    if (next === standing || (await keepStanding(consumers, found.registration, next, found.revision)) !== undefined) return undefined
  }
  throw new ConcurrencyExhausted(`${maxTries} attempts to change the place of ${name} met other writers`)
}

/** Delivers to one consumer while it is this instance's turn, until the signal aborts. */
export const deliver = async <Payload>(signal: AbortSignal, options: DeliveryOptions<Payload>): Promise<void> => {
  const { consumers, registration, me, source, idOf, maxAttempts, onAttempt, logger } = options
  const backoff = new Backoff({ initialMs: 250, maxMs: 10_000 })
  /** Since the last write. They are stored with the place. */
  let attempts: Attempt[] = []

  const send = async (items: readonly Item<Payload>[]): Promise<Outcome> => {
    const begun = Date.now()
    const answer = await options.send(items)
    const attempt = attemptOf(answer, begun, idOf(items[0]!), items.length)
    attempts = [...attempts.slice(1 - maxAttempts), attempt]
    const { ok, answer: why } = attempt
    onAttempt(ok)
    return ok ? { ok } : { ok, why, isFinal: why === '410', retryAfter: answer.retryAfter }
  }
  const isDue = async (standing: Standing): Promise<boolean> => {
    if (isResting(standing, new Date().toISOString())) return false
    const hasCome = ({ retryAt }: { readonly retryAt: string }): boolean => Date.parse(retryAt) <= Date.now()
    if (Object.values(standing.lanes).some(hasCome)) return true
    if (isFull(standing)) return false
    return (await source.read({ after: standing.place, limit: 1, waitMs: 0, signal })).items.length > 0
  }
  /**
   * Waits until no other instance delivers, or the one that did has stopped writing although it has work. Clocks are not compared, and
   * nothing is written while there is no work.
   * @returns undefined if the consumer no longer exists, or the signal aborted
   */
  const waitForTurn = async (): Promise<Found | undefined> => {
    let silence: { readonly revision: number; readonly since: number } | undefined
    while (!signal.aborted) {
      const found = await consumers.find(registration.name)
      if (found?.registration.id !== registration.id) return undefined
      const standing = standingOf(found)
      if (me === undefined || standing.by === null || standing.by === me) return found
      if (!(await isDue(standing))) silence = undefined
      else if (silence?.revision !== found.revision) silence = { revision: found.revision, since: performance.now() }
      else if (performance.now() - silence.since >= takeOverMs) return found
      await pauseFor(watchEvery, signal)
    }
    return undefined
  }
  const work = async (): Promise<void> => {
    const found = await waitForTurn()
    if (!found) return
    let revision: number | undefined = found.revision
    let isKeeping = false
    const keep = async (standing: Standing): Promise<boolean> => {
      isKeeping = true
      if (revision !== undefined)
        revision = await keepStanding(consumers, registration, { ...standing, attempts: attempts.splice(0) }, revision)
      isKeeping = false
      return revision !== undefined
    }
    const standing = standingOf(found)
    const mine = { ...standing, by: me ?? null }
    if (me !== undefined && standing.by !== me && !(await keep(mine))) return
    const superseded = new AbortController()
    const lookForOthers = async (): Promise<void> => {
      const known = revision
      const now = await consumers.find(registration.name)
      if (now?.registration.id !== registration.id || (!isKeeping && known === revision && now.revision !== known)) superseded.abort()
    }
    // A failed check needs no report: the next write of the progress detects a takeover or an unavailable store too.
    const takeoverWatch = new PeriodicTask({ intervalMs: watchEvery, run: lookForOthers, onError: () => undefined })
    takeoverWatch.start()
    const ended = AbortSignal.any([signal, superseded.signal])
    const reached = await push(mine, { ...options, send, keep }, ended).finally(() => void takeoverWatch.stop())
    backoff.reset()
    // Lets another instance take over at once, and stores the last attempts.
    if (signal.aborted) await keep({ ...reached, by: null })
  }

  while (!signal.aborted) {
    try {
      await work()
    } catch (error) {
      logger.warn({ err: error }, 'The delivery loop failed and will restart')
    }
    await pauseFor(backoff.next(), signal)
  }
}
