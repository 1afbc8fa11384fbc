import { bisectStream, type EventStore, type RecordedEvent } from '#store'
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
}

/** Reads and appends the checkpoints in the event store. Each checkpoint covers more events than the previous checkpoint. */
export type CheckpointStream = ReturnType<typeof openCheckpointStream>

/** Every method can throw `StoreUnavailableError`. */
export const openCheckpointStream = (store: EventStore) => {
  const page = async (limit: number, from?: number): Promise<readonly SignedCheckpoint[]> => {
    const events = store.readStream(checkpointStreamName, { direction: 'backwards', limit, ...(from !== undefined && { from }) })
    return (await Array.fromAsync(events)).map(toCheckpoint)
  }
  /** Returns the newest checkpoint that covers at most `size` events. */
  const atMost = async (size: number): Promise<SignedCheckpoint | undefined> => {
    const firstLarger = await bisectStream(store, checkpointStreamName, (event) => toCheckpoint(event).size <= size)
    return firstLarger === 0 ? undefined : (await page(1, firstLarger - 1))[0]
  }
  return {
    last: async (): Promise<SignedCheckpoint | undefined> => (await page(1))[0],
    /** Returns up to `limit` checkpoints, newest first, starting at revision `from`. */
    page,
    atMost,
    ofSize: async (size: number): Promise<SignedCheckpoint | undefined> => {
      const checkpoint = await atMost(size)
      return checkpoint?.size === size ? checkpoint : undefined
    },
    positionOf: async (revision: number): Promise<bigint> => {
      const [event] = await Array.fromAsync(store.readStream(checkpointStreamName, { from: revision, limit: 1 }))
      return event?.position ?? -1n
    },
    /** Returns false if another checkpoint already has this revision. */
    add: ({ size, root, note, createdAt, revision }: SignedCheckpoint, keyId: string): Promise<boolean> => {
      const data = { size, root: root.toString('base64'), note, keyId }
      return appendAuditRecord(store, checkpointStreamName, revision, {
        type: 'CheckpointSigned',
        data,
        recordedAt: createdAt,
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
})
