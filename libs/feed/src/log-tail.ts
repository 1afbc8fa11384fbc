import { setImmediate as nextRound } from 'node:timers/promises'
import type { Logger } from 'pino'
import { pauseFor, type EventStore } from '#store'
import { roomStreamPrefix } from '#room'
import { feedStart, type CursorResolver } from './cursor.js'
import { createRingBuffer, type RingBuffer } from './ring-buffer.js'

/** Followers that are woken in one go, before the process gets to its other work. */
const wokenAtOnce = 20
const maxRestMs = 250
/** Bytes, roughly: it is much the same for each event. */
const weightOfMetadata = 1_000

/**
 * The one reading of the log that all live followers share, begun by the first of them. Followers are woken, and take what
 * they want out of the ring; nothing is kept for any of them.
 */
export const createLogTail = (
  store: EventStore,
  cursors: CursorResolver,
  maxEntries: number,
  logger: Logger | undefined,
  stopping: AbortSignal,
) => {
  /** Ends the reading that fills the ring. */
  let following = new AbortController()
  let ring: Promise<RingBuffer> | undefined
  const waiting = new Set<() => void>()

  /** Wakes all followers, then rests for as long as that took: they share what has come meanwhile. */
  const wakeAll = async (): Promise<void> => {
    const began = performance.now()
    for (const [index, wake] of [...waiting].entries()) {
      wake()
      if (index % wokenAtOnce === wokenAtOnce - 1) {
        await nextRound()
      }
    }
    await nextRound()
    await pauseFor(Math.min(maxRestMs, performance.now() - began), stopping)
  }
  let grown = false
  let round: Promise<void> | undefined
  const hasGrown = (): void => {
    grown = true
    round ??= (async () => {
      while (grown) {
        grown = false
        // Everything that this round of the event loop brings goes out together.
        await nextRound()
        await wakeAll()
      }
      round = undefined
    })()
  }

  const begin = async (): Promise<RingBuffer> => {
    const last = await cursors.locate('now')
    return createRingBuffer(last.ok ? last.place : feedStart, maxEntries)
  }
  const follow = async (growing: RingBuffer, signal: AbortSignal): Promise<void> => {
    for await (const { events } of store.follow({ after: growing.last().position, prefixes: [roomStreamPrefix], signal })) {
      if (events.length === 0) {
        continue
      }
      const cursorOf = await cursors.getEncoder()
      for (const event of events) {
        // The callback is evidence for auditors and most of the memory; the feed does not show it.
        const { callback: _, ...metadata } = event.metadata
        const weight = weightOfMetadata + JSON.stringify(event.data).length
        growing.add({ event: { ...event, metadata }, position: event.position, cursor: cursorOf(event), weight })
      }
      hasGrown()
    }
  }

  return {
    /** @throws StoreUnavailable when the end of the log cannot be read. */
    getBuffer: (): Promise<RingBuffer> => {
      if (ring) {
        return ring
      }
      ring = begin()
      // Taken now, so that `forget` also ends a subscription whose ring is still being created.
      const signal = AbortSignal.any([stopping, following.signal])
      ring
        .then((created) => follow(created, signal))
        .catch((error: unknown) => {
          if (signal.aborted) {
            return
          }
          // The next follower starts over; those that are woken read the store themselves, and get its error.
          ring = undefined
          logger?.error({ err: error }, 'The feed lost its subscription to the event log')
          hasGrown()
        })
      return ring
    },
    /** Resolves after the log has grown, when the signal is given, or after so many milliseconds, whatever comes first. */
    waitForChange: (signal: AbortSignal, timeoutMs: number): Promise<void> =>
      new Promise((resolve) => {
        const wake = (): void => {
          clearTimeout(timer)
          signal.removeEventListener('abort', wake)
          waiting.delete(wake)
          resolve()
        }
        const timer = setTimeout(wake, timeoutMs)
        signal.addEventListener('abort', wake)
        waiting.add(wake)
        if (signal.aborted) {
          wake()
        }
      }),
    /** Forgets what is held: the events are others in the store now. */
    reset: (): void => {
      following.abort()
      following = new AbortController()
      ring = undefined
      hasGrown()
    },
  }
}
export type LogTail = ReturnType<typeof createLogTail>
