import type { Requester, RoomEvent } from './events.js'

/** Stands in a room's stream when somebody has looked at one of its anomalies. It says nothing about the room. */
export const reviewEventType = 'AnomalyReviewed'

/** A person's finding about an anomaly. */
export interface Review {
  readonly at: string
  readonly by: Requester
  readonly note: string
}

export interface ReviewData {
  /** The odd event: the last of the anomaly's `eventIds`. */
  readonly eventId: string
  /** An event may be odd in several ways. */
  readonly kinds: readonly string[]
  readonly note: string
  readonly requestedBy: Requester
}

/** A review, and which anomalies it is about. */
export interface RecordedReview extends Pick<ReviewData, 'eventId' | 'kinds'> {
  readonly review: Review
}

/** The review that an event holds, if it is one. */
export const extractReviews = ({ type, data, metadata }: RoomEvent): readonly RecordedReview[] => {
  if ((type as string) !== reviewEventType) {
    return []
  }
  const { eventId, kinds, note, requestedBy } = data as unknown as ReviewData
  return [{ eventId, kinds, review: { at: metadata.recordedAt, by: requestedBy, note } }]
}
