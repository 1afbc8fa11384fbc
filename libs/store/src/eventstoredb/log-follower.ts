import { Backoff } from '#async'
import {
  createLogGrowthSignal,
  followLog,
  LogReplaced,
  pauseFor,
  StoreUnavailable,
  type FollowOptions,
  type LogBatch,
  type RecordedEvent,
} from '#store'
import type { EsdbConnection } from './connection.js'
import { iterateCall } from './iterate-call.js'
import { classifyClientError } from './client-errors.js'
import { subscribeToLogGrowth } from './filtered-read.js'
import type { EsdbReader } from './read.js'
import { createJitteredBackoff } from './retry.js'
import { maxEventsPerBatch, createSharedLogReads } from './shared-reads.js'

/** Milliseconds between two readings while the log grows: what comes meanwhile is read in one go. */
const gatherMs = { first: 100, max: 400 }
/** From so many events in a reading on the pauses grow, if all followers can wait: few long readings cost less. */
const many = 20
/** Milliseconds without news after which the server is asked for them anew: the line may be dead. */
const silence = 30_000
/** Milliseconds. */
const patienceBetween = 1_000

/**
 * Follows the log, with one reading for all followers that stand at the same place. A log that grows is read again and again; of one
 * that rests, the server reports the next event. It would drop a subscriber that takes in each event of a busy log.
 */
export const createLogFollower = (
  connection: EsdbConnection,
  reader: Pick<EsdbReader, 'log' | 'head' | 'stream' | 'isDeleted'>,
  listen = subscribeToLogGrowth,
  pause = pauseFor,
) => {
  const { closing } = connection
  const growth = createLogGrowthSignal()
  /** Prefixes that any follower wants. */
  const prefixes = new Set<string>()
  /** Where the readings stand that have been at the end of the log, and keep up with it. */
  let end: bigint | undefined
  /** Events that were read since the last pause began. */
  let taken = 0
  let canAllWait = true
  /** The log will be read again soon, whatever the server reports. */
  let isPolling = false
  /** The newest event that was read, and how often the log turned out not to hold it any more. */
  let mark: RecordedEvent | undefined
  let replaced = 0

  /** A server that was away may come back with an older copy of its files. */
  const checkLog = async (): Promise<void> => {
    if (!mark) {
      return
    }
    const { stream, revision, id, position } = mark
    const [found] = await Array.fromAsync(reader.stream(stream, { from: revision, limit: 1 }))
    const isTruncated = reader.isDeleted(stream) || (found !== undefined && found.revision > revision)
    const isThere = found?.id === id && found.position === position
    if (isThere || (isTruncated && (await reader.head()) >= position)) {
      return
    }
    mark = undefined
    end = undefined
    replaced += 1
    readings.forget()
  }

  const readBehind = async (after: bigint): Promise<LogBatch> => {
    const deleted = new Set<string>()
    const read = (last?: bigint) =>
      Array.fromAsync(reader.log({ after, prefixes: [...prefixes], limit: maxEventsPerBatch }, last, (stream) => deleted.add(stream)))
    let events = await read()
    let head = -1n
    if (events.length === 0) {
      // Only where nothing more comes does it matter how far other streams have grown.
      head = await reader.head()
      events = await read(head)
    }
    taken += events.length
    mark = events.at(-1) ?? mark
    const position = events.at(-1)?.position ?? (head > after ? head : after)
    // Else the next reading may be far off, and what stands behind these events in other streams would count as not looked at.
    const keepsUp = isPolling && after === end
    const caughtUp = events.length === 0 || (keepsUp && events.length < maxEventsPerBatch)
    if (caughtUp || keepsUp) {
      end = position
    }
    return { events, position, caughtUp, deleted: [...deleted] }
  }

  const readings = createSharedLogReads(readBehind, growth)

  const watch = async (): Promise<void> => {
    const pauses = createJitteredBackoff(closing)
    while (!closing.aborted) {
      try {
        let isListening = false
        for await (const _ of iterateCall<true>(() => listen(connection.client), closing, silence)) {
          pauses.reset()
          if (isListening) {
            break
          }
          await checkLog()
          // Earlier events were not reported.
          isListening = true
          growth.notify()
        }
      } catch (error) {
        if (classifyClientError(error) === 'stuck') {
          connection.renew()
        }
        await pauses.next()
      }
      isPolling = true
      const gathering = new Backoff({ initialMs: gatherMs.first, maxMs: gatherMs.max })
      do {
        if (taken < many || !canAllWait) {
          gathering.reset()
        }
        taken = 0
        growth.notify()
        await pause(gathering.next(), closing)
        await readings.idle()
      } while (taken > 0 && !closing.aborted)
      isPolling = false
    }
  }
  let watching: Promise<void> | undefined

  /** @param ended ends it at once, whatever it is doing */
  const follow = ({ after, prefixes: wanted = [''], canWait = false }: FollowOptions, ended: AbortSignal): AsyncGenerator<LogBatch> => {
    canAllWait &&= canWait
    for (const prefix of wanted) {
      prefixes.add(prefix)
    }
    readings.forget()
    const begunAt = replaced
    const read = async (position: bigint): Promise<LogBatch> => {
      while (!ended.aborted) {
        if (replaced !== begunAt) {
          throw new LogReplaced()
        }
        try {
          const batch = await readings.read(position)
          const isWanted = (stream: string) => wanted.some((prefix) => stream.startsWith(prefix))
          return { ...batch, events: batch.events.filter(({ stream }) => isWanted(stream)), deleted: batch.deleted?.filter(isWanted) ?? [] }
        } catch (error) {
          // The reader has been patient already.
          if (!ended.aborted && !(error instanceof StoreUnavailable)) {
            throw error
          }
          await pauseFor(patienceBetween, ended)
        }
      }
      return { events: [], position, caughtUp: false }
    }
    watching ??= watch()
    return followLog({ read, growth, signal: ended }, after)
  }
  return { follow, hurry: growth.notify }
}
