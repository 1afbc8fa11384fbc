import type { DatabaseSync } from 'node:sqlite'
import { unpackJson } from '#index/projectors'
import { getKnownOnAirInterval, type KnownOwnerPeriod } from '#room'
import { BroadcastCalendar } from './broadcast-calendar.js'
import type { AnyOf } from '../common/paging.js'
import { parseSettledPeriods, selectSettledPeriodsOf } from '../on-air/settled-periods.js'

/** A period in which an account owned a room or was on air. `account` is the ID of an interned string. `to` is NaN until the period ends. */
export interface AccountPeriod {
  readonly account: number
  readonly from: number
  readonly to: number
}

/**
 * The columns of the `broadcast_figures` table, in the same order. Each uses the smallest type that fits, because a scan is limited by
 * how fast memory can be read. Strings are interned. Times are Unix milliseconds, or NaN if they are unknown or have not occurred yet.
 */
const columnTypes = {
  room: Uint32Array,
  life: Uint32Array,
  from: Float64Array,
  to: Float64Array,
  earliest: Float64Array,
  latest: Float64Array,
  seconds: Float64Array,
  cause: Uint32Array,
  /** The account that owned the room for the longest time during the broadcast. */
  leader: Uint32Array,
  viewers: Float64Array,
  giftsSent: Float64Array,
  giftCoins: Float64Array,
  giftSenders: Float64Array,
  likes: Float64Array,
  hasTotals: Uint8Array,
  isUncertain: Uint8Array,
  recorded: Float64Array,
  hasOnAirWarnings: Uint8Array,
  /** The kind of the ending, or null while the broadcast is live. */
  ending: Uint32Array,
  /** The distinct categories, separated by commas, or null if there are none. */
  categories: Uint32Array,
  /** For a takedown, the account that ended the broadcast, or `''` if a command names nobody. Otherwise, null. */
  takenDownBy: Uint32Array,
  hasSeveralOwners: Uint8Array,
  /** 1 if the broadcast has separate ownership periods (see `ownersOf`). This column exists only in memory. */
  isShared: Uint8Array,
  /** 1 if seats were recorded for the broadcast (see `onAirOf`). This column exists only in memory. */
  hasOnAir: Uint8Array,
} as const
type ColumnName = keyof typeof columnTypes
type Columns = { [Name in ColumnName]: InstanceType<(typeof columnTypes)[Name]> }
const columnNames = Object.keys(columnTypes) as readonly ColumnName[]
const storedColumnNames = columnNames.slice(0, -2)
const isStringColumn = columnNames.map((name) => ['room', 'cause', 'leader', 'ending', 'categories', 'takenDownBy'].includes(name))
const allocateColumns = (length: number) => Object.fromEntries(columnNames.map((name) => [name, new columnTypes[name](length)])) as Columns

/** The number of changed rows to load at a time. One batch takes about a millisecond. */
const loadBatchSize = 200

/**
 * Caches the numeric data of all broadcasts in memory, in one typed array per column. Scanning a million broadcasts takes a few
 * milliseconds for any filter and sort order, so no SQL index has to be updated when a callback arrives. Each broadcast uses about 145 bytes.
 */
export const createBroadcastColumns = (db: DatabaseSync) => {
  const columns = allocateColumns(1024)
  const strings: (string | null)[] = []
  const stringIds = new Map<string | null, number>()
  const owners = new Map<number, readonly AccountPeriod[]>()
  const onAir = new Map<number, readonly AccountPeriod[]>()
  const calendar = new BroadcastCalendar()
  const selectChanges = db.prepare(`
    SELECT iif(latest_ms IS NULL AND on_air IS NOT NULL, ${selectSettledPeriodsOf('broadcast_figures')}, NULL), *
    FROM broadcast_figures WHERE change > ? ORDER BY change LIMIT ?`)
  selectChanges.setReturnArrays(true)
  let lastChange = 0
  let size = 0
  let renumberings = 0

  const intern = (text: string | null): number => {
    const existingId = stringIds.get(text)
    if (existingId !== undefined) {
      return existingId
    }
    stringIds.set(text, strings.length)
    return strings.push(text) - 1
  }
  const grow = (): void => {
    const larger = allocateColumns(2 * columns.life.length)
    for (const name of columnNames) {
      larger[name].set(columns[name])
    }
    Object.assign(columns, larger)
  }
  const storePeriods = (
    target: Map<number, readonly AccountPeriod[]>,
    broadcast: number,
    packed: unknown,
    settled: readonly KnownOwnerPeriod[] = [],
  ): void => {
    if (!(packed instanceof Uint8Array)) {
      target.delete(broadcast)
      return
    }
    const unpacked = unpackJson<readonly KnownOwnerPeriod[]>(packed)
    const periods = settled.length > 0 ? [...settled, ...unpacked].toSorted((a, b) => a.from - b.from) : unpacked
    target.set(
      broadcast,
      periods.map(({ account, from, to }) => ({ account: intern(account), from, to: to ?? NaN })),
    )
  }
  const applyRow = ([settledOnAir, change, id, packedOwners, packedOnAir, ...values]: readonly unknown[]): void => {
    const broadcast = Number(id)
    while (broadcast >= columns.life.length) {
      grow()
    }
    if (columns.life[broadcast] !== 0) {
      calendar.remove(broadcast, columns.latest[broadcast]!)
    }
    const [previousRoom, previousLife] = [columns.room[broadcast], columns.life[broadcast]]
    for (let index = 0; index < storedColumnNames.length; index += 1) {
      const name = storedColumnNames[index]!
      const value = values[index]
      columns[name][broadcast] = isStringColumn[index] ? intern(value as string | null) : ((value as number | null) ?? NaN)
    }
    if (columns.life[broadcast] !== 0) {
      calendar.add(broadcast, columns.earliest[broadcast]!, columns.latest[broadcast]!)
    }
    if (previousLife !== 0 && (columns.life[broadcast] !== previousLife || columns.room[broadcast] !== previousRoom)) {
      renumberings += 1
    }
    columns.isShared[broadcast] = Number(packedOwners !== null)
    columns.hasOnAir[broadcast] = Number(packedOnAir !== null)
    storePeriods(owners, broadcast, packedOwners)
    storePeriods(onAir, broadcast, packedOnAir, parseSettledPeriods(settledOnAir).map(getKnownOnAirInterval))
    lastChange = Number(change)
    size = Math.max(size, broadcast + 1)
  }

  return {
    /**
     * One array per column, indexed by broadcast number. An entry is unused if its `life` column is 0. `loadNextBatch` may replace the
     * arrays, so do not keep references to them.
     */
    columns: columns as Readonly<Columns>,
    /** The interned strings, indexed by ID. */
    strings: strings as readonly (string | null)[],
    intern,
    findStringId: (text: string): number | undefined => stringIds.get(text),
    /** Returns the IDs of a filter's values. A value that appears in no broadcast has no ID, so it matches nothing. */
    findStringIds: (anyOf: AnyOf | undefined): ReadonlySet<number> | undefined =>
      anyOf === undefined ? undefined : new Set([anyOf].flat().flatMap((text) => stringIds.get(text) ?? [])),
    findCandidates: (from: number, to: number): Uint32Array => calendar.findCandidates(from, to),
    /** Returns the numbers of a room's broadcasts, deleted ones included. `indexOf` is far faster than a loop over all broadcasts. */
    findInRoom: (roomId: string): Uint32Array => {
      const [rooms, id] = [columns.room.subarray(0, size), stringIds.get(roomId) ?? NaN]
      const found: number[] = []
      for (let broadcast = rooms.indexOf(id); broadcast >= 0; broadcast = rooms.indexOf(id, broadcast + 1)) {
        found.push(broadcast)
      }
      return Uint32Array.from(found)
    },
    /** Returns the highest broadcast number plus 1. */
    size: (): number => size,
    /** Returns the ownership periods of a broadcast, or undefined if one account (the `leader` column) owned the room throughout. */
    ownersOf: (broadcast: number): readonly AccountPeriod[] | undefined => owners.get(broadcast),
    /** Returns the periods in which accounts are known to have been on air during a broadcast. */
    onAirOf: (broadcast: number): readonly AccountPeriod[] => onAir.get(broadcast) ?? [],
    /** Returns how often a loaded broadcast has lost its number, because it was deleted or reindexed. */
    countRenumberings: (): number => renumberings,
    /** Loads the next batch of changed rows. Returns true if there may be more. */
    loadNextBatch: (): boolean => {
      const rows = selectChanges.all(lastChange, loadBatchSize) as unknown as readonly (readonly unknown[])[]
      for (const row of rows) {
        applyRow(row)
      }
      return rows.length === loadBatchSize
    },
  }
}
export type BroadcastColumns = ReturnType<typeof createBroadcastColumns>
