import type { Logger } from 'pino'
import { errorMessageOf } from '#index/derived'
import { verifyCheckpoint } from '../notes/checkpoint.js'
import type { NoteVerifier } from '../notes/verifier.js'
import type { CheckpointSink } from './sink.js'
import { CheckpointRefused, type TreeHead } from './continuity.js'
import type { CheckpointStream, SignedCheckpoint } from './checkpoint-stream.js'

/** Of the checkpoints that a sink has missed, so many of the newest are brought to it. */
const maxAtOnce = 500

/** Remembers the content of the sink, as far as this process has seen it. */
export const createSinkPublisher = (sink: CheckpointSink, checkpoints: CheckpointStream, origin: string, logger: Logger) => {
  let hasAnswered = false
  let remembered: TreeHead | undefined
  let failure: string | undefined

  const fail = (error: unknown): void => {
    const message = errorMessageOf(error)
    if (message !== failure) {
      logger.warn({ err: error }, 'Could not use the checkpoint sink')
    }
    failure = message
  }
  const read = (note: string, verifiers: readonly NoteVerifier[]): TreeHead => {
    const opened = verifyCheckpoint(note, verifiers)
    const refused = (why: string) => new CheckpointRefused('inconsistent', `the sink ${sink.name} ${why}`)
    if (!opened.ok) {
      throw refused(`holds no checkpoint that a key of this ledger has signed (${opened.problem})`)
    }
    if (opened.checkpoint.origin !== origin) {
      throw refused(`holds a checkpoint of another log, ${opened.checkpoint.origin}`)
    }
    return opened.checkpoint
  }
  const missed = async (last: SignedCheckpoint): Promise<readonly SignedCheckpoint[]> => {
    const { size: from } = remembered ?? {}
    if (from === undefined) {
      return [last]
    }
    return from >= last.size ? [] : (await checkpoints.page(maxAtOnce, last.revision)).filter(({ size }) => size > from).toReversed()
  }
  return {
    failure: () => failure,
    /**
     * The newest checkpoint in the sink. After it has answered once it may be unavailable: the log has only grown since.
     * @param last of the store: if there is one, the sink has been used before and must exist
     * @throws CheckpointRefused
     */
    recall: async (verifiers: readonly NoteVerifier[], last: SignedCheckpoint | undefined): Promise<TreeHead | undefined> => {
      try {
        const note = await sink.latest(last !== undefined)
        remembered = note === undefined ? undefined : read(note, verifiers)
        hasAnswered = true
      } catch (error) {
        fail(error)
        if (error instanceof CheckpointRefused) {
          throw error
        }
        if (!hasAnswered) {
          throw new CheckpointRefused('sink-away', `the sink cannot be asked what it holds: ${failure}`)
        }
      }
      return remembered
    },
    /** Brings it what it does not have yet. If that fails, the next checkpoint tries again. */
    bring: async (last: SignedCheckpoint): Promise<void> => {
      try {
        for (const checkpoint of await missed(last)) {
          await sink.put(checkpoint.size, checkpoint.note)
          remembered = checkpoint
        }
        failure = undefined
      } catch (error) {
        fail(error)
      }
    },
  }
}
