import type { EventLog } from '#store'
import { readLastCheckpoint } from '../checkpoints/checkpoint-stream.js'
import { describeInconsistency, findMismatches, selectTreeHeadsToVerify, type SignedTreeHead } from '../checkpoints/continuity.js'
import { toMerkleLeaf } from '../leaf.js'
import { createIncrementalTree, hashLeaf } from '../merkle/tree.js'
import { readRestores, type RestoredLogState } from './restore-stream.js'
import { hasUnacknowledgedGaps, listUnacknowledgedRanges, scanAuditedStreams } from './scan-log.js'

export interface LogInspection extends Omit<RestoredLogState, 'lastNumberElsewhere'> {
  /** The reason why checkpoint signing is blocked until a restore is acknowledged. Undefined if the log has no such problem. */
  readonly problem: string | undefined
  /** True if the log conflicts with a checkpoint or a restore record. Missing revisions alone do not count. */
  readonly hasMismatch: boolean
}

/**
 * Checks the log against its signed checkpoints by reading every event. This does not require a running service or the stored Merkle tree.
 * @param otherCheckpoints Checkpoints from outside the store, keyed by a description of their location, such as "the sink".
 * @throws StoreUnavailableError
 */
export const inspectAuditLog = async (
  store: EventLog,
  streams: readonly string[],
  otherCheckpoints: Readonly<Record<string, SignedTreeHead | undefined>> = {},
  onEvent?: () => void,
): Promise<LogInspection> => {
  const lastCheckpoint = await readLastCheckpoint(store)
  const previous = (await readRestores(store)).at(-1)
  const heads = selectTreeHeadsToVerify({ 'the store': lastCheckpoint, ...otherCheckpoints }, previous)

  const sizes = new Set(Object.values(heads).map(({ size }) => size))
  const tree = createIncrementalTree()
  const roots = new Map([[0, tree.root()]])
  const missing = await scanAuditedStreams(store, streams, (event) => {
    tree.append(hashLeaf(toMerkleLeaf(event).leaf))
    onEvent?.()
    if (sizes.has(tree.size())) {
      roots.set(tree.size(), tree.root())
    }
  })

  const mismatches = findMismatches(heads, tree.size(), (size) => roots.get(size)!)
  const isLastCheckpointIntact = lastCheckpoint && roots.get(lastCheckpoint.size)?.equals(lastCheckpoint.root)
  const hasProblem = mismatches.length > 0 || hasUnacknowledgedGaps(missing, previous)
  const missingRanges = listUnacknowledgedRanges(missing, previous)
  return {
    head: { size: tree.size(), root: tree.root() },
    intactSize: isLastCheckpointIntact ? lastCheckpoint.size : 0,
    lostCheckpoints: mismatches.flatMap(({ checkpoint }) => checkpoint ?? []),
    missing,
    previous,
    hasMismatch: mismatches.length > 0,
    problem: hasProblem ? describeInconsistency(mismatches[0]?.description, missingRanges) : undefined,
  }
}
