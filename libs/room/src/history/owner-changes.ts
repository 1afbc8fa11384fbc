import type { OwnerTrailItem } from './owner-trail.js'

/** An item of an owner trail that replaced an earlier owner of the same broadcast. */
export interface OwnerChange extends OwnerTrailItem {
  /** When the owner changed. If the time is known only within bounds, this is the upper bound. */
  readonly at: string
}

/** Returns the items of an owner trail, in order, except the first owner of each broadcast. */
export const selectOwnerChanges = (trail: readonly OwnerTrailItem[]): readonly OwnerChange[] =>
  trail.filter(({ life }, index) => trail[index - 1]?.life === life).map((item) => ({ at: item.since ?? item.sinceWithin!.by, ...item }))
