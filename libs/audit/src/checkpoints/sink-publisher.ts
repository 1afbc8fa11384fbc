import type { Logger } from 'pino'
import { getErrorMessage } from '#index/projectors'
import { parseUnverifiedCheckpoint, verifyCheckpoint } from '../notes/checkpoint.js'
import type { NoteVerifier } from '../notes/verifier.js'
import type { RestoreRecord } from '../restore-record.js'
import { SinkConflictError, type CheckpointSink } from './sinks/sink-files.js'
import { CheckpointRefusedError, wasCheckpointLostInRestore, UnacknowledgedLossError, type SignedTreeHead } from './continuity.js'
import type { CheckpointStream, SignedCheckpoint } from './checkpoint-stream.js'

/** The maximum number of missed checkpoints to upload after an outage. Older checkpoints are skipped. */
const maxBackfill = 500

/**
 * Parses `latest.txt` from external checkpoint storage (the sink). The signature is not checked, because a store that was restored from an
 * old backup may not contain the signing key.
 * @throws CheckpointRefusedError if the file is not a checkpoint of this ledger. Acknowledging a restore does not clear this error.
 */
export const parseSinkCheckpoint = (sink: CheckpointSink, note: string, origin: string): SignedTreeHead => {
  const checkpoint = parseUnverifiedCheckpoint(note)
  if (checkpoint?.origin !== origin) {
    const content = checkpoint
      ? `a checkpoint from another ledger, ${checkpoint.origin}`
      : 'a newest file or latest.txt that is not a checkpoint'
    throw new CheckpointRefusedError('inconsistent', `the sink ${sink.name} contains ${content}`)
  }
  return { size: checkpoint.size, root: checkpoint.root, note }
}

interface LedgerState {
  readonly origin: string
  /** The latest restore record. */
  readonly restore: RestoreRecord | undefined
  readonly verifiers: readonly NoteVerifier[]
}

/**
 * Parses and verifies the sink's checkpoint. Returns undefined if the restore record lists it as lost, since it will be overwritten
 * anyway.
 * @throws CheckpointRefusedError
 */
export const verifySinkNote = (
  sink: CheckpointSink,
  note: string,
  { origin, restore, verifiers }: LedgerState,
): SignedTreeHead | undefined => {
  const checkpoint = parseSinkCheckpoint(sink, note, origin)
  if (wasCheckpointLostInRestore(checkpoint, restore)) {
    return undefined
  }
  const result = verifyCheckpoint(note, verifiers)
  if (!result.ok) {
    const problem = `the sink ${sink.name} does not contain a checkpoint signed by one of this ledger's keys (${result.problem})`
    throw new UnacknowledgedLossError(
      `${problem}; either another ledger uses the sink, or the store is a backup from before a key rotation`,
      [],
    )
  }
  return checkpoint
}

/**
 * A file with a higher restore number takes precedence over all others, so an old checkpoint under such a name would hide a rollback.
 * @param restore The log's latest restore record.
 * @throws UnacknowledgedLossError if the sink's newest file belongs to a restore that the log does not record.
 */
export const assertSinkRestoreRecorded = (sink: CheckpointSink, restore: RestoreRecord | undefined): void => {
  const number = sink.getListedRestoreNumber?.() ?? 0
  if (number > (restore?.number ?? 0)) {
    throw new UnacknowledgedLossError(
      `the sink ${sink.name} has a checkpoint from after restore ${number}, which the log does not record; the store is a restored backup, or the sink has been altered`,
      [],
    )
  }
}

/** The state of external checkpoint storage (the sink), which is needed to record a restore. */
export interface SinkState {
  readonly checkpoint: SignedTreeHead
  readonly lastRestoreNumber: number
}

/**
 * Reads the latest checkpoint and restore number from external storage (the sink). Returns undefined if the sink has no checkpoint yet. See
 * `CheckpointSink` for the meaning of `mustExist` and `knownRestore`.
 * @throws CheckpointRefusedError if the sink cannot be read or belongs to another ledger.
 */
export const readSinkState = async (
  sink: CheckpointSink,
  origin: string,
  { mustExist, knownRestore }: { readonly mustExist: boolean; readonly knownRestore: number },
): Promise<SinkState | undefined> => {
  try {
    const note = await sink.latest(mustExist, { origin })
    if (note === undefined) {
      return undefined
    }
    const checkpoint = parseSinkCheckpoint(sink, note, origin)
    return { checkpoint, lastRestoreNumber: await sink.lastRestoreNumber(checkpoint, knownRestore) }
  } catch (error) {
    throw error instanceof CheckpointRefusedError ? error : new CheckpointRefusedError('sink-away', getErrorMessage(error))
  }
}

/**
 * Publishes checkpoints to external storage (the sink), and tracks the newest checkpoint known to be stored there.
 * @param restore The latest restore record. Create a new publisher whenever another restore is acknowledged.
 */
export const createCheckpointPublisher = (
  sink: CheckpointSink,
  checkpoints: CheckpointStream,
  origin: string,
  restore: RestoreRecord | undefined,
  logger: Logger,
) => {
  let hasResponded = false
  let mayUseCache = false
  let isReadable = false
  let latest: SignedTreeHead | undefined
  let failure: string | undefined

  const recordFailure = (error: unknown): void => {
    const message = getErrorMessage(error)
    if (message !== failure) {
      logger.warn({ err: error }, 'Could not read from or write to the checkpoint sink')
    }
    failure = message
  }
  const readUnpublished = async (last: SignedCheckpoint): Promise<readonly SignedCheckpoint[]> => {
    const publishedSize = latest?.size
    if (publishedSize === undefined) {
      return [last]
    }
    if (publishedSize >= last.size) {
      return []
    }
    const newestFirst = await checkpoints.page(maxBackfill, last.revision)
    return newestFirst.filter((checkpoint) => checkpoint.size > publishedSize && checkpoint.restore === last.restore).toReversed()
  }
  return {
    failure: () => failure,
    /**
     * Returns the newest checkpoint in the sink. If the sink is down but has responded before, this returns the checkpoint that the sink
     * was last known to have. That is safe because the log is append-only.
     * @param last The store's last checkpoint. If there is one, the sink has been used before and must exist.
     * @throws CheckpointRefusedError
     */
    readLatest: async (verifiers: readonly NoteVerifier[], last: SignedCheckpoint | undefined): Promise<SignedTreeHead | undefined> => {
      try {
        const note = await sink.latest(last !== undefined, { origin, mayUseCache })
        mayUseCache = true
        latest = note === undefined ? undefined : verifySinkNote(sink, note, { origin, restore, verifiers })
        hasResponded = true
        isReadable = true
      } catch (error) {
        isReadable = false
        recordFailure(error)
        if (error instanceof CheckpointRefusedError) {
          throw error
        }
        if (!hasResponded) {
          throw new CheckpointRefusedError('sink-away', `the latest checkpoint could not be read from the sink: ${failure}`)
        }
      }
      return latest
    },
    /** Sends the checkpoints that the sink does not have yet. It never throws. Failed uploads are retried on the next call. */
    publish: async (last: SignedCheckpoint): Promise<void> => {
      try {
        const unpublished = await readUnpublished(last)
        for (const checkpoint of unpublished) {
          try {
            await sink.put(checkpoint.size, checkpoint.note, checkpoint.restore)
            latest = checkpoint
          } catch (error) {
            // A damaged file in a write-once sink is permanent, and must not hold back the later checkpoints.
            if (!(error instanceof SinkConflictError) || checkpoint.size === last.size) {
              throw error
            }
            recordFailure(error)
          }
        }
        if (isReadable) {
          await sink.refreshCopy?.()
        }
        // If nothing had to be written, only a successful read shows that the sink works.
        if (isReadable || unpublished.length > 0) {
          failure = undefined
        }
      } catch (error) {
        recordFailure(error)
      }
    },
  }
}
