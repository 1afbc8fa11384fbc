import { existsSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { StateFile } from '../common/state-file.js'

/** Tracks whether emptied data may still be in the free pages of a file. A file in `DATA_DIR` remembers that across a restart. */
export class CompactionDebt {
  readonly #path: string | undefined
  #endedBatches: number
  #endingBatches = 0
  #compactedBatches = 0

  /** @param dataDir Without it, a restart forgets the debt. */
  constructor(dataDir: string | undefined) {
    this.#path = dataDir && resolve(dataDir, 'compaction-due')
    this.#endedBatches = this.#path && existsSync(this.#path) ? 1 : 0
  }

  /** Grows with each batch. */
  get batchCount(): number {
    return this.#endedBatches
  }

  get isDue(): boolean {
    return this.#endedBatches > this.#compactedBatches
  }

  /** Notes the debt before `endBatch` runs, because a batch that has ended is not resumed. */
  async addBatch(endBatch: () => Promise<void>): Promise<void> {
    this.#endingBatches += 1
    try {
      // A full disk must not stop retention, so a failure to write the file is ignored.
      if (this.#path) {
        await new StateFile(this.#path).save(() => '')
      }
      await endBatch()
    } finally {
      this.#endingBatches -= 1
      this.#endedBatches += 1
    }
  }

  async settle(compactFiles: () => Promise<unknown>): Promise<void> {
    const batchCount = this.#endedBatches
    await compactFiles()
    this.#compactedBatches = batchCount
    if (this.#path && !this.isDue && this.#endingBatches === 0) {
      rmSync(this.#path, { force: true })
    }
  }
}
