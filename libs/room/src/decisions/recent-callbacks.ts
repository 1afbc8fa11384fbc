/** Finds the values of a read that would reverse a callback of the last grace period. A read that lags looks just the same. */
import { isNearRead } from './drift.js'
import type { Observation, RoomField } from './room-read.js'
import { isSameValue } from '../events/compare-values.js'
import type { Fact, RecordedFact } from '../events/events.js'
import type { Life, RoomState } from '../state/room-state.js'
import { getReportedInfo, getReportedOwners } from '../time/timeline.js'

const getReportedValue = (fact: Fact, field: RoomField): unknown =>
  field === 'owner' ? getReportedOwners(fact).to : getReportedInfo(fact)[field]

const listValues = (room: Life | Observation): Partial<Record<RoomField, unknown>> => ({ ...room.info, owner: room.owner })

/** Returns the fields for which the read has a value that a recent callback has replaced. */
export const findReversedFields = (state: RoomState, read: Observation, graceMs: number): readonly RoomField[] => {
  const { life, facts } = state
  if (life?.status !== 'active' || !read.exists) {
    return []
  }
  const [known, shown] = [listValues(life), listValues(read)]
  const isRecentChange = (fact: RecordedFact): boolean =>
    fact.metadata.source === 'callback' && (fact.type === 'OwnerChanged' || fact.type === 'RoomUpdated') && isNearRead(read, graceMs, fact)
  const isReversed = (field: RoomField): boolean => {
    const reports = facts.filter((fact) => getReportedValue(fact, field) !== undefined)
    return reports.some((fact, index) => {
      const previous = reports[index - 1]
      const previousValue = getReportedOwners(fact).from ?? (previous && getReportedValue(previous, field))
      return isRecentChange(fact) && isSameValue(previousValue, shown[field])
    })
  }
  return (Object.keys(shown) as RoomField[]).filter(
    (field) => shown[field] !== undefined && !isSameValue(shown[field], known[field]) && isReversed(field),
  )
}
