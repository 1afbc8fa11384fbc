import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { Logger } from 'pino'
import { pauseFor, type EventStore } from '#store'
import { perRoomStreamPrefixes, type CallbackEvidence } from '#room'
import { feedStart, type CursorResolver } from './cursor.js'
import { createRingBuffer, type RingBuffer } from './ring-buffer.js'

/** How many readers to wake before yielding to the event loop. */
const wakeBatchSize = 20
const maxCooldownMs = 250
/** The estimated size of an event's metadata, which is about the same for every event. */
const metadataBytes = 1_000

/**
 * Maintains the single log subscription that all live readers share. The first reader starts it. New events go into a ring buffer, and
 * the waiting readers are woken to read from that buffer. There is no queue per reader.
 */
export const createLogTail = (
  store: EventStore,
  cursors: CursorResolver,
  maxEntries: number,
  logger: Logger | undefined,
  shutdownSignal: AbortSignal,
) => {
  /** Aborts the subscription that fills the buffer. */
  let subscription = new AbortController()
  let buffer: Promise<RingBuffer> | undefined
  const waiters = new Set<() => void>()

  /**
   * Wakes all waiting readers. It then pauses for the same amount of time that waking them took, up to 250 ms. Events that arrive during
   * the pause are sent as one batch.
   */
  const wakeAll = async (): Promise<void> => {
    const startedAt = performance.now()
    for (const [index, wake] of [...waiters].entries()) {
      wake()
      if (index % wakeBatchSize === wakeBatchSize - 1) {
        await yieldToEventLoop()
      }
    }
    await yieldToEventLoop()
    await pauseFor(Math.min(maxCooldownMs, performance.now() - startedAt), shutdownSignal)
  }
  let isWakePending = false
  let wakeLoop: Promise<void> | undefined
  const scheduleWake = (): void => {
    isWakePending = true
    wakeLoop ??= (async () => {
      while (isWakePending) {
        isWakePending = false
        // Yield first, so that all events from the current event loop iteration are sent together.
        await yieldToEventLoop()
        await wakeAll()
      }
      wakeLoop = undefined
    })()
  }

  const createBufferAtEnd = async (): Promise<RingBuffer> => {
    const end = await cursors.locate('now')
    return createRingBuffer(end.ok ? end.place : feedStart, maxEntries)
  }
  const fillBuffer = async (target: RingBuffer, signal: AbortSignal): Promise<void> => {
    for await (const { events, position } of store.follow({ after: target.last().position, prefixes: perRoomStreamPrefixes, signal })) {
      if (events.length === 0) {
        target.scannedUpTo = position
        continue
      }
      const encodeCursor = await cursors.getEncoder()
      for (const event of events) {
        // The raw callback would take up most of the memory. The feed needs only its sender, which shows whether it was imported.
        const callback = event.metadata['callback'] as CallbackEvidence | undefined
        const metadata = callback ? { ...event.metadata, callback: { receivedFrom: callback.receivedFrom } } : event.metadata
        const weight = metadataBytes + JSON.stringify(event.data).length
        target.add({ event: { ...event, metadata }, position: event.position, cursor: encodeCursor(event), weight })
      }
      target.scannedUpTo = position
      scheduleWake()
    }
  }

  return {
    /**
     * Returns the shared buffer, and starts the subscription if it is not running.
     * @throws StoreUnavailableError if the end of the log cannot be read.
     */
    getBuffer: (): Promise<RingBuffer> => {
      if (buffer) {
        return buffer
      }
      buffer = createBufferAtEnd()
      // Capture the signal now, so that `reset` also ends a subscription whose buffer is still being created.
      const signal = AbortSignal.any([shutdownSignal, subscription.signal])
      buffer
        .then((created) => fillBuffer(created, signal))
        .catch((error: unknown) => {
          if (signal.aborted) {
            return
          }
          // The subscription has failed, and the next reader will start a new one. Wake the waiting readers so that they query the store
          // directly and see the error.
          buffer = undefined
          logger?.error({ err: error }, 'The feed lost its subscription to the event log')
          scheduleWake()
        })
      return buffer
    },
    /** Resolves when the log grows, the signal aborts, or the timeout expires, whichever happens first. */
    waitForChange: (signal: AbortSignal, timeoutMs: number): Promise<void> =>
      new Promise((resolve) => {
        const wake = (): void => {
          clearTimeout(timer)
          signal.removeEventListener('abort', wake)
          waiters.delete(wake)
          resolve()
        }
        const timer = setTimeout(wake, timeoutMs)
        signal.addEventListener('abort', wake)
        waiters.add(wake)
        if (signal.aborted) {
          wake()
        }
      }),
    /** Discards the buffer. Call this after events have been rewritten in the store. */
    reset: (): void => {
      subscription.abort()
      subscription = new AbortController()
      buffer = undefined
      scheduleWake()
    },
  }
}
export type LogTail = ReturnType<typeof createLogTail>
