import type { Review } from '../reviews.js'
import type { RoomState } from '../room-state.js'
import { anomalyFinders, type AnomalyOptions } from './finders.js'
import { toAnomalySearchInput, type AnomalySearchInput } from './search-input.js'

export type AnomalyKind = keyof typeof anomalyFinders
export const anomalyKinds = Object.keys(anomalyFinders) as AnomalyKind[]

/** Maps the anomaly kind names of an earlier release (9db1f1e) to their current names. */
export const legacyAnomalyKinds: Readonly<Record<string, AnomalyKind>> = { 'new-operator': 'operator-new-to-room' }

/** By default, a callback is late if it arrives more than this long after the event that it reports. */
export const defaultLateCallbackMs = 60_000

/** Something in a room's events that an auditor should review, with the supporting evidence. */
export type Anomaly = {
  readonly [Kind in AnomalyKind]: {
    readonly kind: Kind
    readonly roomId: string
    /** Omitted if the anomaly has not been reviewed. */
    readonly reviews?: readonly Review[]
  } & Readonly<ReturnType<(typeof anomalyFinders)[Kind]>[number]>
}[AnomalyKind]

/** Returns a room's current anomalies, newest first. The running time is proportional to the number of events. */
export const findRoomAnomalies = (roomId: string, state: RoomState, options: AnomalyOptions): readonly Anomaly[] =>
  finishAnomalies(runAnomalyFinders(roomId, toAnomalySearchInput(state), options), state)

/** Works like `findRoomAnomalies`, but pauses before each kind of anomaly, so that the caller can let other work run. */
export function* findRoomAnomaliesInSteps(roomId: string, state: RoomState, options: AnomalyOptions): Generator<void, readonly Anomaly[]> {
  const input = toAnomalySearchInput(state)
  let anomalies: readonly Anomaly[] = []
  for (const kind of anomalyKinds) {
    yield
    anomalies = anomalies.concat(runAnomalyFinders(roomId, input, options, [kind]))
  }
  yield
  return finishAnomalies(anomalies, state)
}

/** Adds the reviews, and sorts the anomalies newest first. */
const finishAnomalies = (anomalies: readonly Anomaly[], state: RoomState): readonly Anomaly[] =>
  anomalies.map((anomaly) => withReviews(anomaly, state)).toSorted((a, b) => compareAnomalyKeys(getAnomalyKey(b), getAnomalyKey(a)))

export const runAnomalyFinders = (
  roomId: string,
  input: AnomalySearchInput,
  options: AnomalyOptions,
  kinds = anomalyKinds,
): readonly Anomaly[] =>
  kinds.flatMap((kind) => anomalyFinders[kind](input, options).map((details) => ({ kind, roomId, ...details }) as Anomaly))

const withReviews = (anomaly: Anomaly, { reviews }: RoomState): Anomaly => {
  const matching = reviews.filter(({ eventId, kinds }) => eventId === anomaly.eventIds.at(-1) && kinds.includes(anomaly.kind))
  return matching.length === 0 ? anomaly : { ...anomaly, reviews: matching.map(({ review }) => review) }
}

/** Returns the key that is used to identify and sort the anomalies of a room. The last ID in `eventIds` refers to the anomalous event. */
export const getAnomalyKey = ({ knownAt, occurredAt, eventIds, kind }: Anomaly): readonly string[] => [
  knownAt,
  occurredAt,
  eventIds.at(-1)!,
  kind,
]

/** Compares two keys part by part. All timestamps have the same RFC 3339 UTC format, so they compare as strings. */
export const compareAnomalyKeys = (a: readonly string[], b: readonly string[]): number => {
  const firstDifference = a.findIndex((part, index) => part !== b[index])
  if (firstDifference < 0) {
    return 0
  }
  return a[firstDifference]! < b[firstDifference]! ? -1 : 1
}
