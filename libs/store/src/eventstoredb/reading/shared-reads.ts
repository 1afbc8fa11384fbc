import { LRUCache } from 'lru-cache'
import type { LogGrowthSignal, LogBatch } from '#store'

export const maxEventsPerBatch = 500

export interface SharedBatch extends LogBatch {
  /** True if the batch ended at its limit on events or size, rather than at the end of the log. */
  readonly isFull: boolean
}

interface SharedRead {
  readonly batch: Promise<SharedBatch>
  /** The value of `LogGrowthSignal.count` when the read started. */
  readonly growthCount: number
  /** Set once the batch has been read. A full batch can be reused after the log grows, because new events cannot change it. */
  isFull?: boolean
}

/**
 * Lets all subscribers at the same position share one read. If a batch reached the end of the log and new events have arrived since its
 * read started, the batch is read again.
 */
export const createSharedLogReads = (read: (after: bigint) => Promise<SharedBatch>, growth: Pick<LogGrowthSignal, 'count'>) => {
  /** The most recent reads, keyed by start position. Several are cached, because one subscriber may be slightly ahead of another. */
  const recentReads = new LRUCache<bigint, SharedRead>({ max: 4 })
  let latestRead: Promise<unknown> | undefined
  return {
    read: (after: bigint): Promise<SharedBatch> => {
      const cached = recentReads.get(after)
      if (cached && (cached.isFull || cached.growthCount === growth.count)) {
        return cached.batch
      }
      const sharedRead: SharedRead = { batch: read(after), growthCount: growth.count }
      recentReads.set(after, sharedRead)
      const markIfFull = ({ isFull }: SharedBatch): void => {
        sharedRead.isFull = isFull
      }
      const evictFailedRead = (): void => {
        if (recentReads.peek(after) === sharedRead) {
          recentReads.delete(after)
        }
      }
      latestRead = sharedRead.batch.then(markIfFull, evictFailedRead)
      return sharedRead.batch
    },
    /** Resolves when the most recent read has succeeded or failed. */
    waitUntilIdle: async (): Promise<void> => void (await latestRead),
    clear: (): void => recentReads.clear(),
  }
}
