import { hash } from 'node:crypto'
import type { SerializedJson } from '#formats'
import type { RoomVersion } from '#ledger'
import type { CompletenessMarks } from './completeness.js'
import { memoizeByObject } from './memoize.js'
import type { PresentedRoom } from './room.presenter.js'

/**
 * Returns the `ETag` of a room. It is based on the revision of the latest event reported by the vendor, so storing a command does not cause
 * `If-Match` to fail. Pending operations, statistics returned by a command, and erasures also change the response body. The tag therefore
 * includes a hash of them, so that a client with stale data never gets a 304 response.
 */
export const roomEtag = (
  { revision, pendingOperations, statistics, statisticsSource, erasures }: PresentedRoom,
  generation?: string,
): string => {
  const version = generation === undefined ? revision : `${revision}.g${generation}`
  const commandStatistics = statisticsSource === 'command' ? statistics : null
  if (pendingOperations.length === 0 && !commandStatistics && erasures === undefined) {
    return `"${version}"`
  }
  const suffix = hash('sha256', JSON.stringify([pendingOperations, commandStatistics, erasures])).slice(0, 8)
  return `"${version}.p${suffix}"`
}

/** Gives a room's `ETag` another suffix while the response reports an inbox backlog. `If-Match` ignores the suffix. */
export const markRoomEtag = (etag: string, { inboxBacklog }: CompletenessMarks = {}): string =>
  inboxBacklog === undefined ? etag : etag.replace(/(\.p[\da-f]+)?"$/, `.p${hash('sha256', etag + inboxBacklog).slice(0, 8)}"`)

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

/** Returns the version in an unquoted entity tag, or undefined if the tag is not a room ETag. */
export const parseRoomEtag = (tag: string): RoomVersion | undefined => {
  const [, digits, generation] = /^(\d{1,15})(?:\.g([\da-f]+))?(?:\.p[\da-f]+)?$/.exec(tag) ?? []
  return digits === undefined ? undefined : { revision: Number(digits), generation }
}
