import type { EventLog } from '#store'
import { readLastCheckpoint } from '../checkpoints/checkpoint-stream.js'
import { CheckpointRefusedError, getLossId, UnacknowledgedLossError, type SignedTreeHead } from '../checkpoints/continuity.js'
import { assertSinkRestoreRecorded, verifySinkNote } from '../checkpoints/sink-publisher.js'
import type { CheckpointSink } from '../checkpoints/sink.js'
import { readRegisteredSigningKeys } from '../keys/key-stream.js'
import type { RestoreRecord } from '../restore-record.js'
import { inspectAuditLog } from './inspect-log.js'
import { readRestores } from './restore-stream.js'
import { listUnacknowledgedRanges } from './scan-log.js'

export interface CheckpointComparisonOptions {
  /** The streams whose events are leaves of the Merkle tree. */
  readonly streams: readonly string[]
  readonly origin: string
  readonly sink: CheckpointSink | undefined
  /** True while a stream may lack its first events because they have moved to another stream. */
  readonly expectsGaps: boolean
}

/**
 * Makes the signer's comparison without its stored Merkle tree, by reading every event. It writes nothing.
 * @returns the ID that the signer gives the same loss, or `unknown` if no loss was found and the sink cannot be used
 * @throws StoreUnavailableError
 */
export const compareWithCheckpoints = async (
  log: EventLog,
  options: CheckpointComparisonOptions,
): Promise<{ readonly lossId: string } | 'intact' | 'unknown'> => {
  const restore = (await readRestores(log)).at(-1)
  let sinkCheckpoint: SignedTreeHead | undefined
  let isSinkUsable = true
  try {
    sinkCheckpoint = await readSinkCheckpoint(log, restore, options)
  } catch (error) {
    if (error instanceof UnacknowledgedLossError) {
      return { lossId: getLossId(restore, error.missingEvents) }
    }
    if (!(error instanceof CheckpointRefusedError)) {
      throw error
    }
    isSinkUsable = false
  }
  const { hasMismatch, problem, missing } = await inspectAuditLog(log, options.streams, { 'the sink': sinkCheckpoint })
  if (options.expectsGaps ? hasMismatch : problem !== undefined) {
    return { lossId: getLossId(restore, listUnacknowledgedRanges(missing, restore)) }
  }
  return isSinkUsable ? 'intact' : 'unknown'
}

/** @throws CheckpointRefusedError */
const readSinkCheckpoint = async (
  log: EventLog,
  restore: RestoreRecord | undefined,
  { sink, origin }: CheckpointComparisonOptions,
): Promise<SignedTreeHead | undefined> => {
  if (!sink) {
    return undefined
  }
  const verifiers = (await readRegisteredSigningKeys(log)).map(({ verifier }) => verifier)
  const note = await sink.latest((await readLastCheckpoint(log)) !== undefined, { origin }).catch((error: Error) => {
    throw error instanceof CheckpointRefusedError ? error : new CheckpointRefusedError('sink-away', error.message)
  })
  const checkpoint = note === undefined ? undefined : verifySinkNote(sink, note, { origin, restore, verifiers })
  assertSinkRestoreRecorded(sink, restore)
  return checkpoint
}
