import { bisectStream, type EventStore, type RecordedEvent } from '#store'
import { appendAuditRecord } from '../audit-records.js'

export const checkpointStreamName = 'auditCheckpoints'

/** A signed statement: the tree of the first `size` events has this root. */
export interface SignedCheckpoint {
  readonly size: number
  readonly root: Buffer
  /** C2SP tlog-checkpoint as a signed note. */
  readonly note: string
  /** RFC 3339: when it was written to the store. */
  readonly createdAt: string
  /** In the stream of checkpoints. */
  readonly revision: number
}

/** The checkpoints that the store holds. Their sizes only grow. */
export type CheckpointStream = ReturnType<typeof openCheckpointStream>

/** Each method throws `StoreUnavailable`. */
export const openCheckpointStream = (store: EventStore) => {
  const page = async (limit: number, from?: number): Promise<readonly SignedCheckpoint[]> => {
    const events = store.readStream(checkpointStreamName, { direction: 'backwards', limit, ...(from !== undefined && { from }) })
    return (await Array.fromAsync(events)).map(asCheckpoint)
  }
  /** The last one of this many events or fewer. */
  const atMost = async (size: number): Promise<SignedCheckpoint | undefined> => {
    const firstLarger = await bisectStream(store, checkpointStreamName, (event) => asCheckpoint(event).size <= size)
    return firstLarger === 0 ? undefined : (await page(1, firstLarger - 1))[0]
  }
  return {
    last: async (): Promise<SignedCheckpoint | undefined> => (await page(1))[0],
    /** The newest first, from this revision on down. */
    page,
    atMost,
    ofSize: async (size: number): Promise<SignedCheckpoint | undefined> => {
      const found = await atMost(size)
      return found?.size === size ? found : undefined
    },
    positionOf: async (revision: number): Promise<bigint> => {
      const [event] = await Array.fromAsync(store.readStream(checkpointStreamName, { from: revision, limit: 1 }))
      return event?.position ?? -1n
    },
    /** @returns false when another checkpoint has this revision */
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

const asCheckpoint = ({ data, metadata, revision }: RecordedEvent): SignedCheckpoint => ({
  size: Number(data['size']),
  root: Buffer.from(String(data['root']), 'base64'),
  note: String(data['note']),
  createdAt: String(metadata['recordedAt']),
  revision,
})
