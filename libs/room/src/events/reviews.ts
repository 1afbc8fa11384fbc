import type { Requester, RoomEvent } from './events.js'

/** The type of the event that is appended to a room's stream when someone reviews an anomaly. It does not change the room. */
export const reviewEventType = 'AnomalyReviewed'

/** A reviewer's note on an anomaly. */
export interface Review {
  readonly at: string
  readonly by: Requester
  /** The reviewer's note, or `null` if the note was erased. */
  readonly note: string | null
}

export interface ReviewData {
  /** The ID of the anomalous event. It is the last ID in the anomaly's `eventIds`. */
  readonly eventId: string
  /** The kinds of anomaly that were reviewed. A single event can cause several kinds of anomaly. */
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
