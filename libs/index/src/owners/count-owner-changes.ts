import type { DatabaseSync } from 'node:sqlite'
import { packTime, unpackColumn } from '#index/projectors'
import type { Interval } from '#room'
import { buildSelects, type AnyOf } from '../common/paging.js'
import { buildOwnerChangesQuery, involvesAnyAccount } from './owner-changes.js'

interface CountFilter {
  readonly owner?: AnyOf | undefined
  readonly roomId?: AnyOf | undefined
}

const toTimestamp = (unixMs: number): string => new Date(unixMs).toISOString()

/** Counts the owner changes in each of the consecutive periods, as their list selects them. It yields after each short step. */
export function* countOwnerChanges(
  db: DatabaseSync,
  periods: readonly Interval[],
  { owner, roomId }: CountFilter,
): Generator<void, readonly number[]> {
  const counts: number[] = []
  if (owner === undefined && roomId === undefined) {
    const selectCount = db.prepare('SELECT count(*) AS count FROM owner_changes WHERE at >= ? AND at < ?')
    for (const { from, to } of periods) {
      counts.push(Number(selectCount.get(packTime(toTimestamp(from)), packTime(toTimestamp(to)))!['count']))
      yield
    }
    return counts
  }
  // A change between two of the owners matches twice.
  const timesByKey = new Map<string, number>()
  const range = { from: toTimestamp(periods[0]!.from), to: toTimestamp(periods.at(-1)!.to) }
  // There is one statement for each room, or else for each owner.
  const filters = roomId === undefined ? [owner].flat().map((account) => ({ account })) : [roomId].flat().map((room) => ({ roomId: room }))
  const ownerConditions = roomId === undefined ? [] : involvesAnyAccount(owner)
  for (const filter of filters) {
    const { sql, values } = buildSelects(buildOwnerChangesQuery({ ...range, ...filter }), ['room_id', 'at', 'sequence'], ownerConditions)
    for (const row of db.prepare(sql).iterate(...values)) {
      timesByKey.set(Object.values(row).join(), Date.parse(unpackColumn(row['at'])))
    }
    yield
  }
  const times = Float64Array.from(timesByKey.values()).toSorted()
  let next = 0
  return periods.map(({ to }) => {
    const first = next
    while (times[next]! < to) {
      next += 1
    }
    return next - first
  })
}
