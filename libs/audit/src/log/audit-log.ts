import { openProjector, openReadModelReader, type Projector, type ProjectorOptions } from '#index/projectors'
import { buildConsistencyProof, buildInclusionProof } from '../merkle/proofs.js'
import { computeRoot, getStoredNodeIndex } from '../merkle/tree.js'
import { auditTables, createStoredTreeWriter, createStoredTreeReader } from './stored-tree.js'
import type { EventQuery } from '../event-index/event-query.js'
import { createEventIndexReader } from '../event-index/event-tables.js'
import { readMatchingEvents, type ReadEventsOptions } from '../event-index/read-events.js'
import { reindexEvents } from '../event-index/reindex-events.js'

export interface AuditLogOptions extends ProjectorOptions {
  /** The streams whose events are added to the Merkle tree. A name that ends in `-` is treated as a prefix. */
  readonly streams: readonly string[]
}

/**
 * A Merkle tree (RFC 6962) over the events of the audited streams, in recording order. The tree is stored in a file, but the event log is
 * the source of truth, and the tree can be rebuilt from it.
 */
export type AuditLog = ReturnType<typeof openAuditLogReader>

/**
 * Opens the projector that adds new events to the tree. It may run in a worker thread, and `start` resumes from its saved position.
 * If the file is missing, is corrupt, has another format version, or was built from another log, the projector logs why and rebuilds it.
 *
 * @throws StoreUnavailableError
 * @throws Error if another process has the file open, or the file cannot be written.
 */
export const openAuditLogWriter = (options: AuditLogOptions): Promise<Projector> =>
  openProjector(options, auditTables, options.streams, (db) => {
    const tree = createStoredTreeWriter(db, options.streams)
    return {
      writeBatch: tree.writeBatch,
      rewrite: (change) => {
        tree.rewrite(change)
        return reindexEvents(db, options.store, options.streams, change)
      },
    }
  })

/**
 * Opens the query side of the audit log.
 * @param writer The projector from `openAuditLogWriter`. Closing the reader also closes it.
 */
export const openAuditLogReader = (writer: Projector, { streams, ...options }: AuditLogOptions) => {
  const { read, status, ...controls } = openReadModelReader(writer, options, (db) => ({
    ...createStoredTreeReader(db),
    ...createEventIndexReader(db),
  }))
  return {
    ...controls,
    streams,
    /** `size` is the number of events in the tree, and `position` is how far the log has been read. */
    status: () => ({ ...status(), size: read((tree) => tree.size()) }),
    /**
     * Returns the root hash of the first `size` leaves.
     * @throws RangeError if the tree has fewer leaves.
     */
    root: (size: number) => read((tree) => computeRoot(tree.within(size), tree.readNode)),
    /** Returns an event's zero-based leaf index, or undefined if the event is not in the tree yet. */
    indexOf: (eventId: string) => read((tree) => tree.indexOf(eventId)),
    /** Like `indexOf`, but by log position, which is unique even if the log has an event ID twice. */
    indexAt: (position: bigint) => read((tree) => tree.indexAt(position)),
    /**
     * Yields the events that match a query, or any of several queries, in log order. Includes events that are not in the tree yet.
     * @throws StoreUnavailableError
     */
    readEvents: (query: EventQuery | readonly EventQuery[], readOptions?: ReadEventsOptions) =>
      readMatchingEvents({ store: options.store, streams, read }, [query].flat(), readOptions),
    /** @throws RangeError if there is no such leaf. */
    leafHash: (index: number) => read((tree) => tree.readNode(getStoredNodeIndex(0, tree.within(index + 1) - 1))),
    /**
     * Returns the inclusion proof for a leaf in the tree of the first `size` leaves (RFC 6962 §2.1.1).
     * @throws RangeError unless `index < size` and the tree has at least `size` leaves.
     */
    inclusion: (index: number, size: number) => read((tree) => buildInclusionProof(index, tree.within(size), tree.readNode)),
    /**
     * Returns the proof that the tree of `from` leaves is a prefix of the tree of `to` leaves (RFC 6962 §2.1.2).
     * @throws RangeError unless `from <= to` and the tree has at least `to` leaves.
     */
    consistency: (from: number, to: number) => read((tree) => buildConsistencyProof(from, tree.within(to), tree.readNode)),
  }
}
