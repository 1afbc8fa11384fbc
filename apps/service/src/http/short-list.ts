import { decodeCursor, encodeCursor } from '#store'
import { type Page } from '#ledger'
import { OptionalNumber, OptionalText, usualLimit } from './fields.js'
import type { Refused } from './refusals.js'

/** Options of a list that is built whole for each page. */
export class ShortListQuery {
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500; default 50.') limit?: number
  @OptionalText(200, 'nextCursor of the page before.') cursor?: string
}

/** A page of a list that is short, and only grows at its end, if at all. */
export const pageOf = <Item>(all: readonly Item[], { limit = usualLimit, cursor }: ShortListQuery): Page<Item> | Refused => {
  const [from] = cursor === undefined ? [0] : (decodeCursor(cursor, ['count']) ?? [])
  if (from === undefined) return { refused: 'bad-cursor' }
  const next = from + limit
  return { items: all.slice(from, next), nextCursor: next < all.length ? encodeCursor(next) : null }
}
