export interface LatestOptions {
  /** The ledger's origin. If the newest file or `latest.txt` has another one, that note is returned, so that the caller rejects it. */
  readonly origin?: string
  /** Skips the listing, which grows by one file per checkpoint. The result may then lack the newest checkpoints of other instances. */
  readonly mayUseCache?: boolean
}

/** Stores checkpoints outside the event store, so that restoring or tampering with the store does not affect them. */
export interface CheckpointSink {
  /** Identifies the sink in messages. It contains no secrets. */
  readonly name: string
  /**
   * Returns the most recently written signed checkpoint, or undefined if there is none yet.
   * @param mustExist True if the sink has been used before. A missing sink is then an error.
   * @throws Error if the sink cannot be read.
   */
  latest(mustExist: boolean, options?: LatestOptions): Promise<string | undefined>
  /**
   * Stores a signed checkpoint. A stored checkpoint is never replaced, so the sink may be write-once.
   * @param restore The number of the latest acknowledged restore. It is included in the file name to avoid overwriting a checkpoint of the
   * same size from before the restore.
   * @throws Error if the write fails or cannot be confirmed.
   */
  put(size: number, note: string, restore?: number): Promise<void>
  /**
   * Returns the highest restore number in the sink's file names, or 0 if there is none.
   * @param latest The sink's latest checkpoint.
   * @param knownRestore The highest restore number in the log.
   * @throws Error if the sink cannot be read.
   */
  lastRestoreNumber(latest: { readonly size: number; readonly note: string }, knownRestore: number): Promise<number>
  /** Returns the restore number in the name of the newest file that `latest` has listed. */
  getListedRestoreNumber?(): number
  /** Makes up for an update of `latest.txt` that `put` postponed, once it is due. It never throws. */
  refreshCopy?(): Promise<void>
  /**
   * Tests write access without storing anything.
   * @returns The ways in which checkpoints could be removed unnoticed. Each continues a sentence that begins with the sink's name.
   * @throws Error if the sink cannot be written to.
   */
  inspect?(): Promise<readonly string[]>
}

/** A copy of the newest checkpoint. In a write-once sink, it keeps the first checkpoint. */
export const latestFileName = 'latest.txt'

export const getFileName = (size: number, restore = 0): string =>
  restore === 0 ? `checkpoint-${size}.txt` : `checkpoint-${size}.${restore}.txt`

/** A checkpoint's file exists with other content. Repeating the write cannot succeed. */
export class SinkConflictError extends Error {
  override readonly name = 'SinkConflictError'

  constructor(sinkName: string, file: string) {
    super(`${sinkName} already has a ${file} with other content`)
  }
}
