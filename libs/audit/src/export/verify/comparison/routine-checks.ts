// The ledger records a check some seconds after its read, so a check can be older than a checkpoint that lacks it. That is no backdating if
// it changes no known value.
import { getReportedInfo, getReportedOwners, isSameValue, withPlausibleTime, type RecordedFact } from '#room'

/** The newest report of each value of an open room. */
type KnownValues = Map<string, { readonly value: unknown; readonly at: string }>

/** The room's existence is tracked like a value, so that a check from before its creation is not routine. */
const listValues = (fact: RecordedFact): readonly (readonly [string, unknown])[] => {
  const { to: owner } = getReportedOwners(fact)
  const beginsLife = fact.type === 'RoomCreated' || fact.type === 'RoomObserved'
  return Object.entries({ ...getReportedInfo(fact), owner, exists: beginsLife || undefined }).filter(([, value]) => value !== undefined)
}

/** Recognizes the checks that change no known value. It keeps the values of the open rooms. */
export class RoutineCheckDetector {
  readonly #valuesByRoom = new Map<string, KnownValues>()

  /** Call this for each fact, in order. Returns true if the fact is such a check. */
  add(fact: RecordedFact): boolean {
    const { roomId } = fact.data
    const { occurredAt: at, source, timeSource } = withPlausibleTime(fact.metadata)
    if (fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)) {
      this.#valuesByRoom.delete(roomId)
      return false
    }
    const known: KnownValues = (fact.type !== 'RoomCreated' && this.#valuesByRoom.get(roomId)) || new Map()
    const values = listValues(fact)
    const changesNothing = ([field, value]: readonly [string, unknown]): boolean => {
      const last = known.get(field)
      return last ? last.at <= at && isSameValue(last.value, value) : field !== 'owner' && field !== 'exists'
    }
    const isCheck = fact.type === 'RoomObserved' && source === 'reconciliation' && timeSource === 'observed'
    const isRoutine = isCheck && values.every(changesNothing)
    for (const [field, value] of values) {
      const last = known.get(field)
      // A repeated value keeps its first time, because it has held since then.
      if (!last || (last.at <= at && !isSameValue(last.value, value))) {
        known.set(field, { value, at })
      }
    }
    this.#valuesByRoom.set(roomId, known)
    return isRoutine
  }
}
