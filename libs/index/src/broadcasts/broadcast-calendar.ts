const dayMs = 86_400_000

interface DayGroup {
  readonly broadcasts: number[]
  /** No broadcast in the group can have started before this time. */
  earliestStart: number
}

/** A live broadcast has the end NaN, and belongs to a group after all days. */
const toDay = (end: number): number => (Number.isNaN(end) ? Infinity : Math.floor(end / dayMs))

/**
 * Groups broadcast numbers by the UTC day on which they ended. A query for a period scans only the groups that overlap it, so its cost does
 * not grow with the age of the ledger. Times are Unix milliseconds.
 */
export class BroadcastCalendar {
  private readonly groups = new Map<number, DayGroup>()
  /** Each broadcast's index in its group. */
  private readonly slots: number[] = []

  /** @param earliestStart NaN if the start has no lower bound. */
  add(broadcast: number, earliestStart: number, latestEnd: number): void {
    const day = toDay(latestEnd)
    const group = this.groups.get(day) ?? { broadcasts: [], earliestStart: Infinity }
    this.groups.set(day, group)
    group.earliestStart = Math.min(group.earliestStart, Number.isNaN(earliestStart) ? -Infinity : earliestStart)
    this.slots[broadcast] = group.broadcasts.push(broadcast) - 1
  }

  /** @param latestEnd The end with which the broadcast was added. */
  remove(broadcast: number, latestEnd: number): void {
    const { broadcasts } = this.groups.get(toDay(latestEnd))!
    const last = broadcasts.pop()!
    if (last !== broadcast) {
      const slot = this.slots[broadcast]!
      broadcasts[slot] = last
      this.slots[last] = slot
    }
  }

  /** Returns every broadcast that touches `[from, to]`, and some others, roughly in order of time. From Infinity, these are the live ones. */
  findCandidates(from: number, to: number): Uint32Array {
    const firstDay = toDay(from)
    const groups = [...this.groups]
      .filter(([day, { earliestStart }]) => day >= firstDay && earliestStart <= to)
      .toSorted(([a], [b]) => a - b)
    const candidates = new Uint32Array(groups.reduce((count, [, { broadcasts }]) => count + broadcasts.length, 0))
    let offset = 0
    for (const [, { broadcasts }] of groups) {
      candidates.set(broadcasts, offset)
      offset += broadcasts.length
    }
    return candidates
  }
}
