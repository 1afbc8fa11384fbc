import { LRUCache } from 'lru-cache'
import type { LogGrowthSignal, LogBatch } from '#store'

/** Events in the longest batch. */
export const maxEventsPerBatch = 500

interface Reading {
  readonly batch: Promise<LogBatch>
  /** How often the log had grown when it began. */
  readonly begun: number
  /** There was more than it holds: what it holds never changes. */
  isFull?: true
}

/**
 * Reads behind a position once for all followers that stand there. What came to the end of the log is read anew when the log has grown
 * since that reading began.
 */
export const createSharedLogReads = (read: (after: bigint) => Promise<LogBatch>, growth: Pick<LogGrowthSignal, 'count'>) => {
  /** The newest, by where they begin: one follower may be a little ahead of another. */
  const readings = new LRUCache<bigint, Reading>({ max: 4 })
  let newest: Promise<unknown> | undefined
  return {
    read: (after: bigint): Promise<LogBatch> => {
      const held = readings.get(after)
      if (held && (held.isFull || held.begun === growth.count)) {
        return held.batch
      }
      const reading: Reading = { batch: read(after), begun: growth.count }
      readings.set(after, reading)
      newest = reading.batch.then(
        ({ events }) => void (events.length === maxEventsPerBatch && (reading.isFull = true)),
        () => void (readings.peek(after) === reading && readings.delete(after)),
      )
      return reading.batch
    },
    /** Resolves when the newest reading has ended, however it did. */
    idle: async () => void (await newest),
    forget: () => readings.clear(),
  }
}
