import type { Logger } from 'pino'
import { errorMessageOf } from '#index/derived'
import { verifyCheckpoint } from '../notes/checkpoint.js'
import type { NoteVerifier } from '../notes/verifier.js'
import type { CheckpointSink } from './sink.js'
import { CheckpointRefusedError, type TreeHead } from './continuity.js'
import type { CheckpointStream, SignedCheckpoint } from './checkpoint-stream.js'

/** The maximum number of missed checkpoints to upload after an outage. Older checkpoints are skipped. */
const maxBackfill = 500

/** Publishes checkpoints to external storage (the sink), and tracks the newest checkpoint known to be stored there. */
export const createCheckpointPublisher = (sink: CheckpointSink, checkpoints: CheckpointStream, origin: string, logger: Logger) => {
  let hasResponded = false
  let latest: TreeHead | undefined
  let failure: string | undefined

  const recordFailure = (error: unknown): void => {
    const message = errorMessageOf(error)
    if (message !== failure) {
      logger.warn({ err: error }, 'Could not read from or write to the checkpoint sink')
    }
    failure = message
  }
  const verifySinkNote = (note: string, verifiers: readonly NoteVerifier[]): TreeHead => {
    const result = verifyCheckpoint(note, verifiers)
    const refusal = (reason: string) => new CheckpointRefusedError('inconsistent', `the sink ${sink.name} ${reason}`)
    if (!result.ok) {
      throw refusal(`does not contain a checkpoint signed by one of this ledger's keys (${result.problem})`)
    }
    if (result.checkpoint.origin !== origin) {
      throw refusal(`contains a checkpoint from another log, ${result.checkpoint.origin}`)
    }
    return result.checkpoint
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
    return newestFirst.filter(({ size }) => size > publishedSize).toReversed()
  }
  return {
    failure: () => failure,
    /**
     * Returns the newest checkpoint in the sink. If the sink is down but has responded before, this returns the last known checkpoint.
     * That is safe because the log is append-only.
     * @param last The store's last checkpoint. If there is one, the sink has been used before and must exist.
     * @throws CheckpointRefusedError
     */
    readLatest: async (verifiers: readonly NoteVerifier[], last: SignedCheckpoint | undefined): Promise<TreeHead | undefined> => {
      try {
        const note = await sink.latest(last !== undefined)
        latest = note === undefined ? undefined : verifySinkNote(note, verifiers)
        hasResponded = true
      } catch (error) {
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
        for (const checkpoint of await readUnpublished(last)) {
          await sink.put(checkpoint.size, checkpoint.note)
          latest = checkpoint
        }
        failure = undefined
      } catch (error) {
        recordFailure(error)
      }
    },
  }
}
