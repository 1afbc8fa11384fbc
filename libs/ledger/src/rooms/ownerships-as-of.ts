import { decodeListCursor, encodeListCursor } from '#store'
import type { RoomIndex, Page, PageRequest } from '#index'
import { getOwnerTrailAsOf, toAccountOwnership, wasOwnerAt, type Ownership, type PointInTimeFilter } from '#room'
import type { Refusal } from '../common/refusal.js'
import type { RoomLedger } from './room-ledger.js'
import { readOwnerships, readOwnershipsAroundTime } from './ownerships.js'
import { getTimelineKnownAt, type RoomTimeline } from './timeline/room-timeline.js'

/** Limits how many rooms and events are read for one page. When either limit is reached, the page ends even if it is not full. */
const maxRooms = 200
const maxFacts = 50_000

/**
 * A paged query for ownerships at a point in time. Its cursor holds the room to resume from, and the number of that room's items that were
 * already returned.
 */
type OwnershipsQuery = PointInTimeFilter & PageRequest

/**
 * A period during which an account owned a room. `certain` is set only if the query has an `at` time. It is false if the period's start or
 * end is too imprecise to tell whether the period includes that time.
 */
export type OwnershipAsOf = Ownership & { readonly certain?: boolean }

/**
 * Lists the rooms that an account owned as of a given time, by reading the timeline of each candidate room. Items are sorted by room ID and
 * then by time, so that pagination is stable during concurrent changes.
 */
export const readOwnershipsAsOf = async (
  roomIndex: Pick<RoomIndex, 'roomsPossiblyOwnedBy'>,
  ledger: RoomLedger,
  account: string,
  { at, knownAt, limit, cursor }: OwnershipsQuery,
): Promise<Page<OwnershipAsOf> | Refusal> => {
  const cursorKey = cursor === undefined ? (['', 0] as const) : decodeListCursor(cursor, ['text', 'count'])
  if (!cursorKey) {
    return { refused: 'bad-cursor' }
  }
  const [from, skipCount] = cursorKey
  const roomIds = roomIndex.roomsPossiblyOwnedBy(account, { at, knownAt, from, limit: maxRooms + 1 })
  const items: OwnershipAsOf[] = []
  let factCount = 0
  for (const [index, roomId] of roomIds.entries()) {
    if (items.length === limit || index === maxRooms || factCount >= maxFacts) {
      return { items, nextCursor: encodeListCursor(roomId, 0) }
    }
    const { owned, eventCount } = await ledger.queryTimeline(roomId, async (timeline) => ({
      owned: await readRoomOwnerships(timeline, account, { at, knownAt }),
      eventCount: timeline.revision + 1,
    }))
    factCount += eventCount
    const start = roomId === from ? skipCount : 0
    const end = start + limit - items.length
    items.push(...owned.slice(start, end))
    if (end < owned.length) {
      return { items, nextCursor: encodeListCursor(roomId, end) }
    }
  }
  return { items, nextCursor: null }
}

const readRoomOwnerships = async (
  current: RoomTimeline,
  account: string,
  { at, knownAt }: PointInTimeFilter,
): Promise<readonly OwnershipAsOf[]> => {
  const timeline = await getTimelineKnownAt(current, knownAt)
  const trail =
    at === undefined
      ? (await Array.fromAsync(readOwnerships(timeline))).flat()
      : getOwnerTrailAsOf(await readOwnershipsAroundTime(timeline, at), at)
  return trail
    .filter(({ to }) => to === account)
    .flatMap((item) => {
      const { account: _account, ...ownership } = toAccountOwnership(timeline.roomId, item)
      return filterByTime(ownership, at)
    })
}

/** If `at` is set, keeps the ownership only if it was, or may have been, in effect at that time. */
const filterByTime = (ownership: Ownership, at: string | undefined): OwnershipAsOf[] => {
  if (at === undefined) {
    return [ownership]
  }
  const owned = wasOwnerAt(ownership, at)
  return owned === 'no' ? [] : [{ ...ownership, certain: owned === 'yes' }]
}
