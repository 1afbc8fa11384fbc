import { pauseFor } from '#store'
import { createDeliveryTracker } from './delivery-tracker.js'
import type { DeliveryItem, DeliveryOutcome, DeliverySource } from './delivery-source.js'
import {
  recordDeliveryFailure,
  isTargetThrottled,
  expediteRetriesAfterOutage,
  type RetryDelays,
  type DeliveryState,
} from './delivery-state.js'

export interface PusherOptions<Payload> {
  /** Stores the standing. @returns false if another writer has changed it, and has taken over. @throws StoreUnavailable */
  readonly saveState: (standing: DeliveryState) => Promise<boolean>
  readonly source: DeliverySource<Payload>
  /** Delivers items of one lane, or of several where `batch` is more than 1. Does not throw. */
  readonly send: (items: readonly DeliveryItem<Payload>[]) => Promise<DeliveryOutcome>
  /** Called once, and awaited, when the target answers 410 or a failure has lasted for `giveUpMs`. Without it, 410 is a failure like any other. */
  readonly onEnd?: (end: 'gone' | 'failed') => void | Promise<void>
  /** Items in one delivery. Default: 1. */
  readonly batch?: number | undefined
  readonly retryDelays: RetryDelays
  /** Milliseconds. Default: never. */
  readonly giveUpMs?: number | undefined
}

/** Items in one read. */
const pageSize = 500
/** Lanes with a delivery in progress. */
const atOnce = 32
/** Lanes that may wait. At this limit nothing new is sent until some have caught up, which bounds what must be stored. */
const maxWaiting = 100
export const hasMaxWaitingLanes = ({ lanes }: DeliveryState): boolean => Object.keys(lanes).length >= maxWaiting
/** Milliseconds between checks of the lanes that wait. */
const lookEvery = 250
/** Milliseconds between writes. Other instances take over when nothing was written for longer. */
const maxPause = 2_000

/**
 * Delivers the items of a source to one target, at least once and in order within each lane, until the signal aborts or another
 * instance takes over. A lane whose delivery fails waits; the others continue. Memory holds up to two pages and the `Standing`.
 * @returns the last standing
 * @throws StoreUnavailable items since the last write are delivered again
 */
export const runPusher = async <Payload>(
  begun: DeliveryState,
  options: PusherOptions<Payload>,
  stopping: AbortSignal,
): Promise<DeliveryState> => {
  const { source, send, saveState: keep, onEnd, batch = 1, retryDelays, giveUpMs = Infinity } = options
  const ending = new AbortController()
  const signal = AbortSignal.any([stopping, ending.signal])
  const failure = Promise.withResolvers<never>()
  const keeper = createKeeper(async (standing) => (await keep(standing)) || ending.abort(), failure.reject, signal)
  const progress = createDeliveryTracker<Payload>(begun, keeper.save)
  const busy = new Map<string, Promise<void>>()
  /** Lanes that failed, in a batch perhaps because of others. They are sent by themselves until they succeed. */
  const alone = new Set(Object.keys(begun.lanes))

  let ended: void | Promise<void> | undefined
  const end = (how: 'gone' | 'failed'): void => {
    if (!ending.signal.aborted) {
      ended = onEnd?.(how)
    }
    ending.abort()
  }
  /** Milliseconds since 1970 of the first failure after the last success. At the start no success is known. */
  let failedSince: number | undefined = 0
  const succeed = (items: readonly DeliveryItem<Payload>[]): void => {
    const since = failedSince
    if (since !== undefined && Date.now() - since >= retryDelays.first) {
      progress.schedule((standing) => expediteRetriesAfterOutage(standing, since, timeNow()))
    }
    failedSince = undefined
    for (const { lane } of items) {
      alone.delete(lane)
    }
    progress.taken(items)
  }
  // Lanes that failed together are tried together, and stored with one write.
  const chance = Math.random()
  const fail = (items: readonly DeliveryItem<Payload>[], { why, retryAfter }: Extract<DeliveryOutcome, { ok: false }>): void => {
    failedSince ??= Date.now()
    if (retryAfter !== undefined) {
      progress.rest(new Date(Date.now() + retryAfter).toISOString())
    }
    for (const { lane } of items) {
      alone.add(lane)
    }
    const [first] = items
    // If several lanes were sent together, the failing one is unknown: each is tried by itself, at once.
    if (items.some(({ lane }) => lane !== first!.lane)) {
      return
    }
    progress.failed(first!, timeNow(), (before) => {
      const failing = recordDeliveryFailure(before, why, Date.now(), retryDelays, chance, retryAfter)
      if (Date.now() - Date.parse(failing.since) > giveUpMs) {
        end('failed')
      }
      return failing
    })
  }
  /** @returns whether they were taken */
  const deliver = async (items: readonly DeliveryItem<Payload>[]): Promise<boolean> => {
    const outcome = await send(items)
    if (outcome.ok) {
      succeed(items)
    } else {
      fail(items, outcome)
    }
    if (!outcome.ok && outcome.isFinal && onEnd) {
      end('gone')
    }
    return outcome.ok
  }
  /** Delivers to a lane that waits what the place has passed. */
  const catchUp = async (lane: string): Promise<void> => {
    const { after, upTo } = progress.standing().lanes[lane]!
    const read = await source.read({ after, lane, limit: pageSize, waitMs: 0, signal })
    const items = read.items.filter(({ revision }) => revision <= upTo)
    // Items that were passed during the read may be missing from it: the next read finds them.
    if (items.length === 0 && progress.standing().lanes[lane]!.upTo === upTo) {
      // A source may look through many items without finding one that is wanted.
      if (read.items.length > 0 || read.cursor === after) {
        progress.caughtUp(lane)
      } else {
        progress.nothingUpTo(lane, read.cursor)
      }
    }
    for (let from = 0; from < items.length && !signal.aborted && !isTargetThrottled(progress.standing(), timeNow()); from += batch) {
      if (!(await deliver(items.slice(from, from + batch)))) {
        return
      }
    }
  }

  /** Items that can be sent now, in recorded order: those of free lanes, up to a batch. */
  const next = (): readonly DeliveryItem<Payload>[] => {
    const now = timeNow()
    const standing = progress.standing()
    const chosen: DeliveryItem<Payload>[] = []
    const left = new Set(busy.keys())
    for (const item of progress.held.keys()) {
      const { lane } = item
      if (left.has(lane)) {
        continue
      }
      const waits = standing.lanes[lane]
      const isReady = waits ? waits.waiting === 0 && waits.retryAt <= now : !hasMaxWaitingLanes(standing)
      const first = chosen[0]?.lane ?? lane
      if (isReady && (lane === first || !(alone.has(lane) || alone.has(first)))) {
        chosen.push(item)
      } else {
        left.add(lane)
      }
      if (chosen.length === batch) {
        break
      }
    }
    return chosen
  }
  let roomToRead = Promise.withResolvers<void>()
  const occupy = (lanes: ReadonlySet<string>, work: Promise<unknown>): void => {
    const free = async (): Promise<void> => {
      await work
      for (const lane of lanes) {
        busy.delete(lane)
      }
      sendMore()
      // Nothing more comes for now: the progress is stored without delay.
      if (busy.size === 0) {
        keeper.hurry()
      }
    }
    const done = free().catch(failure.reject)
    for (const lane of lanes) {
      busy.set(lane, done)
    }
  }
  const sendMore = (): void => {
    const now = timeNow()
    if (signal.aborted || isTargetThrottled(progress.standing(), now)) {
      return
    }
    const waiting = Object.entries(progress.standing().lanes)
    // Lanes that wait come first, but have half of the places: a target may hang for all of them.
    let places = atOnce / 2 - waiting.filter(([lane]) => busy.has(lane)).length
    for (const [lane, waits] of waiting) {
      if (places <= 0 || busy.size >= atOnce) {
        break
      }
      if (waits.waiting === 0 || waits.retryAt > now || busy.has(lane)) {
        continue
      }
      places -= 1
      occupy(new Set([lane]), catchUp(lane))
    }
    while (busy.size < atOnce) {
      const items = next()
      if (items.length === 0) {
        break
      }
      occupy(new Set(items.map(({ lane }) => lane)), deliver(items))
    }
    if (progress.held.size < pageSize && !hasMaxWaitingLanes(progress.standing())) {
      roomToRead.resolve()
    }
  }

  const readOn = async (): Promise<void> => {
    while (!signal.aborted) {
      const { items, cursor } = await source.read({ after: progress.readTo(), limit: pageSize, waitMs: 10_000, signal })
      if (signal.aborted) {
        return
      }
      progress.add(items, cursor)
      roomToRead = Promise.withResolvers()
      sendMore()
      await roomToRead.promise
    }
  }
  const look = async (): Promise<void> => {
    let slow: string | undefined
    for (let looks = 1; !signal.aborted; looks += 1) {
      await pauseFor(Math.min(lookEvery, retryDelays.first), signal)
      sendMore()
      if (looks % (maxPause / lookEvery) > 0) {
        continue
      }
      // A lane that holds back the place for long waits from then on, and the others continue.
      if (slow !== undefined && slow === progress.oldest() && busy.has(slow)) {
        progress.passOldest(timeNow())
      }
      slow = progress.oldest()
      if (busy.size > 0) {
        keeper.save(progress.standing())
      }
    }
    roomToRead.resolve()
  }
  try {
    await Promise.race([Promise.all([readOn(), look()]).then(() => Promise.all(busy.values())), failure.promise])
  } finally {
    ending.abort()
    await keeper.ended()
    await ended
  }
  return progress.standing()
}

const timeNow = (): string => new Date().toISOString()

/** Writes a standing as it changes, until the signal aborts. Changes during a write, or the pause after it, share the next one. */
const createKeeper = (keep: (standing: DeliveryState) => Promise<unknown>, onError: (error: unknown) => void, signal: AbortSignal) => {
  let next: DeliveryState | undefined
  let writing: Promise<void> | undefined
  let pause = new AbortController()
  const write = async (): Promise<void> => {
    while (next && !signal.aborted) {
      const standing = next
      next = undefined
      pause = new AbortController()
      await keep(standing)
      // The more lanes wait, the more there is to write.
      const ms = Math.min(maxPause, 100 + 20 * Object.keys(standing.lanes).length)
      await pauseFor(ms, AbortSignal.any([signal, pause.signal]))
    }
    writing = undefined
  }
  return {
    save: (standing: DeliveryState): void => {
      next = standing
      writing ??= write().catch(onError)
    },
    /** Ends the pause, if there is one. */
    hurry: (): void => pause.abort(),
    /** Ends when the last write has. */
    ended: async (): Promise<void> => writing,
  }
}
