import type { AuditLog } from '../log/audit-log.js'
import type { Checkpoint } from '../notes/checkpoint.js'
import { describeMissingRanges, type MissingEventRange, type RestoreRecord } from '../restore-record.js'

/**
 * The reasons for refusing to sign a checkpoint:
 * - `inconsistent`: the log conflicts with an earlier checkpoint, because the store was restored from a backup, was altered, or has
 *   removed events.
 * - `sink-away`: the latest checkpoint could not be read from external storage (the sink).
 * - `key-replaced`: the ledger switched to another signing key while this process was running.
 * - `behind`: the Merkle tree did not catch up with the log in time.
 */
export type SigningRefusalReason = 'inconsistent' | 'sink-away' | 'key-replaced' | 'behind'

/** Thrown when the signer refuses to sign a checkpoint. The message is shown to operators, so it must not contain secrets. */
export class CheckpointRefusedError extends Error {
  override readonly name = 'CheckpointRefusedError'
  constructor(
    readonly kind: SigningRefusalReason,
    message: string,
  ) {
    super(message)
  }
}

/** The log has lost or changed events. Signing resumes when an administrator acknowledges this. */
export class UnacknowledgedLossError extends CheckpointRefusedError {
  /** @param missingEvents The events that were deleted from the store. The list is empty if the store was only restored from a backup. */
  constructor(
    message: string,
    readonly missingEvents: readonly MissingEventRange[],
  ) {
    super('inconsistent', message)
  }
}

/**
 * Identifies a loss that every check finds again until it is acknowledged. The ID is stored with the pause that the loss causes.
 * @param restore The log's latest restore record.
 */
export const getLossId = (restore: RestoreRecord | undefined, missingEvents: readonly MissingEventRange[]): string =>
  `${restore?.number ?? 0}.${missingEvents.length}`

export const acknowledgeRestoreHint =
  'If the loss is expected, an administrator must acknowledge it with POST /v1/audit/restores {"reason": "…"}. See docs/how-to/restore-a-ledger.md'

const otherRemedies: Readonly<Record<SigningRefusalReason, string>> = {
  inconsistent: 'Give each ledger its own AUDIT_CHECKPOINT_SINK, and check who else writes to it',
  'sink-away': 'Make AUDIT_CHECKPOINT_SINK readable again. Signing then resumes by itself',
  'key-replaced': 'Restart this instance with the new signing key',
  behind: 'Wait until the Merkle tree has caught up. Signing then resumes by itself',
}

export interface SigningRefusal {
  readonly kind: SigningRefusalReason
  /** What is wrong. It may contain paths, host names, and room IDs. */
  readonly reason: string
  /** How to fix the problem, as a sentence without the final period. It contains no sensitive details. */
  readonly remedy: string
  /** True if an administrator can resume signing by acknowledging the loss of events. */
  readonly canAcknowledge: boolean
  /** The events that were deleted from the store and whose loss has not been acknowledged yet. */
  readonly missingEvents: readonly MissingEventRange[]
}

export const toSigningRefusal = (error: CheckpointRefusedError): SigningRefusal => {
  const { kind, message: reason } = error
  return error instanceof UnacknowledgedLossError
    ? { kind, reason, remedy: acknowledgeRestoreHint, canAcknowledge: true, missingEvents: error.missingEvents }
    : { kind, reason, remedy: otherRemedies[kind], canAcknowledge: false, missingEvents: [] }
}

export type TreeHead = Pick<Checkpoint, 'size' | 'root'>
export type SignedTreeHead = TreeHead & { readonly note: string }

/** Earlier states of the log, keyed by a description of their location, such as "the sink". The keys appear in error messages. */
export type TreeHeadsBySource = Readonly<Record<string, TreeHead | SignedTreeHead>>

/** Returns true if the restore record lists this checkpoint as lost. The log is not expected to match a lost checkpoint. */
export const wasCheckpointLostInRestore = ({ root }: TreeHead, restore: RestoreRecord | undefined): boolean =>
  restore?.lostRoots.includes(root.toString('hex')) ?? false

/**
 * Returns the earlier tree heads (sizes and root hashes) that the log must be consistent with. These are the checkpoints that were not
 * lost in a restore, plus the head saved in the latest restore record.
 */
export const selectTreeHeadsToVerify = (
  checkpoints: Readonly<Record<string, SignedTreeHead | undefined>>,
  restore: RestoreRecord | undefined,
): TreeHeadsBySource => {
  const heads: Record<string, TreeHead> = {}
  for (const [source, checkpoint] of Object.entries(checkpoints)) {
    if (checkpoint && !wasCheckpointLostInRestore(checkpoint, restore)) {
      heads[source] = checkpoint
    }
  }
  if (restore) {
    heads[`the record of restore ${restore.number}`] = { size: restore.logSize, root: Buffer.from(restore.logRoot, 'hex') }
  }
  return heads
}

export interface TreeHeadMismatch {
  readonly description: string
  /** The signed checkpoint that conflicts with the log. Undefined if the conflict is with a restore record instead. */
  readonly checkpoint: SignedTreeHead | undefined
}

/**
 * Compares the Merkle tree with earlier tree heads (sizes and root hashes), and returns a mismatch for each head that conflicts with the
 * tree.
 */
export const findMismatches = (
  heads: TreeHeadsBySource,
  treeSize: number,
  getRoot: (size: number) => Buffer,
): readonly TreeHeadMismatch[] =>
  Object.entries(heads).flatMap(([source, head]) => {
    const { size, root } = head
    const checkpoint = 'note' in head ? head : undefined
    if (treeSize < size) {
      return { checkpoint, description: `${source} has a checkpoint of ${size} events, but the log has only ${treeSize}` }
    }
    const actualRoot = getRoot(size)
    if (actualRoot.equals(root)) {
      return []
    }
    const roots = `with the root ${root.toString('base64')}, but the log's root is ${actualRoot.toString('base64')}`
    return { checkpoint, description: `${source} has a checkpoint of ${size} events ${roots}` }
  })

/** Explains why the log cannot be signed, and names the missing events if they are known. */
export const describeInconsistency = (mismatch: string | undefined, missingRanges: readonly MissingEventRange[]): string => {
  if (mismatch !== undefined && missingRanges.length === 0) {
    return `${mismatch}; the store is either a restored backup or has been altered`
  }
  const names = missingRanges.length === 0 ? '' : ` (${describeMissingRanges(missingRanges)})`
  const loss = `events are missing from the store${names}, which happens when a stream is deleted or truncated and then scavenged`
  return mismatch === undefined ? loss : `${mismatch}; ${loss}`
}

const catchUpTimeoutMs = 10_000

/** @throws CheckpointRefusedError if the Merkle tree does not reach the end of the log in time. */
export const waitForMerkleTreeOrThrow = async (auditLog: AuditLog): Promise<void> => {
  if (!(await auditLog.catchUp(catchUpTimeoutMs))) {
    throw new CheckpointRefusedError(
      'behind',
      `the Merkle tree has not caught up with the log yet (it has ${auditLog.status().size} events)`,
    )
  }
}
