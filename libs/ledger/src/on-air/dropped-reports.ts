import { crc32 } from 'node:zlib'
import { fieldChecks } from '#room'
import type { StateFile } from '../common/state-file.js'

const { arrayOf, isNumber } = fieldChecks

/** Accounts share a bucket, so that memory is bounded and no viewer is stored. A shared bucket can only add a warning. */
const bucketCount = 4096
/** The content of the file while the buffer has reports that a crash would lose. */
const unknownContent = 'null'

export const toBucket = (roomId: string, account: string): number => crc32(JSON.stringify([roomId, account])) % bucketCount

/** Remembers when the latest report occurred that said that an account went offline, and that `PresenceBuffer` dropped. */
export class DroppedReports {
  /** Unix milliseconds, by bucket. */
  private latestTimes: number[] = Array.from({ length: bucketCount }, () => 0)
  private file: StateFile | undefined
  private isFileOutdated = false

  /** Continues from the previous process. If that one could not save its losses, any earlier report may be lost. */
  persistIn(file: StateFile): void {
    this.file = file
    const parse = (text: string): number[] => {
      const times: unknown = text === unknownContent ? undefined : JSON.parse(text)
      return arrayOf(isNumber)(times) ? (times as number[]) : this.latestTimes.map(() => Date.now())
    }
    this.latestTimes = file.tryRead(parse) ?? this.latestTimes
  }

  /** Call this whenever a report is buffered. */
  expectLoss(): void {
    if (!this.isFileOutdated) {
      this.isFileOutdated = true
      void this.file?.save(() => unknownContent)
    }
  }

  add(bucket: number, occurredAtMs: number): void {
    this.latestTimes[bucket] = Math.max(this.latestTimes[bucket]!, occurredAtMs)
  }

  /** Returns true if a dropped report may have ended the time on air of an account that took a seat at `since`. */
  mayInclude(roomId: string, account: string, since: string): boolean {
    return this.latestTimes[toBucket(roomId, account)]! >= Date.parse(since)
  }

  /** Call this once the buffer is empty. It never rejects. */
  async save(): Promise<void> {
    if (this.isFileOutdated) {
      this.isFileOutdated = false
      await this.file?.save(() => JSON.stringify(this.latestTimes))
    }
  }
}
