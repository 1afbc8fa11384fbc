import type { DatabaseSync } from 'node:sqlite'
import type { KnownOwnerPeriod } from '#room'

/** How long an account, named by its number, had a broadcast. `to` is NaN while it has it. */
interface Owned {
  readonly account: number
  readonly from: number
  readonly to: number
}

/**
 * As in the table `broadcast_figures`, each as short as its values allow: to look at all takes as long as to read them. Texts are
 * numbered, and times are Unix milliseconds; NaN: not known, or not yet.
 */
const types = {
  room: Uint32Array,
  life: Uint32Array,
  from: Float64Array,
  to: Float64Array,
  earliest: Float64Array,
  latest: Float64Array,
  seconds: Float64Array,
  cause: Uint32Array,
  leader: Uint32Array,
  viewers: Float64Array,
  giftsSent: Float64Array,
  giftCoins: Float64Array,
  giftSenders: Float64Array,
  likes: Float64Array,
  hasTotals: Uint8Array,
  isUncertain: Uint8Array,
  recorded: Float64Array,
  /** Not in the table: see `ownersOf`. */
  isShared: Uint8Array,
} as const
type Name = keyof typeof types
type Columns = { [Of in Name]: InstanceType<(typeof types)[Of]> }
const names = Object.keys(types) as readonly Name[]
const namesInTable = names.slice(0, -1)
const isText = names.map((name) => ['room', 'cause', 'leader'].includes(name))
const columnsFor = (length: number) => Object.fromEntries(names.map((name) => [name, new types[name](length)])) as Columns

/** Changes that are read in some milliseconds. */
const loadedAtOnce = 2_000

/**
 * The figures of all broadcasts in memory, a column each: to look at every one of a million takes some milliseconds, in any order and for
 * any filter, and callbacks keep no index for them. A broadcast takes 110 bytes.
 */
export const createBroadcastColumns = (db: DatabaseSync) => {
  const columns = columnsFor(1024)
  const texts: (string | null)[] = []
  const numbers = new Map<string | null, number>()
  const owners = new Map<number, readonly Owned[]>()
  const changes = db.prepare('SELECT * FROM broadcast_figures WHERE change > ? ORDER BY change LIMIT ?')
  changes.setReturnArrays(true)
  let lastChange = 0
  let size = 0

  const numberOf = (text: string | null): number => {
    const known = numbers.get(text)
    if (known !== undefined) {
      return known
    }
    numbers.set(text, texts.length)
    return texts.push(text) - 1
  }
  const grow = (): void => {
    const longer = columnsFor(2 * columns.life.length)
    for (const name of names) {
      longer[name].set(columns[name])
    }
    Object.assign(columns, longer)
  }
  const put = ([change, id, shared, ...values]: readonly unknown[]): void => {
    const broadcast = Number(id)
    while (broadcast >= columns.life.length) {
      grow()
    }
    for (let index = 0; index < namesInTable.length; index += 1) {
      const name = namesInTable[index]!
      const value = values[index]
      columns[name][broadcast] = isText[index] ? numberOf(value as string | null) : ((value as number | null) ?? NaN)
    }
    columns.isShared[broadcast] = Number(shared !== null)
    if (shared === null) {
      owners.delete(broadcast)
    } else {
      const times = JSON.parse(String(shared)) as readonly KnownOwnerPeriod[]
      owners.set(
        broadcast,
        times.map(({ account, from, to }) => ({ account: numberOf(account), from, to: to ?? NaN })),
      )
    }
    lastChange = Number(change)
    size = Math.max(size, broadcast + 1)
  }

  return {
    /**
     * By the number of the broadcast. Where `life` is 0, there is none; where `isShared` is 1, see `ownersOf`. They are others after each
     * `loadSome`.
     */
    columns: columns as Readonly<Columns>,
    /** By their numbers. */
    texts: texts as readonly (string | null)[],
    numberOf: (text: string): number | undefined => numbers.get(text),
    /** Numbers of broadcasts are lower. */
    size: (): number => size,
    /** Where one owner had the whole of it, that is the leader. */
    ownersOf: (broadcast: number): readonly Owned[] | undefined => owners.get(broadcast),
    /** Reads the next changes. @returns whether there may be more */
    loadNextBatch: (): boolean => {
      const rows = changes.all(lastChange, loadedAtOnce) as unknown as readonly (readonly unknown[])[]
      for (const row of rows) {
        put(row)
      }
      return rows.length === loadedAtOnce
    },
  }
}
export type BroadcastColumns = ReturnType<typeof createBroadcastColumns>
