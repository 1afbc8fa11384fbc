import type { Feed, FeedLocation } from '#feed'
import { parseApiTime } from '#formats'
import type { ApiErrorResult } from '../common/errors/refusals.js'

/** The maximum cursor length in characters. All valid cursors fit, even one that contains the longest possible room ID (48 bytes). */
export const maxCursorLength = 200

/**
 * Resolves a cursor, `start`, `now`, or a time to a position in the feed. A time resolves to the position just before the first event that
 * was recorded at or after that time.
 * @param field The name of the request field, for error messages.
 */
export const resolveCursor = async (feed: Feed, cursor: string, field: string): Promise<FeedLocation | ApiErrorResult> => {
  const time = parseApiTime(cursor)
  if (time !== null) {
    return feed.locateTime(time)
  }
  const located = await feed.locate(cursor)
  return located.ok ? located.place : { refused: 'bad-place', field, problem: located.problem }
}
