import { decodeListCursor, encodeListCursor } from '#store'
import type { Page } from '#index'
import {
  buildSegmentTimeline,
  hasUncertainPeriodBegun,
  withRejectedCommand,
  type OwnerGap,
  type OwnerTrailEntry,
  type OwnerTrailItem,
  type PointInTimeFilter,
} from '#room'
import { encodeRoomPosition } from '../common/envelope.js'
import type { Refusal } from '../common/refusal.js'
import { readOwnerships, readOwnershipsAroundTime, type OwnerTrailOptions } from './ownerships.js'
import { readProjectedEntries, type ProjectionReader } from './projected-entries.js'
import type { RequestAttribution } from './timeline/operation-index.js'
import { findSegmentOfRevision, getTimelineKnownAt, hasFactsAsOf, hasVendorRejection, type RoomTimeline } from './timeline/room-timeline.js'

interface OwnersQuery extends PointInTimeFilter {
  /** The maximum number of items per page. There is no limit by default, because an incomplete owner trail is of little use in an audit. */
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

/**
 * Reads a page of a room's owners in chronological order, with all gaps in the owner trail.
 * @param projections if omitted, the page is built directly from the room's facts
 */
export const readOwnerPage = async (
  current: RoomTimeline,
  query: OwnersQuery,
  projections?: ProjectionReader,
): Promise<OwnersPage | Refusal> => {
  const { roomId } = current
  const { at, knownAt } = query
  const timeline = await getTimelineKnownAt(current, knownAt)
  if (!hasFactsAsOf(timeline, query)) {
    return { refused: 'room-not-known-at', roomId, standpoint: { at, knownAt } }
  }
  const options: OwnerTrailOptions = {
    at,
    ...(projections && {
      readEntries: (facts) => readProjectedEntries<OwnerTrailEntry>(projections, { emitted: 'ownerTrail', roomId }, facts),
    }),
  }
  return buildPage(timeline, query, options)
}

const buildPage = async (
  timeline: RoomTimeline,
  { limit = Infinity, cursor, at }: OwnersQuery,
  options: OwnerTrailOptions,
): Promise<OwnersPage | Refusal> => {
  const start = cursor === undefined ? startOfTrail : await findStart(timeline, cursor, options)
  if (!start) {
    return { refused: 'bad-cursor' }
  }
  const items: OwnersItem[] = []
  let nextCursor: string | null = null
  let previous: OwnerTrailItem | undefined
  let { skipCount } = start
  for await (const ownerships of readOwnerships(timeline, { ...options, firstSegment: start.segment })) {
    const remaining = ownerships.slice(skipCount)
    const freeSlots = limit - items.length
    skipCount = 0
    for (const item of remaining.slice(0, freeSlots)) {
      items.push(toOwnersItem(timeline, item))
      previous = item
    }
    if (previous && remaining.length > freeSlots) {
      nextCursor = encodeListCursor(previous.revision, previous.link)
      break
    }
  }

  const caveats = timeline.segments
    .filter(({ ownerCaveats }) => ownerCaveats.length > 0)
    .flatMap(({ ownerCaveats }) => ownerCaveats)
    .filter((caveat) => hasUncertainPeriodBegun(caveat, at))
  const gaps = caveats.flatMap(({ gap }) => gap ?? [])
  const notes = caveats.map(({ note }) => note.text)
  return { items, continuous: gaps.length === 0, gaps, ...(notes.length > 0 && { notes }), nextCursor }
}

/** Reads the items of the owner trail that an owner lookup for the time `at` names as its evidence. */
export const readCitedOwners = async (timeline: RoomTimeline, at: string, evidence: readonly string[]): Promise<readonly OwnersItem[]> =>
  (await readOwnershipsAroundTime(timeline, at))
    .filter(({ eventId }) => evidence.includes(eventId))
    .map((item) => toOwnersItem(timeline, item))

const toOwnersItem = (timeline: RoomTimeline, { revision, ...stored }: OwnerTrailItem): OwnersItem => {
  const { roomId, operations } = timeline
  const item = hasVendorRejection(timeline, stored.operationId) ? withRejectedCommand(stored) : stored
  return Object.assign(item, operations.getAttribution(item.operationId), { position: encodeRoomPosition(roomId, revision) })
}

/**
 * Where a page of the owner trail starts. Reading begins at the timeline segment with the index `segment`, and skips the first `skipCount`
 * items. The skipped items always belong to a single segment.
 */
interface PageStart {
  readonly segment: number
  readonly skipCount: number
}

const startOfTrail: PageStart = { segment: 0, skipCount: 0 }

/**
 * Finds the place after the item that the cursor points to, or returns undefined if the cursor is invalid. The cursor includes the item's
 * `link` field, because one event can produce two items: one for the new owner, and one for a previous owner that no earlier event reported.
 *
 * A late fact can change the item's `link` or remove the item, so the place is defined by the item's event instead of the item itself.
 */
const findStart = async (timeline: RoomTimeline, cursor: string, options: OwnerTrailOptions): Promise<PageStart | undefined> => {
  const cursorKey = decodeListCursor(cursor, ['count', 'text'])
  if (!cursorKey) {
    return undefined
  }
  const [revision, link] = cursorKey
  const segment = findSegmentOfRevision(timeline, revision)
  if (segment < 0) {
    return undefined
  }
  const { snapshot, hasOwnerships } = timeline.segments[segment]!
  const { facts } = await timeline.reader.readSegment(timeline.roomId, timeline.segments[segment]!)
  const revisionsByTime = buildSegmentTimeline(snapshot, facts).map(({ fact }) => fact.revision)
  const cursorIndex = revisionsByTime.indexOf(revision)
  if (cursorIndex < 0) {
    return undefined
  }
  const earlierRevisions = new Set(revisionsByTime.slice(0, cursorIndex))
  const isBeforePage = (item: OwnerTrailItem): boolean =>
    item.revision === revision ? link !== 'inferred' || item.link === 'inferred' : earlierRevisions.has(item.revision)
  const firstBatch = hasOwnerships ? await readOwnerships(timeline, { ...options, firstSegment: segment }).next() : undefined
  const ownerships: readonly OwnerTrailItem[] = firstBatch?.value ?? []
  return { segment, skipCount: ownerships.filter(isBeforePage).length }
}
