import type { Logger } from 'pino'
import type { AuditLog } from '../log/audit-log.js'
import type { Checkpoint } from '../notes/checkpoint.js'

/**
 * The reasons for refusing to sign a checkpoint:
 * - `inconsistent`: the log conflicts with an earlier checkpoint, because the store was restored from a backup or altered.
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

export type TreeHead = Pick<Checkpoint, 'size' | 'root'>

/** Earlier checkpoints, keyed by a description of their location, such as "the sink". The keys appear in error messages. */
type TreeHeadsBySource = Readonly<Record<string, TreeHead | undefined>>

const catchUpTimeoutMs = 10_000

/**
 * Creates a function that checks the log against earlier checkpoints. Every signed event must still be present and in its original
 * position. On a mismatch, the function rebuilds the Merkle tree once, in case only the tree's file is corrupt. It throws
 * `CheckpointRefusedError` if the mismatch remains, and can also throw `StoreUnavailableError`.
 */
export const createLogConsistencyCheck = (auditLog: AuditLog, logger: Logger) => {
  let hasRebuilt = false

  const findMismatch = async (heads: TreeHeadsBySource): Promise<string | undefined> => {
    const isCaughtUp = await auditLog.catchUp(catchUpTimeoutMs)
    const { size: treeSize } = auditLog.status()
    if (!isCaughtUp) {
      throw new CheckpointRefusedError('behind', `the Merkle tree has not caught up with the log yet (it has ${treeSize} events)`)
    }
    for (const [source, head] of Object.entries(heads)) {
      if (!head) {
        continue
      }
      const { size, root } = head
      if (treeSize < size) {
        return `${source} has a checkpoint of ${size} events, but the log has only ${treeSize}`
      }
      const actualRoot = auditLog.root(size)
      if (!actualRoot.equals(root)) {
        return `${source} has a checkpoint of ${size} events with the root ${root.toString('base64')}, but the log's root is ${actualRoot.toString('base64')}`
      }
    }
    return undefined
  }
  return async (heads: TreeHeadsBySource): Promise<void> => {
    let mismatch = await findMismatch(heads)
    if (mismatch !== undefined && !hasRebuilt) {
      logger.warn(`The Merkle tree does not match a checkpoint and will be rebuilt from the event log: ${mismatch}`)
      hasRebuilt = true
      await auditLog.rebuild()
      mismatch = await findMismatch(heads)
    }
    if (mismatch !== undefined) {
      throw new CheckpointRefusedError('inconsistent', `${mismatch}; the store is either a restored backup or has been altered`)
    }
    hasRebuilt = false
  }
}
