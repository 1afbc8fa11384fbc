import {
  createLogGrowthSignal,
  followLog,
  LogReplacedError,
  pauseFor,
  StoreUnavailableError,
  takeBatch,
  type EventBatch,
  type FollowOptions,
  type LogBatch,
  type RecordedEvent,
  type LogReplacements,
} from '#store'
import type { EsdbConnection } from '../client/connection.js'
import { iterateStreamingCall } from '../client/iterate-call.js'
import { classifyClientError } from '../client/client-errors.js'
import { subscribeToLogGrowth } from './filtered-read.js'
import type { EsdbReader, StreamChange } from './read.js'
import { toMetadataStream } from './recorded-event.js'
import { createJitteredBackoff } from '../client/retry.js'
import { maxEventsPerBatch, createSharedLogReads, type SharedBatch } from './shared-reads.js'

/** The interval between polls while the log is growing. Events that arrive in between are read as one batch. */
const pollIntervalMs = 100
/** The interval if all subscribers have set `canWait`. A few large reads are cheaper than many small ones. */
const slowPollIntervalMs = 500
/** A busy log is polled indefinitely, so the check at the start of each subscription is not enough. */
const replacementCheckIntervalMs = 1_000
/** The subscription is restarted if it is silent for this long, because the connection may be dead. */
const idleTimeoutMs = 30_000
/** How long a subscriber waits before reading again after a read has exhausted its retries. */
const retryDelayMs = 1_000

export interface LogFollowerOptions {
  /** A stream of large events, which subscribers only need to hear about. They are delivered without their data, to keep batches small. */
  readonly signalStream?: string | undefined
  readonly subscribe?: typeof subscribeToLogGrowth
  readonly pause?: typeof pauseFor
}

/**
 * Implements `follow` for EventStoreDB. Subscribers at the same position share one read.
 *
 * While the log is growing, this function polls it. While the log is idle, a server subscription waits for the next event. A permanent
 * subscription would not work, because the server drops any subscriber that falls behind on a busy log.
 */
export const createLogFollower = (
  connection: EsdbConnection,
  reader: Pick<EsdbReader, 'log' | 'head'>,
  logReplacements: LogReplacements,
  { signalStream, subscribe = subscribeToLogGrowth, pause = pauseFor }: LogFollowerOptions,
) => {
  const { closing } = connection
  const growth = createLogGrowthSignal()
  /** The stream name prefixes that any subscriber has requested, plus the prefixes of the corresponding metadata streams. */
  const allPrefixes = new Set<string>()
  /** The log position shared by all subscribers that are caught up. */
  let livePosition: bigint | undefined
  let eventsSinceLastPoll = 0
  let canAllFollowersWait = true
  /** True if the log will be read again soon, even without a notification from the server. */
  let isPolling = false

  async function* dropSignalData(events: AsyncIterable<RecordedEvent>): AsyncGenerator<RecordedEvent> {
    for await (const event of events) {
      yield event.stream === signalStream ? { ...event, data: {} } : event
    }
  }

  const readBatchAfter = async (after: bigint): Promise<SharedBatch> => {
    const changes = { deleted: new Set<string>(), reconfigured: new Set<string>() }
    const onStreamChange = ({ kind, stream }: StreamChange): void => void changes[kind].add(stream)
    const readUpTo = (endPosition?: bigint): Promise<EventBatch> =>
      takeBatch(dropSignalData(reader.log({ after, prefixes: [...allPrefixes], limit: maxEventsPerBatch }, endPosition, onStreamChange)))
    let batch = await readUpTo()
    let head = -1n
    if (batch.events.length === 0) {
      // No events matched the filter. Fetch the end of the log, so that the position can still advance past the filtered-out events.
      head = await reader.head()
      batch = await readUpTo(head)
    }
    const { events } = batch
    const isFull = batch.isCutShort || events.length === maxEventsPerBatch
    eventsSinceLastPoll += events.length
    const position = events.at(-1)?.position ?? (head > after ? head : after)
    // A partial batch counts as caught up only while the log is being polled. Without polling, the next read may not happen for a long
    // time, and the subscriber's position would stay behind any filtered-out events until then.
    const isKeepingUp = isPolling && after === livePosition
    const caughtUp = events.length === 0 || (isKeepingUp && !isFull)
    if (caughtUp || isKeepingUp) {
      livePosition = position
    }
    return { events, position, caughtUp, isFull, deleted: [...changes.deleted], reconfigured: [...changes.reconfigured] }
  }

  const sharedReads = createSharedLogReads(readBatchAfter, growth)

  /** Alternates between waiting for an event and polling until the log is idle again. */
  const watchLog = async (): Promise<void> => {
    const reconnectBackoff = createJitteredBackoff(closing)
    while (!closing.aborted) {
      try {
        // The first message confirms the subscription. The second one means that the log has grown.
        let isSubscribed = false
        for await (const _ of iterateStreamingCall<true>(() => subscribe(connection.client), closing, idleTimeoutMs)) {
          reconnectBackoff.reset()
          if (isSubscribed) {
            break
          }
          await logReplacements.check()
          isSubscribed = true
          // The subscription misses events that were appended before it started, so trigger a read to pick them up.
          growth.notify()
        }
      } catch (error) {
        connection.guard.invalidate()
        if (classifyClientError(error) === 'stuck') {
          connection.renew()
        }
        await reconnectBackoff.wait()
      }

      isPolling = true
      let msSinceReplacementCheck = 0
      do {
        if (msSinceReplacementCheck >= replacementCheckIntervalMs) {
          msSinceReplacementCheck = 0
          // If the server is unavailable, polling ends, and the next subscription repeats the check.
          await logReplacements.check().catch(() => undefined)
        }
        eventsSinceLastPoll = 0
        growth.notify()
        const pauseMs = canAllFollowersWait ? slowPollIntervalMs : pollIntervalMs
        await pause(pauseMs, closing)
        msSinceReplacementCheck += pauseMs
        await sharedReads.waitUntilIdle()
      } while (eventsSinceLastPoll > 0 && !closing.aborted)
      isPolling = false
    }
  }
  let watcher: Promise<void> | undefined

  /** Subscribes to the log. Aborting `signal` ends the iteration immediately, even during a read. */
  const follow = ({ after, prefixes = [''], canWait = false }: FollowOptions, signal: AbortSignal): AsyncGenerator<LogBatch> => {
    canAllFollowersWait &&= canWait
    for (const prefix of prefixes) {
      allPrefixes.add(prefix).add(toMetadataStream(prefix))
    }
    sharedReads.clear()
    const replacementCountAtStart = logReplacements.count
    const isMatch = (stream: string): boolean => prefixes.some((prefix) => stream.startsWith(prefix))
    const read = async (position: bigint): Promise<LogBatch> => {
      while (!signal.aborted) {
        if (logReplacements.count !== replacementCountAtStart) {
          throw new LogReplacedError()
        }
        try {
          const { isFull: _, ...batch } = await sharedReads.read(position)
          const events = batch.events.filter(({ stream }) => isMatch(stream))
          return {
            ...batch,
            events,
            deleted: batch.deleted?.filter(isMatch) ?? [],
            reconfigured: batch.reconfigured?.filter(isMatch) ?? [],
          }
        } catch (error) {
          // A read throws once its retries are exhausted, but a subscriber must keep waiting until the server is back.
          if (!signal.aborted && !(error instanceof StoreUnavailableError)) {
            throw error
          }
          await pauseFor(retryDelayMs, signal)
        }
      }
      return { events: [], position, caughtUp: false }
    }
    watcher ??= watchLog()
    return followLog({ read, growth, signal }, after)
  }

  /** Shares the read that the woken subscribers make anyway. A batch that is not full has reached the end of the log. */
  const readFollowedEnd = async (): Promise<bigint> => {
    growth.notify()
    const batch = livePosition === undefined ? undefined : await sharedReads.read(livePosition)
    return batch && !batch.isFull ? batch.position : reader.head()
  }
  return { follow, wake: growth.notify, readFollowedEnd }
}
