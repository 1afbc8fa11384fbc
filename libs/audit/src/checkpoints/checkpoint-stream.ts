import { bisectStream, readLastOwnEvent, type EventLog, type EventStore, type RecordedEvent } from '#store'
import { appendAuditRecord } from '../audit-records.js'

export const checkpointStreamName = 'auditCheckpoints'

/** A signed statement that the Merkle tree of the first `size` events has this root hash. */
export interface SignedCheckpoint {
  readonly size: number
  readonly root: Buffer
  /** The checkpoint as a signed note in the C2SP tlog-checkpoint format. */
  readonly note: string
  /** When the checkpoint was written to the store, in RFC 3339 format. */
  readonly createdAt: string
  /** The checkpoint's revision in the checkpoint stream. */
  readonly revision: number
  /** The number of the latest restore that was acknowledged before this checkpoint. Absent if there was none. */
  readonly restore?: number | undefined
  /** Set if the store had lost this checkpoint, and an instance stored it again at this time. No instance signs until that is acknowledged. */
  readonly reportedLostAt?: string
}

/** @throws StoreUnavailableError */
export const readLastCheckpoint = async (store: EventLog): Promise<SignedCheckpoint | undefined> => {
  const event = await readLastOwnEvent(store, checkpointStreamName)
  return event && toCheckpoint(event)
}

/**
 * Reads and appends the checkpoints in the event store. Each checkpoint covers more events than the previous one, unless a loss of events
 * was reported or acknowledged in between (for example, after restoring a backup).
 */
export type CheckpointStream = ReturnType<typeof openCheckpointStream>

/** Every method can throw `StoreUnavailableError`. */
export const openCheckpointStream = (store: EventStore) => {
  const page = async (limit: number, from?: number): Promise<readonly SignedCheckpoint[]> => {
    const events = store.readStream(checkpointStreamName, {
      direction: 'backwards',
      limit,
      ...(from !== undefined && { from }),
    })
    return (await Array.fromAsync(events)).map(toCheckpoint)
  }
  /**
   * Uses binary search to find the newest checkpoint that satisfies `test`. All checkpoints that satisfy `test` must precede those that do
   * not.
   */
  const findLast = async (test: (checkpoint: SignedCheckpoint) => boolean): Promise<SignedCheckpoint | undefined> => {
    const firstFailing = await bisectStream(store, checkpointStreamName, (event) => test(toCheckpoint(event)))
    return firstFailing === 0 ? undefined : (await page(1, firstFailing - 1))[0]
  }
  /** Returns the newest checkpoint that covers at most `size` events. */
  const atMost = async (size: number): Promise<SignedCheckpoint | undefined> => {
    let candidate = await readLastCheckpoint(store)
    // Restoring a backup can shrink the log, so checkpoint sizes are sorted only between restores. Search each of those periods
    // separately, newest first. A lost checkpoint is the last of its period, and proves nothing about this log.
    const isMatch = (checkpoint: SignedCheckpoint): boolean => checkpoint.size <= size && checkpoint.reportedLostAt === undefined
    while (candidate && !isMatch(candidate)) {
      const period = candidate.restore ?? 0
      candidate = await findLast((other) => (other.restore ?? 0) < period || ((other.restore ?? 0) === period && isMatch(other)))
    }
    return candidate
  }
  return {
    last: () => readLastCheckpoint(store),
    findLast,
    /** Returns up to `limit` checkpoints, newest first, starting at revision `from`. */
    page,
    ofSize: async (size: number): Promise<SignedCheckpoint | undefined> => {
      const checkpoint = await atMost(size)
      return checkpoint?.size === size ? checkpoint : undefined
    },
    /** Returns the revision at which the checkpoint was stored, or undefined if another instance has stored a checkpoint first. */
    add: (
      { size, root, note, createdAt, revision, restore, reportedLostAt }: SignedCheckpoint,
      keyId: string,
    ): Promise<number | undefined> => {
      const data = {
        size,
        root: root.toString('base64'),
        note,
        keyId,
        ...(restore !== undefined && { restore }),
        ...(reportedLostAt && { signedAt: createdAt }),
      }
      return appendAuditRecord(store, checkpointStreamName, revision, {
        type: 'CheckpointSigned',
        data,
        recordedAt: reportedLostAt ?? createdAt,
        identity: note,
      })
    },
  }
}

const toCheckpoint = ({ data, metadata, revision }: RecordedEvent): SignedCheckpoint => ({
  size: Number(data['size']),
  root: Buffer.from(String(data['root']), 'base64'),
  note: String(data['note']),
  createdAt: String(metadata['recordedAt']),
  revision,
  ...(typeof data['restore'] === 'number' && { restore: data['restore'] }),
  ...(typeof data['signedAt'] === 'string' && { createdAt: data['signedAt'], reportedLostAt: String(metadata['recordedAt']) }),
})
