import { hash } from 'node:crypto'
import type { SerializedJson } from '#formats'
import { memoizeByObject } from './memoize.js'
import type { PresentedRoom } from './room.presenter.js'

/**
 * Returns the `ETag` of a room. It is based on the revision of the newest vendor-reported event, so that merely recording a request does
 * not invalidate an `If-Match`. Pending operations, statistics from a command's response, and erasures also change the response body.
 * They are hashed into a suffix, so that a client never gets a 304 for stale data.
 */
export const roomEtag = ({ revision, pendingOperations, statistics, statisticsSource, erasures }: PresentedRoom): string => {
  const commandStatistics = statisticsSource === 'command' ? statistics : null
  if (pendingOperations.length === 0 && !commandStatistics && erasures === undefined) {
    return `"${revision}"`
  }
  const suffix = hash('sha256', JSON.stringify([pendingOperations, commandStatistics, erasures])).slice(0, 8)
  return `"${revision}.p${suffix}"`
}

/**
 * Returns the `ETag` of a list page. It is a hash of the page, so changes to other rooms do not affect it. It never satisfies
 * `If-Match`.
 */
export const listEtag = memoizeByObject((page: SerializedJson<unknown>) => `"list.${hash('sha256', page.text).slice(0, 24)}"`)

/** Returns the revision in an unquoted entity tag, or undefined if the tag is not a room ETag. */
export const parseRoomEtag = (tag: string): number | undefined => {
  const digits = /^(\d{1,15})(\.p[\da-f]+)?$/.exec(tag)?.[1]
  return digits === undefined ? undefined : Number(digits)
}
