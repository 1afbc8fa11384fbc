import { getInitiator, type Initiator } from '../attribution/initiator.js'
import type { OwnerTrailItem } from './owner-trail.js'

/** An item of an owner trail that replaced an earlier owner of the same broadcast. */
export interface OwnerChange extends OwnerTrailItem {
  /** When the owner changed. If the time is known only within bounds, this is the upper bound. */
  readonly at: string
  /** Who changed the owner: the previous `owner`, a `command` through this service, an `other` account, the vendor's `system`, or `unknown`. */
  readonly initiator: Initiator
  /** Present if the change may not have happened, because only the vendor's OK to a rejected command showed one of its owners. */
  readonly possible?: true
}

export const toOwnerChange = (item: OwnerTrailItem, previous: OwnerTrailItem | undefined): OwnerChange => ({
  at: item.since ?? item.sinceWithin!.by,
  ...item,
  // An export can begin with a change.
  initiator: item.initiator ?? getInitiator(item, item.from),
  ...(previous?.possible && item.from === null && { possible: true }),
})

/** Returns the items of an owner trail, in order, except the first owner of each broadcast. */
export const selectOwnerChanges = (trail: readonly OwnerTrailItem[]): readonly OwnerChange[] =>
  trail.flatMap((item, index) => (trail[index - 1]?.life === item.life ? toOwnerChange(item, trail[index - 1]) : []))
