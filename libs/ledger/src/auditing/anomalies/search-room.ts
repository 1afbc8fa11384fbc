import { yieldIfBusy } from '#async'
import type { Page, RoomIndex } from '#index'
import { buildSegmentTimeline, findLateCallbackAnomalies, withReviews, type Anomaly } from '#room'
import type { RoomTimeline } from '../../rooms/timeline/room-timeline.js'
import type { RoomLedger } from '../../rooms/room-ledger.js'

/** How many anomalies to read from the room index before yielding to the event loop. */
const anomaliesPerRead = 100

export interface AnomalySources {
  readonly ledger: Pick<RoomLedger, 'queryTimeline'>
  readonly roomIndex: Pick<RoomIndex, 'scanRoomAnomalies'>
}

export interface RoomAnomalySearch {
  /** A callback is late if it arrives more than this many milliseconds after the event occurred. */
  readonly lateMs: number
  readonly matches: (anomaly: Anomaly) => boolean
  /** Selects the matches that may be returned, such as those after a cursor. `total` also counts the other matches. Default: all. */
  readonly isOnPage?: (anomaly: Anomaly) => boolean
  /** The sort order of the result. */
  readonly compare?: (a: Anomaly, b: Anomaly) => number
  /** The maximum number of anomalies to return. */
  readonly limit?: number
}

export interface RoomAnomalies {
  readonly anomalies: readonly Anomaly[]
  /** The number of matches of each kind. */
  readonly total: Readonly<Record<string, number>>
  /** The number of events in the room's stream. */
  readonly eventCount: number
}

/** Finds a room's anomalies with any threshold for late callbacks. The search runs in short time slices, however long the room is. */
export const searchRoomAnomalies = (
  { ledger, roomIndex }: AnomalySources,
  roomId: string,
  { lateMs, matches, isOnPage = () => true, compare = () => 0, limit }: RoomAnomalySearch,
): Promise<RoomAnomalies> =>
  ledger.queryTimeline(roomId, async (timeline) => {
    let anomalies: readonly Anomaly[] = []
    const total: Record<string, number> = {}
    for await (const batch of readAnomalyBatches(roomIndex, timeline, lateMs)) {
      const matching = batch.map((anomaly) => withReviews(anomaly, timeline.room)).filter(matches)
      for (const { kind } of matching) {
        total[kind] = (total[kind] ?? 0) + 1
      }
      // Apply the limit after each batch, because sorting all anomalies at the end could block the event loop.
      anomalies = [...anomalies, ...matching.filter(isOnPage)].toSorted(compare).slice(0, limit)
      await yieldIfBusy()
    }
    return { anomalies, total, eventCount: timeline.revision + 1 }
  })

/** Only late callbacks depend on the threshold, so they are found in the timeline. All other anomalies come from the room index. */
async function* readAnomalyBatches(
  roomIndex: AnomalySources['roomIndex'],
  { roomId, segments, reader }: RoomTimeline,
  lateMs: number,
): AsyncGenerator<readonly Anomaly[]> {
  let cursor: string | undefined
  do {
    // The index issued the cursor, so it cannot reject it.
    const page = roomIndex.scanRoomAnomalies(roomId, { limit: anomaliesPerRead, cursor }) as Page<Anomaly>
    yield page.items.filter(({ kind }) => kind !== 'late-callback')
    cursor = page.nextCursor ?? undefined
  } while (cursor !== undefined)

  for (const segment of segments) {
    const { facts } = await reader.readSegment(roomId, segment)
    yield findLateCallbackAnomalies(roomId, buildSegmentTimeline(segment.snapshot, facts), { lateMs })
  }
}
