import type { Page } from '#ledger'
import { decodeListCursor, encodeListCursor } from '#store'
import type { ApiErrorResult } from '../errors/refusals.js'
import { OptionalString, QueryInteger } from './query-fields.js'
import { defaultPageSize } from './read.dto.js'

/** Paging parameters for a list that is short enough to build in full for each request. */
export class InMemoryPageDto {
  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500. Default: 50.')
  limit?: number

  @OptionalString(200, 'The `nextCursor` of the previous page.')
  cursor?: string
}

/** Returns one page of an in-memory list. The cursor is an offset, so the list must be append-only. */
export const paginate = <Item>(
  items: readonly Item[],
  { limit = defaultPageSize, cursor }: InMemoryPageDto,
): Page<Item> | ApiErrorResult => {
  const [start] = cursor === undefined ? [0] : (decodeListCursor(cursor, ['count']) ?? [])
  if (start === undefined) {
    return { refused: 'bad-cursor' }
  }
  const end = start + limit
  return { items: items.slice(start, end), nextCursor: end < items.length ? encodeListCursor(end) : null }
}
