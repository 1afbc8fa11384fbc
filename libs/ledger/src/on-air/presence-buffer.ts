import { LRUCache } from 'lru-cache'
import type { PresenceCallback } from '#live-engine'

const retentionMs = 60_000
/** The estimated memory use of the whole buffer. It is enough for about 75,000 reports. */
const defaultMaxBytes = 32 * 1024 * 1024
const bytesPerReport = 400
/** Limits the work for an account that keeps entering and leaving. Its latest reports matter most. */
const maxReportsPerAccount = 32

/** A report about a single account. */
export interface BufferedReport {
  readonly callback: PresenceCallback
  readonly expiresAt: number
}

/** A room ID cannot contain control characters, so the key is unambiguous. */
export const toParticipantKey = (roomId: string, account: string): string => `${roomId}\n${account}`

/**
 * Keeps presence reports about viewers in memory for 60 seconds, in case a late seat callback shows that a viewer was a co-host. If the
 * buffer is full, the oldest reports are dropped early.
 */
export class PresenceBuffer {
  /** Reads use `peek`, so the entries stay in the order of their latest report. */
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

  /** Removes the given reports, and keeps any that have arrived since they were read. */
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
