import type { RecordedFact } from '../events/events.js'
import type { Review } from '../events/reviews.js'
import type { RoomState } from '../state/room-state.js'
import type { RoomTimelineEntry } from '../time/timeline.js'
import { anomalyFinders, type AnomalyOptions } from './finders.js'
import { toAnomalySearchInput, withEffectiveTime, type AnomalySearchInput } from './search-input.js'

export type { AnomalyOptions }
export type AnomalyKind = keyof typeof anomalyFinders
export const anomalyKinds = Object.keys(anomalyFinders) as AnomalyKind[]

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
  toAnomalyList(runAnomalyFinders(roomId, toAnomalySearchInput(state), options), state)

/** Adds the room's reviews to its anomalies, and puts the newest first. */
export const toAnomalyList = (anomalies: readonly Anomaly[], state: RoomState): readonly Anomaly[] =>
  anomalies.map((anomaly) => withReviews(anomaly, state)).toSorted((a, b) => compareAnomalyKeys(getAnomalyKey(b), getAnomalyKey(a)))

/** Returns the late callbacks in a part of a room's timeline, without their reviews. */
export const findLateCallbackAnomalies = (
  roomId: string,
  entries: readonly RoomTimelineEntry<RecordedFact>[],
  options: AnomalyOptions,
): readonly Anomaly[] => {
  const input = { placed: entries.map(withEffectiveTime), facts: [], operations: [], calls: [], firstRevision: 0 }
  return runAnomalyFinders(roomId, input, options, ['late-callback'])
}

export const runAnomalyFinders = (
  roomId: string,
  input: AnomalySearchInput,
  options: AnomalyOptions,
  kinds = anomalyKinds,
): readonly Anomaly[] =>
  kinds.flatMap((kind) => anomalyFinders[kind](input, options).map((details) => ({ kind, roomId, ...details }) as Anomaly))

/** Adds the room's reviews of an anomaly to that anomaly. */
export const withReviews = (anomaly: Anomaly, { reviews }: RoomState): Anomaly => {
  const matching = reviews.filter(({ eventId, kinds }) => eventId === anomaly.eventIds.at(-1) && kinds.includes(anomaly.kind))
  return matching.length === 0 ? anomaly : { ...anomaly, reviews: matching.map(({ review }) => review) }
}

/**
 * Returns the key that identifies an anomaly within its room and determines its sort order. The last ID in `eventIds` refers to the
 * anomalous event.
 */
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
