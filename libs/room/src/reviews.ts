import type { Requester, RoomEvent } from './events.js'

/** The type of the event that is appended to a room's stream when someone reviews an anomaly. It does not change the room. */
export const reviewEventType = 'AnomalyReviewed'

/** A reviewer's note on an anomaly. */
export interface Review {
  readonly at: string
  readonly by: Requester
  /** Null if an erasure has removed it. */
  readonly note: string | null
}

export interface ReviewData {
  /** The anomalous event, which is the last of the anomaly's `eventIds`. */
  readonly eventId: string
  /** The anomaly kinds that were reviewed. One event can have several. */
  readonly kinds: readonly string[]
  readonly note: string | null
  readonly requestedBy: Requester
}

/** A review, with the event and anomaly kinds that it applies to. */
export interface RecordedReview extends Pick<ReviewData, 'eventId' | 'kinds'> {
  readonly review: Review
}

/** Returns the review in an `AnomalyReviewed` event, or an empty list for any other event. */
export const extractReviews = ({ type, data, metadata }: RoomEvent): readonly RecordedReview[] => {
  if ((type as string) !== reviewEventType) {
    return []
  }
  const { eventId, kinds, note, requestedBy } = data as unknown as ReviewData
  return [{ eventId, kinds, review: { at: metadata.recordedAt, by: requestedBy, note } }]
}
