import type { Review } from '../reviews.js'
import { anomalyFinders, type AnomalyOptions } from './finders.js'
import { toAnomalySearchInput, type AnomalySearchInput } from './search-input.js'
import type { RoomState } from '../room-state.js'

export type AnomalyKind = keyof typeof anomalyFinders
export const anomalyKinds = Object.keys(anomalyFinders) as AnomalyKind[]

/** Names of release 9db1f1e. */
export const legacyAnomalyKinds: Readonly<Record<string, AnomalyKind>> = { 'new-operator': 'operator-new-to-room' }

/** Milliseconds that a callback may take from the happening to the receipt, where nobody says otherwise. */
export const defaultLateCallbackMs = 60_000

/** Something that an auditor should look at, and what shows it. */
export type Anomaly = {
  readonly [Kind in AnomalyKind]: {
    readonly kind: Kind
    readonly roomId: string
    /** Absent: nobody has written down a look at it. */
    readonly reviews?: readonly Review[]
  } & Readonly<ReturnType<(typeof anomalyFinders)[Kind]>[number]>
}[AnomalyKind]

/** The anomalies of a room, newest first, by all that is known now. Takes time in proportion to the room's events. */
export const findRoomAnomalies = (roomId: string, state: RoomState, options: AnomalyOptions): readonly Anomaly[] => {
  const found = runAnomalyFinders(roomId, toAnomalySearchInput(state), options)
  return found.map((anomaly) => withReviews(anomaly, state)).toSorted((a, b) => compareAnomalyKeys(getAnomalyKey(b), getAnomalyKey(a)))
}

export const runAnomalyFinders = (
  roomId: string,
  record: AnomalySearchInput,
  options: AnomalyOptions,
  kinds = anomalyKinds,
): readonly Anomaly[] =>
  kinds.flatMap((kind) => anomalyFinders[kind](record, options).map((found) => ({ kind, roomId, ...found }) as Anomaly))

const withReviews = (anomaly: Anomaly, { reviews }: RoomState): Anomaly => {
  const own = reviews.filter(({ eventId, kinds }) => eventId === anomaly.eventIds.at(-1) && kinds.includes(anomaly.kind))
  return own.length === 0 ? anomaly : { ...anomaly, reviews: own.map(({ review }) => review) }
}

/** Identifies an anomaly of a room, and orders them. The last of the events is the odd one. */
export const getAnomalyKey = ({ knownAt, occurredAt, eventIds, kind }: Anomaly): readonly string[] => [
  knownAt,
  occurredAt,
  eventIds.at(-1)!,
  kind,
]

/** RFC 3339 UTC times of one format compare as text. */
export const compareAnomalyKeys = (a: readonly string[], b: readonly string[]): number => {
  const differs = a.findIndex((part, place) => part !== b[place])
  return differs < 0 ? 0 : a[differs]! < b[differs]! ? -1 : 1
}
