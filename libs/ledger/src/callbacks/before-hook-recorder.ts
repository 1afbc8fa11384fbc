import { randomUUID } from 'node:crypto'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import type { Logger } from 'pino'
import {
  createDeduplicatingAppender,
  pauseFor,
  StoreUnavailableError,
  type DeduplicatingAppender,
  type EventStore,
  type EventToAppend,
} from '#store'
import type { EnvelopeContext } from '../envelope.js'
import { toRawCallbackEvent, getRawCallbackStreamName, type PassthroughCallback, type PreActionCallbackResponse } from './raw-callback.js'

const retryDelayMs = 1_000
/** The maximum total size of the queued events, in characters of JSON. It limits memory use during a store outage. */
const maxQueueSize = 32 * 1024 * 1024
/** Response bodies longer than this are truncated, so that the event always fits in a single append. */
const maxResponseLength = 64 * 1024

interface QueuedHook {
  readonly stream: string
  readonly event: EventToAppend
  readonly size: number
  /** True if an earlier append failed. The event may have been stored despite the error. */
  isRetry: boolean
  /** Resolves when the hook leaves the queue. */
  readonly completion: PromiseWithResolvers<void>
}

/**
 * Stores before-hooks (callbacks that the vendor sends before an action) in the background, so that a slow or unavailable store never
 * delays the response to the vendor.
 */
export class BeforeHookRecorder {
  private readonly appendNew: DeduplicatingAppender
  /** Appends without creating duplicates. It is used only for retries, because on EventStoreDB it has to read the whole stream. */
  private readonly appendAgain: DeduplicatingAppender
  private readonly closing = new AbortController()
  private readonly queue = new Set<QueuedHook>()
  private queueSize = 0
  private droppedCount = 0
  private draining: Promise<void> | undefined

  constructor(
    store: EventStore,
    private readonly stamp: EnvelopeContext,
    private readonly logger: Logger,
  ) {
    this.appendNew = createDeduplicatingAppender(store, { repeats: false })
    this.appendAgain = createDeduplicatingAppender(store)
  }

  /** Queues the callback to be stored as a new event, even if an identical callback is already stored. */
  record(hook: PassthroughCallback, { status, body }: PreActionCallbackResponse): void {
    const response = { status, body: body.slice(0, maxResponseLength).toWellFormed() }
    const event = toRawCallbackEvent(this.stamp, { ...hook, occurrence: randomUUID(), response })
    const size = JSON.stringify(event).length
    if (this.queueSize + size > maxQueueSize) {
      this.droppedCount += 1
      return
    }
    this.queue.add({ stream: getRawCallbackStreamName(hook), event, size, isRetry: false, completion: Promise.withResolvers() })
    this.queueSize += size
    this.draining ??= this.drain()
  }

  /**
   * Waits until the callbacks that are queued now have been stored.
   * @throws StoreUnavailableError if that takes longer than the timeout
   */
  async flush(timeoutMs: number): Promise<void> {
    const allStored = Promise.all([...this.queue].map(({ completion }) => completion.promise))
    if (!(await Promise.race([allStored, sleep(timeoutMs, undefined, { ref: false })]))) {
      throw new StoreUnavailableError('Some before-hooks are still waiting to be stored')
    }
  }

  /** Makes a final attempt to store the queued callbacks, and logs how many could not be stored. */
  async close(timeoutMs: number): Promise<void> {
    this.closing.abort()
    await Promise.race([this.draining, sleep(timeoutMs, undefined, { ref: false })])
    if (this.queue.size > 0) {
      this.logLoss(this.queue.size, 'the store was unavailable at shutdown')
    }
  }

  private async drain(): Promise<void> {
    // Yield to the event loop, so that the HTTP response is sent first and callbacks that arrive together are stored in one commit.
    await nextTurn()
    while (this.queue.size > 0) {
      const isLastAttempt = this.closing.signal.aborted
      const byStream = Map.groupBy(this.queue, ({ stream }) => stream)
      const results = await Promise.all([...byStream].map(([stream, hooks]) => this.append(stream, hooks)))
      if (this.droppedCount > 0) {
        this.logLoss(this.droppedCount, 'too many were waiting for the store')
        this.droppedCount = 0
      }
      if (results.includes('unavailable')) {
        if (isLastAttempt) {
          break
        }
        await pauseFor(retryDelayMs, this.closing.signal)
      }
    }
    this.draining = undefined
  }

  private async append(stream: string, hooks: readonly QueuedHook[]): Promise<'done' | 'unavailable'> {
    const append = hooks.some(({ isRetry }) => isRetry) ? this.appendAgain : this.appendNew
    const events = hooks.map(({ event }) => event)
    try {
      await append(stream, events)
    } catch (error) {
      if (error instanceof StoreUnavailableError) {
        for (const hook of hooks) {
          hook.isRetry = true
        }
        return 'unavailable'
      }
      this.logLoss(hooks.length, 'the append failed', error)
    }
    for (const hook of hooks) {
      this.queue.delete(hook)
      this.queueSize -= hook.size
      hook.completion.resolve()
    }
    return 'done'
  }

  private logLoss(count: number, reason: string, err?: unknown): void {
    this.logger.error({ count, err }, `${count} approval callbacks (before-hooks) were handled but could not be stored: ${reason}`)
  }
}
