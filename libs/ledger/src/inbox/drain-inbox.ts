import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { Logger } from 'pino'
import { forEachConcurrent } from '#async'
import type { ParsedCallback } from '#live-engine'
import { LogReplacedError, markErrorAsSensitive, StoreUnavailableError, StreamAccessDeniedError } from '#store'
import { getCallbackLane, getCallbackStream } from '../callbacks/parse-callback.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import type { CallbackReceiver } from '../callbacks/receive-callbacks.js'
import { retryIfDenied } from '../callbacks/retry-if-denied.js'
import type { InboxEntry } from './inbox-file.js'
import type { Inbox } from './inbox.js'
import { parseEntry } from './parse-entry.js'

export interface DrainedCallback extends InboxEntry {
  readonly receipt: CallbackReceipt
}

export interface DrainOptions {
  readonly inbox: Inbox
  readonly receiver: CallbackReceiver
  readonly sdkAppId: number
  readonly logger: Logger
  /** Ends the drain after the current page. */
  readonly signal?: AbortSignal
  /** Called before the page that empties the inbox is recorded. */
  readonly onLastPage?: () => void
  /** Called after a page has been recorded and removed. */
  readonly onDrained?: (callbacks: readonly DrainedCallback[]) => void
}

/**
 * A drain starts with one append at a time, which is gentle on a store that has just recovered, and keeps the exact arrival order. That
 * would be too slow for a long backlog or a slow store, so later pages write their rooms concurrently, each room in order.
 */
const slowStart = { callbacks: 300, pageSize: 20, maxMs: 5_000 }
const pageSize = 500

/**
 * Records the callbacks in the inbox until it is empty. A page is removed only after it is in the store, so a crash repeats at most one
 * page, whose callbacks are then duplicates.
 * @throws StoreUnavailableError
 */
export const drainInbox = async (options: DrainOptions): Promise<void> => {
  const { inbox, receiver, sdkAppId } = options
  let drainedCount = 0
  // The first page does not count, because it may have waited for the outage to end.
  let slowStartEndsAt = Infinity
  while (inbox.hasBacklog && !options.signal?.aborted) {
    const isSlowStart = drainedCount < slowStart.callbacks && performance.now() < slowStartEndsAt
    const entries = inbox.readOldest(isSlowStart ? slowStart.pageSize : pageSize)
    if (entries.length === inbox.backlog.waiting) {
      options.onLastPage?.()
    }
    const callbacks = entries.map((entry) => parseEntry(entry, receiver))
    const receipts = new Map<ParsedCallback, CallbackReceipt>()
    for (const [index, callback] of callbacks.entries()) {
      const receivedFor = entries[index]!.sdkAppId
      if (receivedFor !== sdkAppId) {
        const why = `it was received for another application (${receivedFor})`
        receipts.set(callback, await receiver.quarantine(callback, { whyCode: 'other-application', why }))
      }
    }

    const newCallbacks = callbacks.filter((callback) => !receipts.has(callback))
    const lanes = isSlowStart ? [newCallbacks] : [...Map.groupBy(newCallbacks, getCallbackLane).values()]
    await forEachConcurrent(lanes, async (lane) => {
      for (const run of splitByStream(lane)) {
        for (const [index, receipt] of (await recordOrQuarantine(options, run)).entries()) {
          receipts.set(run[index]!, receipt)
        }
      }
    })

    if (entries.length > 0) {
      inbox.removeThrough(entries.at(-1)!.id)
      options.onDrained?.(entries.map((entry, index) => ({ ...entry, receipt: receipts.get(callbacks[index]!)! })))
      drainedCount += entries.length
      slowStartEndsAt = Math.min(slowStartEndsAt, performance.now() + slowStart.maxMs)
    }
    if (inbox.hasBacklog) {
      await yieldToEventLoop()
    }
  }
}

/** Splits callbacks into runs of neighbors that belong to the same stream. */
const splitByStream = (callbacks: readonly ParsedCallback[]): readonly (readonly ParsedCallback[])[] => {
  const runs: ParsedCallback[][] = []
  for (const callback of callbacks) {
    const run = runs.at(-1)
    if (run && getCallbackStream(run[0]!) === getCallbackStream(callback)) {
      run.push(callback)
    } else {
      runs.push([callback])
    }
  }
  return runs
}

/** If the store works but rejects a run, finds the callback at fault and quarantines it, so that it blocks no other. */
const recordOrQuarantine = async (options: DrainOptions, run: readonly ParsedCallback[]): Promise<readonly CallbackReceipt[]> => {
  try {
    return await retryIfDenied(() => options.receiver.record(run, true))
  } catch (error) {
    // If the store denies access to every stream, quarantining fails too, and the callback stays in the inbox.
    const isDenied = error instanceof StreamAccessDeniedError
    if ((error instanceof StoreUnavailableError && !isDenied) || error instanceof LogReplacedError) {
      throw error
    }
    if (run.length > 1) {
      return (await Array.fromAsync(run, (callback) => recordOrQuarantine(options, [callback]))).flat()
    }
    const why = isDenied ? "the event store denies access to the room's stream" : 'its event could not be appended'
    const receipt = await options.receiver.quarantine(run[0]!, { whyCode: isDenied ? 'access-denied' : 'append-failed', why })
    options.logger.error({ err: markErrorAsSensitive(error) }, 'A callback from the inbox could not be appended, and was quarantined')
    return [receipt]
  }
}
