import { decodeListCursor, encodeListCursor } from '#store'
import type { Page, SegmentRequest, RoomSegment } from '#index'
import {
  describeOwnerGaps,
  readOwnerTrail,
  type OwnerGap,
  type OwnerTrailEntry,
  type OwnerTrailItem,
  type RoomState,
  type PointInTimeFilter,
} from '#room'
import { encodeRoomPosition } from '../envelope.js'
import { isRefusal, type Refusal } from '../refusal.js'
import { createRequestLookup, type RequestAttribution } from './request-lookup.js'
import type { LoadedSegment, RoomReader } from './room-reader.js'

interface OwnersQuery extends PointInTimeFilter {
  /** Default: no limit, because an incomplete owner trail is of little use in an audit. */
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}

/** An entry in a room's owner trail. It includes the requester and the reason if the change was requested through this service. */
type OwnersItem = Omit<OwnerTrailItem, 'revision'> & RequestAttribution & { readonly position: string }

export interface OwnersPage extends Page<OwnersItem> {
  readonly continuous: boolean
  readonly gaps: readonly OwnerGap[]
  readonly notes?: readonly string[]
}

/** Builds a page of a room's owners in chronological order, including any gaps in the owner trail. */
export const buildOwnerPage = (
  roomId: string,
  room: RoomState,
  entries: readonly OwnerTrailEntry[],
  { limit = Infinity, cursor, ...asOf }: OwnersQuery,
): OwnersPage | Refusal => {
  const trail = buildTrail({ room, entries, lifecycle: room.emptied }, asOf)
  const start = cursor === undefined ? 0 : findStartIndex(trail.items, room, cursor)
  return start === undefined ? { refused: 'bad-cursor' } : toPage(roomId, [trail], trail.items.slice(start), limit)
}

/**
 * Stream segments in which the time of an owner change is uncertain are read one by one, up to this limit. Above the limit, the whole
 * stream is read instead.
 */
const maxUncertainRanges = 20

/**
 * Returns the same page as `buildOwnerPage` without loading the whole room. It reads only the stream segments that the page covers, plus
 * those in which the time of an owner change is uncertain.
 */
export const readOwnerPage = async (
  reader: RoomReader<OwnerTrailEntry>,
  roomId: string,
  query: OwnersQuery,
): Promise<OwnersPage | Refusal> => {
  const { limit = Infinity, cursor } = query
  const readFromFullRoom = async (): Promise<OwnersPage | Refusal> => {
    const fullRoom = await reader.readAll()
    return isRefusal(fullRoom) ? fullRoom : buildOwnerPage(roomId, fullRoom.room, fullRoom.entries, query)
  }
  const cursorKey = cursor === undefined ? [0] : decodeListCursor(cursor, ['count', 'text'])
  const uncertainRanges = reader.uncertainRanges()
  if (limit === Infinity || !cursorKey || uncertainRanges.length > maxUncertainRanges) {
    return readFromFullRoom()
  }

  const trails: Trail[] = []
  const remaining: AttributedItem[] = []
  for (let next = cursorKey[0], span = 2 * limit; next < Infinity && remaining.length <= limit; span *= 2) {
    const segment = await reader.read({ by: 'revision', first: next, last: next + span })
    if (isRefusal(segment)) {
      return segment
    }
    const trail = buildTrail(segment, query)
    const start = trails.length > 0 || cursor === undefined ? 0 : findStartIndex(trail.items, segment.room, cursor)
    if (start === undefined) {
      return { refused: 'bad-cursor' }
    }
    trails.push(trail)
    remaining.push(...trail.items.slice(start))
    next = segment.to?.revision ?? Infinity
  }
  for (const range of uncertainRanges) {
    if (trails.some((trail) => covers(trail, range))) {
      continue
    }
    const segment = await reader.read(range)
    if (isRefusal(segment)) {
      return segment
    }
    trails.push(buildTrail(segment, query))
  }
  trails.sort((a, b) => startOf(a) - startOf(b))
  // Segments can overlap if the index changed between two reads.
  const areDisjoint = trails.every((trail, index) => index === 0 || startOf(trail) >= endOf(trails[index - 1]!))
  return areDisjoint ? toPage(roomId, trails, remaining, limit) : readFromFullRoom()
}

type AttributedItem = OwnerTrailItem & RequestAttribution
/** The owner trail of one segment of a room's stream. */
type Trail = ReturnType<typeof buildTrail>

const startOf = ({ from }: RoomSegment): number => from?.revision ?? 0
const endOf = ({ to }: RoomSegment): number => to?.revision ?? Infinity
const covers = ({ from, to }: RoomSegment, { by, first }: Pick<SegmentRequest, 'by' | 'first'>): boolean =>
  (from?.[by] ?? 0) <= first && first < (to?.[by] ?? Infinity)

const buildTrail = ({ from, to, room, entries, lifecycle }: LoadedSegment<OwnerTrailEntry>, { at, knownAt }: PointInTimeFilter) => {
  const { items, gaps } = readOwnerTrail(entries, { at, knownAt }, lifecycle)
  const findRequest = createRequestLookup(room)
  const notes = describeOwnerGaps(items).map(({ text }) => text)
  return { from, to, items: items.map((item): AttributedItem => ({ ...item, ...findRequest(item.operationId) })), gaps, notes }
}

/**
 * Builds a page of the owner trail.
 * @param remaining are the items that follow the previous page
 */
const toPage = (roomId: string, trails: readonly Trail[], remaining: readonly AttributedItem[], limit: number): OwnersPage => {
  const pageItems = remaining.slice(0, limit)
  const last = pageItems.at(-1)
  const gaps = trails.flatMap((trail) => trail.gaps)
  const notes = trails.flatMap((trail) => trail.notes)
  return {
    items: pageItems.map(({ revision, ...item }) => ({ ...item, position: encodeRoomPosition(roomId, revision) })),
    continuous: gaps.length === 0,
    gaps,
    ...(notes.length > 0 && { notes }),
    nextCursor: last && remaining.length > limit ? encodeListCursor(last.revision, last.link) : null,
  }
}

/**
 * Returns the index after the item that the cursor points to, or undefined if the cursor is invalid. The cursor includes the item's `link`
 * field, because one event can produce two items: one for the new owner, and one for a previous owner that no earlier event reported.
 */
const findStartIndex = (items: readonly OwnerTrailItem[], room: RoomState, cursor: string): number | undefined => {
  const cursorKey = decodeListCursor(cursor, ['count', 'text'])
  if (cursorKey) {
    return items.findIndex(({ revision, link }) => revision === cursorKey[0] && link === cursorKey[1]) + 1 || undefined
  }
  // Support older cursor formats. Release 965de60 encoded the event ID and the `link` field, and release 9db1f1e only the event ID.
  const [eventId, link]: readonly (string | undefined)[] =
    decodeListCursor(cursor, ['text', 'text']) ?? decodeListCursor(cursor, ['text']) ?? []
  const startIndex = items.findIndex((item) => item.eventId === eventId && (link === undefined || item.link === link)) + 1
  const isErased = eventId !== undefined && room.facts.some(({ metadata }) => metadata.erasure)
  return startIndex > 0 || isErased ? startIndex : undefined
}
