import { LRUCache } from 'lru-cache'
import type { PresenceCallback } from '#live-engine'

const retentionMs = 60_000
/** The default limit on the buffer's estimated memory use. It is enough for about 75,000 presence reports. */
const defaultMaxBytes = 32 * 1024 * 1024
const bytesPerReport = 400
/** Only this many of an account's latest reports are buffered. This limits the work for an account that keeps entering and leaving. */
const maxReportsPerAccount = 32

/** A buffered report that one account entered or left a room. */
export interface BufferedReport {
  readonly callback: PresenceCallback
  readonly expiresAt: number
}

/** Joins a room ID and an account into a cache key. The key is unambiguous, because a room ID cannot contain a line break. */
export const toParticipantKey = (roomId: string, account: string): string => `${roomId}\n${account}`

/**
 * Keeps presence reports about viewers in memory for 60 seconds, in case a late seat callback shows that a viewer was a co-host. For
 * example, if the seat callback for `ann` arrives 5 seconds after her presence report, the report is still recorded. If the buffer is full,
 * the oldest reports are dropped early.
 */
export class PresenceBuffer {
  /** The reports for each room and account. Read them with `peek`, because `get` would change the order in which they are evicted. */
  private readonly entries: LRUCache<string, readonly BufferedReport[]>

  constructor(maxBytes = defaultMaxBytes) {
    this.entries = new LRUCache({
      maxSize: maxBytes,
      sizeCalculation: (reports, key) =>
        reports.reduce((bytes, { callback }) => bytes + bytesPerReport + key.length + (callback.data.cause?.length ?? 0), 0),
    })
  }

  get isEmpty(): boolean {
    return this.entries.size === 0
  }

  add(callback: PresenceCallback, account: string): void {
    const { roomId } = callback.data
    const report = { callback: { ...callback, data: { ...callback.data, accounts: [account] } }, expiresAt: Date.now() + retentionMs }
    this.entries.set(toParticipantKey(roomId, account), [...this.find(roomId, account), report].slice(-maxReportsPerAccount))
  }

  find(roomId: string, account: string): readonly BufferedReport[] {
    return this.entries.peek(toParticipantKey(roomId, account))?.filter(({ expiresAt }) => expiresAt > Date.now()) ?? []
  }

  /** Removes only the given reports. Newer reports about the same accounts stay in the buffer. */
  remove(reports: readonly BufferedReport[]): void {
    for (const report of reports) {
      const { roomId, accounts } = report.callback.data
      const key = toParticipantKey(roomId, accounts[0]!)
      const remaining = this.entries.peek(key)?.filter((other) => other !== report) ?? []
      if (remaining.length > 0) {
        this.entries.set(key, remaining)
      } else {
        this.entries.delete(key)
      }
    }
  }

  removeExpired(): void {
    const isExpired = (reports: readonly BufferedReport[] | void): boolean =>
      reports !== undefined && reports.at(-1)!.expiresAt <= Date.now()
    while (isExpired(this.entries.rvalues().next().value)) {
      this.entries.pop()
    }
  }

  clear(): void {
    this.entries.clear()
  }
}
