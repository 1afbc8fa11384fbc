import { isSameValue, withoutUnknownSeatMode } from '../events/compare-values.js'
import { isOkFinding } from '../events/ok-finding.js'
import type { RecordedFact } from '../events/events.js'
import { findLastRecordedFact, foldFacts } from '../state/fold.js'
import type { Life, RoomState } from '../state/room-state.js'

const isCheck = ({ type, metadata }: RecordedFact): boolean => type === 'RoomObserved' && !isOkFinding(metadata)

const listValues = ({ life, status, owner, info }: Life): Readonly<Record<string, unknown>> => ({
  ...withoutUnknownSeatMode(info),
  life,
  status,
  owner,
})

/** True if the room had this revision, and the facts since then are checks that at most learned values that were unknown. */
export const isUnchangedSince = (state: RoomState, revision: number): boolean => {
  const { facts, factRevision, life } = state
  if (!life || revision >= factRevision) {
    return life !== undefined && revision === factRevision
  }
  const { earlier = [], later = [] } = Object.groupBy(facts, (fact) => (fact.revision <= revision ? 'earlier' : 'later'))
  if (!later.every(isCheck) || findLastRecordedFact(earlier).factRevision !== revision) {
    return false
  }
  const before = foldFacts(earlier, state).life
  const values = listValues(life)
  return (
    before !== undefined &&
    Object.entries(listValues(before)).every(([field, value]) => value === null || isSameValue(value, values[field]))
  )
}
