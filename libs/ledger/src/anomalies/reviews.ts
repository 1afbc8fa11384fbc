import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { KeyedMutex } from '#async'
import { type EventStore, type JsonObject } from '#store'
import {
  findRoomAnomalies,
  reviewEventType,
  toRoomStreamName,
  type Anomaly,
  type AnomalyKind,
  type Requester,
  type Review,
  type ReviewData,
} from '#room'
import { createActionMetadata, type EnvelopeContext } from '../envelope.js'
import type { Refusal } from '../refusal.js'
import { loadRoomWithoutBodies } from './search-room.js'

interface NewReview {
  readonly events: readonly { readonly roomId: string; readonly eventId: string }[]
  /** Default: every anomaly that the events show. */
  readonly kinds?: readonly AnomalyKind[] | undefined
  readonly note: string
  readonly by: Requester
  /** As for a list of anomalies. */
  readonly lateMs: number
}

/**
 * Records a review of all the given anomalies, or of none if an event shows none. It goes into the stream of each room, which is
 * read for its anomalies anyway, and is under the tree. Folding a room passes over it, and the feed does not show it. A note that is
 * sent again, such as by a second click, is there once.
 */
export const createReviewRecorder = (store: EventStore, { sdkAppId, now }: EnvelopeContext) => {
  const mutex = new KeyedMutex()

  const review = async ({ events, kinds: wanted, note, by, lateMs }: NewReview): Promise<readonly Review[] | Refusal> => {
    const rooms = new Map<string, readonly Anomaly[]>()
    for (const roomId of new Set(events.map((event) => event.roomId))) {
      rooms.set(roomId, findRoomAnomalies(roomId, await loadRoomWithoutBodies(store, roomId), { lateMs }))
    }
    const looked = events.map(({ roomId, eventId }) => {
      const anomalies = rooms.get(roomId)!.filter((one) => one.eventIds.at(-1) === eventId && (wanted?.includes(one.kind) ?? true))
      return { roomId, eventId, anomalies }
    })
    const withoutAnomaly = looked.find(({ anomalies }) => anomalies.length === 0)
    if (withoutAnomaly) {
      return { refused: 'no-anomaly', eventId: withoutAnomaly.eventId }
    }
    const isSame = (one: Review): boolean => one.note === note && isDeepStrictEqual(one.by, by)

    const write = async ({ roomId, eventId, anomalies }: (typeof looked)[number]): Promise<Review> => {
      const known = anomalies.map(({ reviews }) => reviews?.find(isSame))
      if (known[0] && !known.includes(undefined)) {
        return known[0]
      }
      const metadata = { ...createActionMetadata(by.id, now), sdkAppId, $causationId: eventId }
      const data: ReviewData = { eventId, kinds: anomalies.map(({ kind }) => kind), note, requestedBy: by }
      const event = { id: randomUUID(), type: reviewEventType, data: data as unknown as JsonObject, metadata }
      await store.append(toRoomStreamName(roomId), [event], 'any')
      return { at: metadata.recordedAt, by, note }
    }
    return Promise.all(looked.map(write))
  }
  return (given: NewReview) => mutex.runExclusive('reviews', () => review(given))
}
export type ReviewRecorder = ReturnType<typeof createReviewRecorder>
