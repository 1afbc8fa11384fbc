import type { DatabaseSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import type { RecordedEvent } from '#store'
import { getOccurredAt, listEventKeys, listQueryKeys, type EventQuery } from './event-query.js'

/**
 * The event index. `leaves` has one row per leaf of the Merkle tree, and `place` is the leaf's index. A checksum of the stream's name
 * keeps the rows short. A collision only causes an unneeded read.
 *
 * `blocks` is a block range index: it has the time range of each event type within each block of consecutive leaves. A search skips the
 * blocks that cannot match and gets its results in log order, which an ordinary index on time would have to sort for every page.
 */
export const eventIndexTables = `
  CREATE TABLE leaves (position INTEGER PRIMARY KEY, place INTEGER, stream_crc INTEGER, type TEXT, occurred_at TEXT) STRICT;
  CREATE TABLE keys (key TEXT, position INTEGER, PRIMARY KEY (key, position)) STRICT, WITHOUT ROWID;
  CREATE INDEX keys_of_leaf ON keys (position);
  CREATE TABLE blocks (
    block INTEGER, type TEXT, first_position INTEGER, last_position INTEGER, earliest TEXT, latest TEXT, PRIMARY KEY (block, type)
  ) STRICT, WITHOUT ROWID;
`

const leavesPerBlock = 2_048

/** Where to find a leaf's event in the log. */
export interface LeafLocation {
  readonly index: number
  readonly position: number
  /** The position of the previous leaf, or -1. EventStoreDB can start a read only at the position of an event. */
  readonly previousPosition: number
}

/** Call the methods inside a transaction. */
export const createEventIndexWriter = (db: DatabaseSync) => {
  const insertLeaf = db.prepare('INSERT OR REPLACE INTO leaves VALUES (?, ?, ?, ?, ?)')
  const updateLeaf = db.prepare('UPDATE leaves SET stream_crc = ?, type = ?, occurred_at = ? WHERE position = ? RETURNING place')
  const insertKey = db.prepare('INSERT OR IGNORE INTO keys VALUES (?, ?)')
  const deleteKeys = db.prepare('DELETE FROM keys WHERE position = ?')
  const selectBlockRange = db.prepare('SELECT min(first_position) AS first, max(last_position) AS last FROM blocks WHERE block = ?')
  const deleteBlock = db.prepare('DELETE FROM blocks WHERE block = ?')
  const addToBlocks = db.prepare(`
    INSERT INTO blocks
    SELECT place / ${leavesPerBlock}, type, min(position), max(position), coalesce(min(occurred_at), '~'), coalesce(max(occurred_at), '')
    FROM leaves WHERE position BETWEEN ? AND ? GROUP BY 1, 2
    ON CONFLICT DO UPDATE SET
      last_position = excluded.last_position, earliest = min(earliest, excluded.earliest), latest = max(latest, excluded.latest)`)

  const insertKeys = (event: RecordedEvent): void => {
    for (const key of listEventKeys(event)) {
      insertKey.run(key, event.position)
    }
  }
  return {
    /** Adds the events of consecutive leaves. */
    add: (events: readonly RecordedEvent[], firstIndex: number): void => {
      for (const [offset, event] of events.entries()) {
        insertLeaf.run(event.position, firstIndex + offset, crc32(event.stream), event.type, getOccurredAt(event))
        insertKeys(event)
      }
      if (events.length > 0) {
        addToBlocks.run(events[0]!.position, events.at(-1)!.position)
      }
    },
    /** Replaces the entries of rewritten events, which must already be in the index. */
    replace: (events: readonly RecordedEvent[]): void => {
      const blocks = new Set<number>()
      for (const event of events) {
        const { place } = updateLeaf.get(crc32(event.stream), event.type, getOccurredAt(event), event.position)!
        blocks.add(Math.floor(Number(place) / leavesPerBlock))
        deleteKeys.run(event.position)
        insertKeys(event)
      }
      for (const block of blocks) {
        const { first, last } = selectBlockRange.get(block)!
        deleteBlock.run(block)
        addToBlocks.run(first!, last!)
      }
    },
  }
}

const typeCondition = '(:types IS NULL OR type IN (SELECT value FROM json_each(:types)))'
const leafCondition = `
  position > :after AND position <= :end AND (:streams IS NULL OR stream_crc IN (SELECT value FROM json_each(:streams)))
  AND ${typeCondition} AND (:from IS NULL OR occurred_at >= :from) AND (:to IS NULL OR occurred_at < :to)`

export const createEventIndexReader = (db: DatabaseSync) => {
  const selectLastPosition = db.prepare('SELECT max(position) AS position FROM leaves')
  const selectIndex = db.prepare('SELECT place FROM leaves WHERE position = ?')
  const selectLocations = db.prepare(`
    SELECT place AS "index", position, coalesce((SELECT max(position) FROM leaves WHERE position < leaf.position), -1) AS previousPosition
    FROM leaves AS leaf WHERE position IN (SELECT value FROM json_each(?)) ORDER BY position`)
  const selectByKey = db.prepare(
    `SELECT position FROM keys CROSS JOIN leaves USING (position) WHERE key = :key AND ${leafCondition} ORDER BY position LIMIT +:limit`,
  )
  const selectInRange = db.prepare(`SELECT position FROM leaves WHERE ${leafCondition} ORDER BY position LIMIT +:limit`)
  const selectBlocks = db.prepare(`
    SELECT min(first_position) AS first, max(last_position) AS last FROM blocks
    WHERE block >= (SELECT place / ${leavesPerBlock} FROM leaves WHERE position > :after ORDER BY position LIMIT 1)
      AND (:from IS NULL OR latest >= :from) AND (:to IS NULL OR earliest < :to) AND ${typeCondition}
    GROUP BY block ORDER BY block`)

  return {
    /** Returns the position of the last indexed event, or -1 if there is none. */
    lastPosition: (): number => Number(selectLastPosition.get()?.['position'] ?? -1),
    indexAt: (position: bigint): number | undefined => selectIndex.get(position)?.['place'] as number | undefined,
    /** Returns the leaves at these positions, in log order. A position without a leaf is omitted. */
    locate: (positions: readonly number[]): readonly LeafLocation[] =>
      selectLocations.all(JSON.stringify(positions)) as unknown as readonly LeafLocation[],
    /**
     * Finds matching events in the position range `(after, end]`, without regard to `eventIds`. The result is unordered. It includes the
     * first `limit` matches, and may include later ones.
     */
    findPositions: (query: EventQuery, after: number, end: number, limit: number): readonly number[] => {
      const { types, from = null, to = null } = query
      const filter = { types: types ? JSON.stringify(types) : null, from, to, after }
      const streams = query.streams ? JSON.stringify(query.streams.map((stream) => crc32(stream))) : null
      const keys = listQueryKeys(query)
      if (keys) {
        return keys.flatMap((key) => selectByKey.all({ ...filter, streams, end, limit, key }).map(({ position }) => Number(position)))
      }
      const positions: number[] = []
      for (const { first, last } of selectBlocks.iterate(filter)) {
        const range = { after: Math.max(after, Number(first) - 1), end: Math.min(end, Number(last)) }
        positions.push(...selectInRange.all({ ...filter, streams, ...range, limit }).map(({ position }) => Number(position)))
        if (positions.length >= limit) {
          break
        }
      }
      return positions
    },
  }
}
export type EventIndexReader = ReturnType<typeof createEventIndexReader>
