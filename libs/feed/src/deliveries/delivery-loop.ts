import type { Logger } from 'pino'
import { Backoff, PeriodicTask } from '#async'
import type { ConsumerStore, ConsumerRecord, ConsumerRegistration } from '#feed'
import { ConcurrencyExhausted, pauseFor, type JsonObject } from '#store'
import { isSuccessResponse, type PostResult } from './delivery-client.js'
import { hasMaxWaitingLanes, runPusher, type PusherOptions } from './pusher.js'
import type { DeliveryItem, DeliveryOutcome } from './delivery-source.js'
import { createDeliveryState, isTargetThrottled, type DeliveryState } from './delivery-state.js'

/**
 * An attempt to deliver, as it is stored.
 * @schemaName Attempt
 */
export interface DeliveryAttempt {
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
export const toDeliveryAttempt = (answer: PostResult, begun: number, eventId: string, events: number): DeliveryAttempt => ({
  at: new Date(begun).toISOString(),
  eventId,
  events,
  ok: isSuccessResponse(answer),
  answer: 'status' in answer ? String(answer.status) : answer.failure,
  ms: Date.now() - begun,
})

interface DeliveryOptions<Payload> extends Omit<PusherOptions<Payload>, 'saveState' | 'send'> {
  readonly consumers: ConsumerStore
  readonly registration: ConsumerRegistration
  /** This instance; undefined where there can be no other. */
  readonly instanceId: string | undefined
  /** Sends items in one request. Does not throw. */
  readonly send: (items: readonly DeliveryItem<Payload>[]) => Promise<PostResult>
  /** Names an item in the stored attempts. */
  readonly idOf: (item: DeliveryItem<Payload>) => string
  /** Attempts that are stored with one write: the last ones. */
  readonly maxStoredAttempts: number
  readonly onAttempt: (isTaken: boolean) => void
  readonly logger: Logger
}

/** Milliseconds between checks whether the consumer was changed, by this instance or another. */
const watchEvery = 1_000
/** Milliseconds without a write, while there is work, after which an instance counts as dead. A live one writes every two seconds. */
const takeOverMs = 6_000

/** A standing as it is stored: with the attempts since the write before. */
type Kept = DeliveryState & { readonly attempts?: readonly DeliveryAttempt[] }

export const getDeliveryState = ({ progress: { acked, standing } }: Pick<ConsumerRecord, 'progress'>): Kept => ({
  ...createDeliveryState(acked),
  ...(standing as Partial<Kept> | undefined),
  place: acked,
})

const keepStanding = (consumers: ConsumerStore, to: ConsumerRegistration, { place, ...standing }: Kept, revision: number) =>
  consumers.saveProgress(to, { acked: place, delivered: place, standing: standing as unknown as JsonObject }, revision)

/** Attempts to write a change while the instance that delivers writes too. */
const maxTries = 20

/**
 * Changes the standing of a consumer. The instance that delivers notices, and continues from there.
 * @param change returns the same standing where nothing changes, or the reason why it cannot be changed
 * @returns that reason. @throws ConcurrencyExhausted
 */
export const updateDeliveryState = async <Reason extends string = never>(
  consumers: ConsumerStore,
  name: string,
  change: (standing: DeliveryState) => DeliveryState | Reason | Promise<DeliveryState | Reason>,
): Promise<Reason | undefined> => {
  for (let tries = 0; tries < maxTries; tries += 1) {
    const found = await consumers.find(name)
    if (!found) {
      return undefined
    }
    const standing = getDeliveryState(found)
    const next = await change(standing)
    if (typeof next === 'string') {
      return next
    }
    if (next === standing || (await keepStanding(consumers, found.registration, next, found.revision)) !== undefined) {
      return undefined
    }
  }
  throw new ConcurrencyExhausted(`${maxTries} attempts to change the place of ${name} met other writers`)
}

/** Delivers to one consumer while it is this instance's turn, until the signal aborts. */
export const runDeliveryLoop = async <Payload>(signal: AbortSignal, options: DeliveryOptions<Payload>): Promise<void> => {
  const { consumers, registration, instanceId: me, source, idOf, maxStoredAttempts: maxAttempts, onAttempt, logger } = options
  const backoff = new Backoff({ initialMs: 250, maxMs: 10_000 })
  /** Since the last write. They are stored with the place. */
  let attempts: DeliveryAttempt[] = []

  const send = async (items: readonly DeliveryItem<Payload>[]): Promise<DeliveryOutcome> => {
    const begun = Date.now()
    const answer = await options.send(items)
    const attempt = toDeliveryAttempt(answer, begun, idOf(items[0]!), items.length)
    attempts = [...attempts.slice(1 - maxAttempts), attempt]
    const { ok, answer: why } = attempt
    onAttempt(ok)
    return ok ? { ok } : { ok, why, isFinal: why === '410', retryAfter: answer.retryAfter }
  }
  const isDue = async (standing: DeliveryState): Promise<boolean> => {
    if (isTargetThrottled(standing, new Date().toISOString())) {
      return false
    }
    const hasCome = ({ retryAt }: { readonly retryAt: string }): boolean => Date.parse(retryAt) <= Date.now()
    if (Object.values(standing.lanes).some(hasCome)) {
      return true
    }
    if (hasMaxWaitingLanes(standing)) {
      return false
    }
    return (await source.read({ after: standing.place, limit: 1, waitMs: 0, signal })).items.length > 0
  }
  /**
   * Waits until no other instance delivers, or the one that did has stopped writing although it has work. Clocks are not compared, and
   * nothing is written while there is no work.
   * @returns undefined if the consumer no longer exists, or the signal aborted
   */
  const waitForTurn = async (): Promise<ConsumerRecord | undefined> => {
    let silence: { readonly revision: number; readonly since: number } | undefined
    while (!signal.aborted) {
      const found = await consumers.find(registration.name)
      if (found?.registration.id !== registration.id) {
        return undefined
      }
      const standing = getDeliveryState(found)
      if (me === undefined || standing.by === null || standing.by === me) {
        return found
      }
      if (!(await isDue(standing))) {
        silence = undefined
      } else if (silence?.revision !== found.revision) {
        silence = { revision: found.revision, since: performance.now() }
      } else if (performance.now() - silence.since >= takeOverMs) {
        return found
      }
      await pauseFor(watchEvery, signal)
    }
    return undefined
  }
  const work = async (): Promise<void> => {
    const found = await waitForTurn()
    if (!found) {
      return
    }
    let revision: number | undefined = found.revision
    let isKeeping = false
    const keep = async (standing: DeliveryState): Promise<boolean> => {
      isKeeping = true
      if (revision !== undefined) {
        revision = await keepStanding(consumers, registration, { ...standing, attempts: attempts.splice(0) }, revision)
      }
      isKeeping = false
      return revision !== undefined
    }
    const standing = getDeliveryState(found)
    const mine = { ...standing, by: me ?? null }
    if (me !== undefined && standing.by !== me && !(await keep(mine))) {
      return
    }
    const superseded = new AbortController()
    const lookForOthers = async (): Promise<void> => {
      const known = revision
      const now = await consumers.find(registration.name)
      if (now?.registration.id !== registration.id || (!isKeeping && known === revision && now.revision !== known)) {
        superseded.abort()
      }
    }
    // A failed check needs no report: the next write of the progress detects a takeover or an unavailable store too.
    const takeoverWatch = new PeriodicTask({ intervalMs: watchEvery, run: lookForOthers, onError: () => undefined })
    takeoverWatch.start()
    const ended = AbortSignal.any([signal, superseded.signal])
    const reached = await runPusher(mine, { ...options, send, saveState: keep }, ended).finally(() => void takeoverWatch.stop())
    backoff.reset()
    // Lets another instance take over at once, and stores the last attempts.
    if (signal.aborted) {
      await keep({ ...reached, by: null })
    }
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
