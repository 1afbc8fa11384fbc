import { decodeListCursor, encodeListCursor } from '#store'
import type { Page, SegmentRequest, RoomSegment } from '#index'
import {
  describeOwnerGaps,
  readOwnerTrail,
  type OwnerGap,
  type OwnerTrailEntry,
  type OwnerTrailItem,
  type RoomState,
  type AsOf,
} from '#room'
import { encodeRoomPosition } from '../envelope.js'
import { isRefusal, type Refusal } from '../refusal.js'
import { createRequestLookup, type RequestAttribution } from './request-lookup.js'
import type { LoadedSegment, RoomReader } from './room-reader.js'

interface OwnersQuery extends AsOf {
  /** Default: all of them, since a trail that is cut proves little. */
  readonly limit?: number | undefined
  readonly cursor?: string | undefined
}

/** An owner, with who asked for it and why where it was ours to ask for. */
type OwnersItem = Omit<OwnerTrailItem, 'revision'> & RequestAttribution & { readonly position: string }

export interface OwnersPage extends Page<OwnersItem> {
  readonly continuous: boolean
  readonly gaps: readonly OwnerGap[]
  readonly notes?: readonly string[]
}

/** The owners of a room in order, and the gaps between them. */
export const buildOwnerPage = (
  roomId: string,
  room: RoomState,
  entries: readonly OwnerTrailEntry[],
  { limit = Infinity, cursor, ...standpoint }: OwnersQuery,
): OwnersPage | Refusal => {
  const trail = trailIn({ room, entries, standing: undefined }, standpoint)
  const start = cursor === undefined ? 0 : placeOf(trail.items, room, cursor)
  return start === undefined ? { refused: 'bad-cursor' } : toPage(roomId, [trail], trail.items.slice(start), limit)
}

/** So many parts are read because something of them is not known. With more, the whole room is. */
const maxDoubtful = 20

/** The same, read from the lives that the page shows, and those of which something is not known. */
export const readOwnerPage = async (
  reader: RoomReader<OwnerTrailEntry>,
  roomId: string,
  query: OwnersQuery,
): Promise<OwnersPage | Refusal> => {
  const { limit = Infinity, cursor } = query
  const readWhole = async (): Promise<OwnersPage | Refusal> => {
    const whole = await reader.readAll()
    return isRefusal(whole) ? whole : buildOwnerPage(roomId, whole.room, whole.entries, query)
  }
  const place = cursor === undefined ? [0] : decodeListCursor(cursor, ['count', 'text'])
  const doubtful = reader.uncertainRanges()
  if (limit === Infinity || !place || doubtful.length > maxDoubtful) {
    return readWhole()
  }

  const trails: Trail[] = []
  const left: Item[] = []
  for (let next = place[0], span = 2 * limit; next < Infinity && left.length <= limit; span *= 2) {
    const part = await reader.read({ by: 'revision', first: next, last: next + span })
    if (isRefusal(part)) {
      return part
    }
    const trail = trailIn(part, query)
    const start = trails.length > 0 || cursor === undefined ? 0 : placeOf(trail.items, part.room, cursor)
    if (start === undefined) {
      return { refused: 'bad-cursor' }
    }
    trails.push(trail)
    left.push(...trail.items.slice(start))
    next = part.to?.revision ?? Infinity
  }
  for (const wanted of doubtful) {
    if (trails.some((trail) => holds(trail, wanted))) {
      continue
    }
    const part = await reader.read(wanted)
    if (isRefusal(part)) {
      return part
    }
    trails.push(trailIn(part, query))
  }
  trails.sort((a, b) => startOf(a) - startOf(b))
  // The index may have changed in between.
  const isApart = trails.every((trail, index) => index === 0 || startOf(trail) >= endOf(trails[index - 1]!))
  return isApart ? toPage(roomId, trails, left, limit) : readWhole()
}

type Item = OwnerTrailItem & RequestAttribution
/** The owners of some lives. */
type Trail = ReturnType<typeof trailIn>

const startOf = ({ from }: RoomSegment): number => from?.revision ?? 0
const endOf = ({ to }: RoomSegment): number => to?.revision ?? Infinity
const holds = ({ from, to }: RoomSegment, { by, first }: Pick<SegmentRequest, 'by' | 'first'>): boolean =>
  (from?.[by] ?? 0) <= first && first < (to?.[by] ?? Infinity)

const trailIn = ({ from, to, room, entries, standing }: LoadedSegment<OwnerTrailEntry>, { at, knownAt }: AsOf) => {
  const { items, gaps } = readOwnerTrail(entries, { at, knownAt }, standing)
  const asked = createRequestLookup(room)
  const notes = describeOwnerGaps(items).map(({ text }) => text)
  return { from, to, items: items.map((item): Item => ({ ...item, ...asked(item.operationId) })), gaps, notes }
}

/** @param left what follows the page before */
const toPage = (roomId: string, trails: readonly Trail[], left: readonly Item[], limit: number): OwnersPage => {
  const given = left.slice(0, limit)
  const last = given.at(-1)
  const gaps = trails.flatMap((trail) => trail.gaps)
  const notes = trails.flatMap((trail) => trail.notes)
  return {
    items: given.map(({ revision, ...item }) => ({ ...item, position: encodeRoomPosition(roomId, revision) })),
    continuous: gaps.length === 0,
    gaps,
    ...(notes.length > 0 && { notes }),
    nextCursor: last && left.length > limit ? encodeListCursor(last.revision, last.link) : null,
  }
}

/** Behind the last item given: two may have one event, where one is only named by it. */
const placeOf = (all: readonly OwnerTrailItem[], room: RoomState, cursor: string): number | undefined => {
  const place = decodeListCursor(cursor, ['count', 'text'])
  if (place) {
    return all.findIndex(({ revision, link }) => revision === place[0] && link === place[1]) + 1 || undefined
  }
  // Cursors of release 965de60 hold the id of the event and its link, those of 9db1f1e the id alone.
  const [eventId, link]: readonly (string | undefined)[] =
    decodeListCursor(cursor, ['text', 'text']) ?? decodeListCursor(cursor, ['text']) ?? []
  const found = all.findIndex((item) => item.eventId === eventId && (link === undefined || item.link === link)) + 1
  const isErased = eventId !== undefined && room.facts.some(({ metadata }) => metadata.erasure)
  return found > 0 || isErased ? found : undefined
}
