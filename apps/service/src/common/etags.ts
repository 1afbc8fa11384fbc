import { hash } from 'node:crypto'
import type { SerializedJson } from '#formats'
import { hashRoomExtras, type RoomTag } from '#ledger'
import type { CompletenessMarks } from './completeness.js'
import { memoizeByObject } from './memoize.js'
import type { PresentedRoom } from './room.presenter.js'

/**
 * Returns the `ETag` of a room. It is based on the revision of the latest event reported by the vendor, so a requester's own commands do
 * not make `If-Match` fail. Pending operations, statistics returned by a command, and erasures also change the response body. The tag therefore
 * includes a hash of them, so that a client with stale data never gets a 304 response.
 */
export const roomEtag = (room: PresentedRoom, generation?: string): string => {
  const version = generation === undefined ? room.revision : `${room.revision}.g${generation}`
  const suffix = hashRoomExtras(room)
  return suffix === undefined ? `"${version}"` : `"${version}.p${suffix}"`
}

/** Extends the suffix of a room's `ETag` while the response reports an inbox backlog. `If-Match` ignores the extension. */
export const markRoomEtag = (etag: string, { inboxBacklog }: CompletenessMarks = {}): string => {
  if (inboxBacklog === undefined) {
    return etag
  }
  const extension = hash('sha256', etag + inboxBacklog).slice(0, 8)
  return `${etag.slice(0, -1)}${etag.includes('.p') ? '' : '.p'}${extension}"`
}

/**
 * A gap can be found or resolved while the room stays the same. The room's `ETag` also serves `If-Match`, and does not change then, so
 * a request for such a room never returns 304.
 */
export const hasCoverageDoubt = ({ coverageGaps, resolvedGaps }: CompletenessMarks = {}): boolean =>
  resolvedGaps !== undefined || (coverageGaps !== undefined && coverageGaps.count > coverageGaps.briefRestarts)

const hashPage = memoizeByObject((page: SerializedJson<unknown>) => hash('sha256', page.text))

/**
 * Returns the `ETag` for one page of a list. It is a hash of the page content, so changes to rooms on other pages do not affect it.
 * It cannot be used with `If-Match`.
 */
export const listEtag = (page: SerializedJson<unknown>, marks: CompletenessMarks = {}): string => {
  const markFields = JSON.stringify(marks)
  const digest = markFields === '{}' ? hashPage(page) : hash('sha256', hashPage(page) + markFields)
  return `"list.${digest.slice(0, 24)}"`
}

/** Returns the parts of an unquoted entity tag, or undefined if the tag is not a room ETag. */
export const parseRoomEtag = (tag: string): RoomTag | undefined => {
  const [, digits, generation, suffix] = /^(\d{1,15})(?:\.g([\da-f]+))?(?:\.p([\da-f]+))?$/.exec(tag) ?? []
  return digits === undefined ? undefined : { revision: Number(digits), generation, suffix }
}
