import { decodeListCursor, encodeListCursor } from '#store'
import type { RoomIndex, Page, PageRequest } from '#index'
import { wasOwnerAt, getRoomOwnerships, type Ownership, type AsOf } from '#room'
import type { Refusal } from '../refusal.js'
import type { RoomLedger } from '../room-ledger.js'

/** Of one page: then it ends, though it may not be full. */
const maxRooms = 200
const maxFacts = 50_000

/** `cursor`: the room to go on with, and how many of its items have been given. */
type OwnershipsQuery = AsOf & PageRequest

/** With a time: `false` where that lies within the bounds of an unknown beginning or end. */
export type OwnershipAsOf = Ownership & { readonly certain?: boolean }

/**
 * The ownerships of an account, seen from another time: each room that may matter is read from its own stream. By room id, so
 * that pages stay where they are whatever happens between them, and within a room in the order in which it happened.
 */
export const readOwnershipsAsOf = async (
  directory: Pick<RoomIndex, 'roomsPossiblyOwnedBy'>,
  ledger: RoomLedger,
  account: string,
  { at, knownAt, limit, cursor }: OwnershipsQuery,
): Promise<Page<OwnershipAsOf> | Refusal> => {
  const place = cursor === undefined ? (['', 0] as const) : decodeListCursor(cursor, ['text', 'count'])
  if (!place) {
    return { refused: 'bad-cursor' }
  }
  const [from, given] = place
  const roomIds = directory.roomsPossiblyOwnedBy(account, { at, knownAt, from, limit: maxRooms + 1 })
  const items: OwnershipAsOf[] = []
  let facts = 0
  for (const [index, roomId] of roomIds.entries()) {
    if (items.length === limit || index === maxRooms || facts >= maxFacts) {
      return { items, nextCursor: encodeListCursor(roomId, 0) }
    }
    const room = await ledger.load(roomId)
    facts += room.facts.length
    const start = roomId === from ? given : 0
    const end = start + limit - items.length
    const owned = getRoomOwnerships(roomId, room, { at, knownAt }).flatMap(({ account: owner, ...ownership }) =>
      owner === account ? holding(ownership, at) : [],
    )
    items.push(...owned.slice(start, end))
    if (end < owned.length) {
      return { items, nextCursor: encodeListCursor(roomId, end) }
    }
  }
  return { items, nextCursor: null }
}

/** With a time, keeps only an ownership that held then, or may have. */
const holding = (ownership: Ownership, at: string | undefined): OwnershipAsOf[] => {
  if (at === undefined) {
    return [ownership]
  }
  const owned = wasOwnerAt(ownership, at)
  return owned === 'no' ? [] : [{ ...ownership, certain: owned === 'yes' }]
}
