import type { Feed, FeedLocation } from '#feed'
import { toUtcTimestamp } from '#ledger'
import type { ApiRefusal } from '../common/errors/refusals.js'

/** In characters. It exceeds the length of any real cursor, which contains a room ID of up to 48 bytes. */
export const maxCursorLength = 200

/**
 * Resolves a cursor, `start`, `now`, or a time to a position in the feed. A time resolves to the position just before the first event that
 * was recorded at or after that time.
 * @param field The request field that a refusal names.
 */
export const resolveCursor = async (feed: Feed, cursor: string, field: string): Promise<FeedLocation | ApiRefusal> => {
  const time = toUtcTimestamp(cursor)
  if (time !== null) {
    return feed.locateTime(time)
  }
  const located = await feed.locate(cursor)
  return located.ok ? located.place : { refused: 'bad-place', field, problem: located.problem }
}
