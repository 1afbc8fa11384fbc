import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { Mutex } from '#async'
import { type EventStore, type JsonObject } from '#store'
import { reviewEventType, toRoomStreamName, type Anomaly, type AnomalyKind, type Requester, type Review, type ReviewData } from '#room'
import { createApiClientEventMetadata, type EnvelopeContext } from '../../common/envelope.js'
import type { Refusal } from '../../common/refusal.js'
import { searchRoomAnomalies, type AnomalySources } from './search-room.js'

interface NewReview {
  readonly events: readonly { readonly roomId: string; readonly eventId: string }[]
  /** The kinds of anomalies to mark as reviewed. Default: all kinds. */
  readonly kinds?: readonly AnomalyKind[] | undefined
  readonly note: string
  readonly by: Requester
  /** The delay in milliseconds after which a callback counts as late. Same as `lateMs` in the anomaly list query. */
  readonly lateMs: number
}

/**
 * Records a review of the anomalies of the given events. Nothing is recorded unless every event has an anomaly.
 *
 * Reviews are stored in the room's stream, because anomaly detection already reads that stream and the Merkle tree covers it. A review does
 * not change the room's state or appear in the feed. A repeated note, for example from a double click, is stored only once.
 */
export const createReviewRecorder = (store: EventStore, sources: AnomalySources, { sdkAppId, now }: EnvelopeContext) => {
  const mutex = new Mutex()

  const review = async ({ events, kinds: selectedKinds, note, by, lateMs }: NewReview): Promise<readonly Review[] | Refusal> => {
    const reviewedIds = new Set(events.map(({ eventId }) => eventId))
    const matches = ({ eventIds, kind }: Anomaly): boolean => reviewedIds.has(eventIds.at(-1)!) && (selectedKinds?.includes(kind) ?? true)
    const anomaliesByRoom = new Map<string, readonly Anomaly[]>()
    for (const roomId of new Set(events.map((event) => event.roomId))) {
      const { anomalies } = await searchRoomAnomalies(sources, roomId, { lateMs, matches })
      anomaliesByRoom.set(roomId, anomalies)
    }
    const targets = events.map(({ roomId, eventId }) => {
      const anomalies = anomaliesByRoom.get(roomId)!.filter(({ eventIds }) => eventIds.at(-1) === eventId)
      return { roomId, eventId, anomalies }
    })
    const withoutAnomaly = targets.find(({ anomalies }) => anomalies.length === 0)
    if (withoutAnomaly) {
      return { refused: 'no-anomaly', eventId: withoutAnomaly.eventId }
    }
    const isSameReview = (existingReview: Review): boolean => existingReview.note === note && isDeepStrictEqual(existingReview.by, by)

    const write = async ({ roomId, eventId, anomalies }: (typeof targets)[number]): Promise<Review> => {
      const existing = anomalies.map(({ reviews }) => reviews?.find(isSameReview))
      if (existing[0] && !existing.includes(undefined)) {
        return existing[0]
      }
      const metadata = { ...createApiClientEventMetadata(by.id, now), sdkAppId, $causationId: eventId }
      const data: ReviewData = { eventId, kinds: anomalies.map(({ kind }) => kind), note, requestedBy: by }
      const event = { id: randomUUID(), type: reviewEventType, data: data as unknown as JsonObject, metadata }
      await store.append(toRoomStreamName(roomId), [event], 'any')
      return { at: metadata.recordedAt, by, note }
    }
    return Promise.all(targets.map(write))
  }
  return (request: NewReview) => mutex.runExclusive(() => review(request))
}
export type ReviewRecorder = ReturnType<typeof createReviewRecorder>
