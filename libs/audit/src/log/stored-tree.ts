import type { DatabaseSync } from 'node:sqlite'
import type { RecordedEvent, RewriteSummary } from '#store'
import { createLogCheckpointWriter, packId, type ReadModelSchema } from '#index/projectors'
import { inTransaction } from '#store/sqlite-file'
import { isAuditedStream, toMerkleLeaf } from '../leaf.js'
import { createIncrementalTree, hashLeaf, hashSize, isNonNegativeInteger, countStoredNodes, getStoredNodeIndex } from '../merkle/tree.js'
import { createEventIndexWriter, eventIndexTables } from '../event-index/event-tables.js'

export const auditTables: ReadModelSchema = {
  formatVersion: 3,
  tables: `
  CREATE TABLE tree (size INTEGER NOT NULL) STRICT;
  INSERT INTO tree VALUES (0);
  CREATE TABLE nodes (chunk INTEGER PRIMARY KEY, hashes BLOB NOT NULL) STRICT;
  CREATE TABLE event_ids (event_id ANY PRIMARY KEY, position INTEGER NOT NULL) STRICT, WITHOUT ROWID;
  ${eventIndexTables}`,
}

/** Each row stores a 4 KiB chunk of hashes, so that a proof reads few rows and an append writes little data. */
const nodesPerRow = 128

/**
 * Reads the Merkle tree from its SQLite file. Stored nodes never change, so the tree can still be read at an earlier size after it grows.
 */
export const createStoredTreeReader = (db: DatabaseSync) => {
  const findSize = db.prepare('SELECT size FROM tree')
  const findRow = db.prepare('SELECT hashes FROM nodes WHERE chunk = ?')
  const findLeaf = db.prepare('SELECT place, position FROM event_ids JOIN leaves USING (position) WHERE event_id = ?')
  let lastSize = 0
  const size = (): number => (lastSize = Number(findSize.get()?.['size']))
  /** Caches the last full row that was read, because exports read the leaves sequentially. */
  let cachedRow: { readonly row: number; readonly hashes: Buffer } | undefined
  const readRow = (row: number): Buffer => {
    if (cachedRow?.row === row) {
      return cachedRow.hashes
    }
    const hashes = Buffer.from((findRow.get(row)?.['hashes'] ?? []) as Uint8Array)
    if (hashes.length === nodesPerRow * hashSize) {
      cachedRow = { row, hashes }
    }
    return hashes
  }
  return {
    size,
    readRow,
    /**
     * Checks that the tree has at least the requested number of leaves, and returns that number.
     * @throws RangeError if the tree is smaller.
     */
    within: (requested: number): number => {
      if (!isNonNegativeInteger(requested) || (requested > lastSize && requested > size())) {
        throw new RangeError(`the tree has ${size()} leaves, but ${requested} were requested`)
      }
      return requested
    },
    /** @throws RangeError if there is no such node. */
    readNode: (nodeIndex: number): Buffer => {
      const start = (nodeIndex % nodesPerRow) * hashSize
      const node = readRow(Math.floor(nodeIndex / nodesPerRow)).subarray(start, start + hashSize)
      if (node.length !== hashSize) {
        throw new RangeError(`the tree has no node ${nodeIndex}`)
      }
      return node
    },
    indexOf: (eventId: string): number | undefined => findLeaf.get(packId(eventId))?.['place'] as number | undefined,
    positionOf: (eventId: string): number | undefined => findLeaf.get(packId(eventId))?.['position'] as number | undefined,
  }
}

/** Returns true if the tree's leaf for the event's ID has this event's content. An event that was recorded anew has another salt and time. */
export const isStoredLeaf = (db: DatabaseSync, event: RecordedEvent): boolean => {
  const tree = createStoredTreeReader(db)
  const index = tree.indexOf(event.id)
  return index !== undefined && tree.readNode(getStoredNodeIndex(0, index)).equals(hashLeaf(toMerkleLeaf(event).leaf))
}

/**
 * Appends events to the tree and the event index in the SQLite file.
 * @param streams The streams whose events become leaves, as in `AuditLogOptions`.
 */
export const createStoredTreeWriter = (db: DatabaseSync, streams: readonly string[]) => {
  const writeSize = db.prepare('UPDATE tree SET size = ?')
  // If an event ID appears twice in the log, lookups return its first occurrence.
  const addEventId = db.prepare('INSERT OR IGNORE INTO event_ids VALUES (?, ?)')
  const updateEventId = db.prepare('UPDATE OR REPLACE event_ids SET event_id = ? WHERE event_id = ?')
  const putRow = db.prepare('INSERT OR REPLACE INTO nodes VALUES (?, ?)')
  const eventIndex = createEventIndexWriter(db)
  const writeCheckpoint = createLogCheckpointWriter(db)
  const { size, readNode, readRow } = createStoredTreeReader(db)
  let tree = createIncrementalTree(size(), readNode)

  const addNodes = (storedCount: number, nodes: readonly Buffer[]): void => {
    let [row, offset] = [Math.floor(storedCount / nodesPerRow), storedCount % nodesPerRow]
    for (let next = 0; next < nodes.length; row += 1) {
      const added = nodes.slice(next, next + nodesPerRow - offset)
      putRow.run(row, Buffer.concat([offset === 0 ? Buffer.alloc(0) : readRow(row).subarray(0, offset * hashSize), ...added]))
      next += added.length
      offset = 0
    }
  }
  /** Adds the events of audited streams to the tree and saves the log position, in one transaction. */
  const appendEvents = (events: readonly RecordedEvent[]): void => {
    try {
      inTransaction(db, () => {
        const storedCount = countStoredNodes(tree.size())
        const nodes: Buffer[] = []
        const auditedEvents = events.filter(({ stream }) => isAuditedStream(streams, stream))
        eventIndex.add(auditedEvents, tree.size())
        for (const event of auditedEvents) {
          addEventId.run(packId(event.id), event.position)
          for (const node of tree.append(hashLeaf(toMerkleLeaf(event).leaf))) {
            nodes.push(node)
          }
        }
        addNodes(storedCount, nodes)
        writeSize.run(tree.size())
        writeCheckpoint(events.at(-1)!)
      })
    } catch (error) {
      // The transaction was rolled back, but the in-memory tree has already grown, so reload it.
      if (db.isOpen) {
        tree = createIncrementalTree(size(), readNode)
      }
      throw error
    }
  }
  return {
    writeBatch: appendEvents,
    /** Updates the IDs of events that an erasure has rewritten. Their leaf hashes do not change. */
    rewrite: ({ ids }: RewriteSummary): void =>
      inTransaction(db, () => {
        for (const [oldId, newId] of ids) {
          updateEventId.run(packId(newId), packId(oldId))
        }
      }),
  }
}
