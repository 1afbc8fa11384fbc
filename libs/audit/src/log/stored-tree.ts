import type { DatabaseSync } from 'node:sqlite'
import type { RecordedEvent, RewriteSummary } from '#store'
import { createLogCheckpointWriter, type DerivedFileSchema } from '#index/derived'
import { inTransaction } from '#store/sqlite-file'
import { isStreamCovered, toMerkleLeaf } from '../leaf.js'
import { createIncrementalTree, hashLeaf, hashSize, isNonNegativeInteger, countStoredNodes } from '../merkle/tree.js'

export const auditTables: DerivedFileSchema = {
  formatVersion: 1,
  tables: `
  CREATE TABLE tree (size INTEGER NOT NULL) STRICT;
  INSERT INTO tree VALUES (0);
  CREATE TABLE nodes (chunk INTEGER PRIMARY KEY, hashes BLOB NOT NULL) STRICT;
  CREATE TABLE places (event_id ANY PRIMARY KEY, place INTEGER NOT NULL) STRICT, WITHOUT ROWID;
`,
}

/** Hashes in one row, a chunk: 4 KiB, so that a proof reads few rows and an append writes little. */
const nodesPerRow = 128

/** Reads the tree as the file holds it. Nodes never change, so a size that was read once stays true while the tree grows. */
export const createStoredTreeReader = (db: DatabaseSync) => {
  const findSize = db.prepare('SELECT size FROM tree')
  const findRow = db.prepare('SELECT hashes FROM nodes WHERE chunk = ?')
  const findPlace = db.prepare('SELECT place FROM places WHERE event_id = ?')
  let lastSize = 0
  const size = (): number => (lastSize = Number(findSize.get()?.['size']))
  /** The last full row that was read: an export reads the leaves in their order. */
  let held: { readonly row: number; readonly hashes: Buffer } | undefined
  const readRow = (row: number): Buffer => {
    if (held?.row === row) {
      return held.hashes
    }
    const hashes = Buffer.from((findRow.get(row)?.['hashes'] ?? []) as Uint8Array)
    if (hashes.length === nodesPerRow * hashSize) {
      held = { row, hashes }
    }
    return hashes
  }
  return {
    size,
    readRow,
    /**
     * @returns the size, when the tree has so many leaves
     * @throws RangeError
     */
    within: (wanted: number): number => {
      if (!isNonNegativeInteger(wanted) || (wanted > lastSize && wanted > size())) {
        throw new RangeError(`the tree has ${size()} leaves, not ${wanted}`)
      }
      return wanted
    },
    /** @throws RangeError when there is no such node */
    readNode: (place: number): Buffer => {
      const start = (place % nodesPerRow) * hashSize
      const node = readRow(Math.floor(place / nodesPerRow)).subarray(start, start + hashSize)
      if (node.length !== hashSize) {
        throw new RangeError(`the tree has no node ${place}`)
      }
      return node
    },
    indexOf: (eventId: string): number | undefined => findPlace.get(keyOf(eventId))?.['place'] as number | undefined,
  }
}

/**
 * Lets the tree in the file grow.
 * @param streams whose events are leaves, as in `AuditLogOptions`
 */
export const createStoredTreeWriter = (db: DatabaseSync, streams: readonly string[]) => {
  const writeSize = db.prepare('UPDATE tree SET size = ?')
  // An id that stands twice in a log is found where it stood first.
  const addPlace = db.prepare('INSERT OR IGNORE INTO places VALUES (?, ?)')
  const renamePlace = db.prepare('UPDATE OR REPLACE places SET event_id = ? WHERE event_id = ?')
  const putRow = db.prepare('INSERT OR REPLACE INTO nodes VALUES (?, ?)')
  const writeCheckpoint = createLogCheckpointWriter(db)
  const { size, readNode, readRow } = createStoredTreeReader(db)
  let tree = createIncrementalTree(size(), readNode)

  const addNodes = (stored: number, nodes: readonly Buffer[]): void => {
    let [row, before] = [Math.floor(stored / nodesPerRow), stored % nodesPerRow]
    for (let next = 0; next < nodes.length; row += 1) {
      const added = nodes.slice(next, next + nodesPerRow - before)
      putRow.run(row, Buffer.concat([before === 0 ? Buffer.alloc(0) : readRow(row).subarray(0, before * hashSize), ...added]))
      next += added.length
      before = 0
    }
  }
  /** Adds the events of covered streams, and remembers how far the log has been read; all or nothing. */
  const grow = (events: readonly RecordedEvent[]): void => {
    try {
      inTransaction(db, () => {
        const stored = countStoredNodes(tree.size())
        const nodes: Buffer[] = []
        for (const event of events) {
          if (!isStreamCovered(streams, event.stream)) {
            continue
          }
          addPlace.run(keyOf(event.id), tree.size())
          for (const node of tree.append(hashLeaf(toMerkleLeaf(event).leaf))) {
            nodes.push(node)
          }
        }
        addNodes(stored, nodes)
        writeSize.run(tree.size())
        writeCheckpoint(events.at(-1)!)
      })
    } catch (error) {
      // The tree in memory has grown already, the stored one has not.
      if (db.isOpen) {
        tree = createIncrementalTree(size(), readNode)
      }
      throw error
    }
  }
  return {
    writeBatch: grow,
    /** Events have other ids now; their leaves are the same. */
    rewrite: ({ ids }: RewriteSummary): void =>
      inTransaction(db, () => {
        for (const [before, now] of ids) {
          renamePlace.run(keyOf(now), keyOf(before))
        }
      }),
  }
}

/** Ids are UUIDs as a rule: as bytes they take half the space. */
const keyOf = (eventId: string): string | Buffer =>
  /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(eventId) ? Buffer.from(eventId.replaceAll('-', ''), 'hex') : eventId
