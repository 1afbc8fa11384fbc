import { openProjector, openDerivedFileReader, type Projector, type ProjectorOptions } from '#index/derived'
import { buildConsistencyProof, buildInclusionProof } from '../merkle/proofs.js'
import { computeRoot, getStoredNodeIndex } from '../merkle/tree.js'
import { auditTables, createStoredTreeWriter, createStoredTreeReader } from './stored-tree.js'

export interface AuditLogOptions extends ProjectorOptions {
  /** The streams whose events are leaves; a name that ends in `-` stands for all streams that begin so. */
  readonly streams: readonly string[]
}

/**
 * The Merkle tree (RFC 6962) over the events of some streams in recorded order, kept in a file. It follows the log, can be
 * rebuilt from it, and is never the truth.
 */
export type AuditLog = ReturnType<typeof openAuditLogReader>

/**
 * Opens the half that follows the log and writes; it may run in a thread of its own. `start` makes it follow the log from where it
 * stands. A file that cannot be trusted (missing, damaged, of another version, read from another log) is rebuilt, and `log` says why.
 *
 * @throws StoreUnavailable
 * @throws Error when another process has the file open, or it cannot be written
 */
export const openAuditLogWriter = (options: AuditLogOptions): Promise<Projector> =>
  openProjector(options, auditTables, options.streams, (db) => createStoredTreeWriter(db, options.streams))

/** The half that answers. @param keeper the other half, which ends with this one */
export const openAuditLogReader = (keeper: Projector, { streams, ...options }: AuditLogOptions) => {
  const { read: ask, status, ...following } = openDerivedFileReader(keeper, options, createStoredTreeReader)
  return {
    ...following,
    streams,
    /** `size`: events in the tree. `position`: how far the log has been read. */
    status: () => ({ ...status(), size: ask((tree) => tree.size()) }),
    /**
     * The root of the first `size` leaves.
     * @throws RangeError when there are fewer
     */
    root: (size: number) => ask((tree) => computeRoot(tree.within(size), tree.readNode)),
    /** Place of an event among the leaves, from 0; undefined when it is not in the tree (yet). */
    indexOf: (eventId: string) => ask((tree) => tree.indexOf(eventId)),
    /** @throws RangeError when there is no such leaf */
    leafHash: (index: number) => ask((tree) => tree.readNode(getStoredNodeIndex(0, tree.within(index + 1) - 1))),
    /**
     * Inclusion proof of a leaf in the tree of the first `size` leaves, RFC 6962 §2.1.1.
     * @throws RangeError unless `index < size` and there are so many
     */
    inclusion: (index: number, size: number) => ask((tree) => buildInclusionProof(index, tree.within(size), tree.readNode)),
    /**
     * Proof that the tree of `from` leaves is the beginning of the tree of `to` leaves, RFC 6962 §2.1.2.
     * @throws RangeError unless `from <= to` and there are so many
     */
    consistency: (from: number, to: number) => ask((tree) => buildConsistencyProof(from, tree.within(to), tree.readNode)),
  }
}
