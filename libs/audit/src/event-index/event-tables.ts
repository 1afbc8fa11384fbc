import type { DatabaseSync } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import { packJson, packTime, unknownTime, unpackJson } from '#index/projectors'
import type { RecordedEvent } from '#store'
import { getOccurredAt, listEventKeys, listQueryKeys, type EventQuery } from './event-query.js'

/**
 * The event index. `leaves` has one row per leaf of the Merkle tree, and `place` is the leaf's index. Streams, types, and keys are stored
 * as checksums, which keeps the rows short. A collision only causes an unneeded read. `leaves.keys` lists the leaf's rows in `keys`.
 *
 * `blocks` is a block range index: it has the time range of each event type within each block of consecutive leaves. A search skips the
 * blocks that cannot match and gets its results in log order, which an ordinary index on time would have to sort for every page.
 */
export const eventIndexTables = `
  CREATE TABLE leaves (position INTEGER PRIMARY KEY, place INTEGER, stream_crc INTEGER, type INTEGER, occurred_at ANY, keys BLOB) STRICT;
  CREATE TABLE keys (key INTEGER, position INTEGER, PRIMARY KEY (key, position)) STRICT, WITHOUT ROWID;
  CREATE TABLE blocks (
    block INTEGER, type INTEGER, first_position INTEGER, last_position INTEGER, earliest ANY, latest ANY, PRIMARY KEY (block, type)
  ) STRICT, WITHOUT ROWID;
`

const leavesPerBlock = 2_048

/** The checksum is signed, so that SQLite stores it in four bytes. */
const toChecksum = (text: string): number => crc32(text) | 0

/** Where to find a leaf's event in the log. */
export interface LeafLocation {
  readonly index: number
  readonly position: number
  /** The position of the previous leaf, or -1. EventStoreDB can start a read only at the position of an event. */
  readonly previousPosition: number
}

/** Call the methods inside a transaction. */
export const createEventIndexWriter = (db: DatabaseSync) => {
  const insertLeaf = db.prepare('INSERT OR REPLACE INTO leaves VALUES (?, ?, ?, ?, ?, ?)')
  const selectLeaf = db.prepare('SELECT place, keys FROM leaves WHERE position = ?')
  const insertKey = db.prepare('INSERT OR IGNORE INTO keys VALUES (?, ?)')
  const deleteKey = db.prepare('DELETE FROM keys WHERE key = ? AND position = ?')
  const selectBlockRange = db.prepare('SELECT min(first_position) AS first, max(last_position) AS last FROM blocks WHERE block = ?')
  const deleteBlock = db.prepare('DELETE FROM blocks WHERE block = ?')
  const addToBlocks = db.prepare(`
    INSERT INTO blocks
    SELECT place / ${leavesPerBlock}, type, min(position), max(position),
      coalesce(min(occurred_at), '~'), coalesce(max(occurred_at), ${unknownTime})
    FROM leaves WHERE position BETWEEN ? AND ? GROUP BY 1, 2
    ON CONFLICT DO UPDATE SET
      last_position = excluded.last_position, earliest = min(earliest, excluded.earliest), latest = max(latest, excluded.latest)`)

  const writeLeaf = (event: RecordedEvent, index: number): void => {
    const keys = [...new Set(listEventKeys(event))].map(toChecksum)
    insertLeaf.run(event.position, index, toChecksum(event.stream), toChecksum(event.type), packTime(getOccurredAt(event)), packJson(keys))
    for (const key of keys) {
      insertKey.run(key, event.position)
    }
  }
  return {
    /** Adds the events of consecutive leaves. */
    add: (events: readonly RecordedEvent[], firstIndex: number): void => {
      for (const [offset, event] of events.entries()) {
        writeLeaf(event, firstIndex + offset)
      }
      if (events.length > 0) {
        addToBlocks.run(events[0]!.position, events.at(-1)!.position)
      }
    },
    /** Replaces the entries of rewritten events, which must already be in the index. */
    replace: (events: readonly RecordedEvent[]): void => {
      const blocks = new Set<number>()
      for (const event of events) {
        const { place, keys } = selectLeaf.get(event.position)!
        blocks.add(Math.floor(Number(place) / leavesPerBlock))
        for (const key of unpackJson<number[]>(keys as Uint8Array)) {
          deleteKey.run(key, event.position)
        }
        writeLeaf(event, Number(place))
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
/** Another program's time may have a format that cannot be packed. It sorts after all packed times, so `to` must not exclude it. */
const leafCondition = `
  position > :after AND position <= :end AND (:streams IS NULL OR stream_crc IN (SELECT value FROM json_each(:streams)))
  AND ${typeCondition} AND (:from IS NULL OR occurred_at >= :from) AND (:to IS NULL OR occurred_at < :to OR typeof(occurred_at) = 'text')`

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
      AND (:from IS NULL OR latest >= :from) AND (:to IS NULL OR earliest < :to OR typeof(latest) = 'text') AND ${typeCondition}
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
      const filter = { types: types ? JSON.stringify(types.map(toChecksum)) : null, from: packTime(from), to: packTime(to), after }
      const streams = query.streams ? JSON.stringify(query.streams.map(toChecksum)) : null
      const keys = listQueryKeys(query)?.map(toChecksum)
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
