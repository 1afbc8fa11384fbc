// Query parameters that many read endpoints share.
import { OptionalPastTime, OptionalString, QueryBoolean, QueryInteger } from './query-fields.js'

export const defaultPageSize = 50

export class MinPositionDto {
  @OptionalString(
    400,
    'A `position` from an earlier response. The request waits up to 5 s for the write at that position to become visible.',
  )
  minPosition?: string
}

export class PageDto extends MinPositionDto {
  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500.')
  limit?: number

  @OptionalString(2000, 'The `nextCursor` of the previous page.')
  cursor?: string
}

export class CountDto {
  @QueryBoolean('Adds `total`, the number of matches on all pages.')
  count?: boolean
}

/** The parameters of a point-in-time query. `at` filters events by when they occurred, and `knownAt` by when they were recorded. */
export class AsOfDto {
  @OptionalPastTime('Use only events that occurred at or before this time (`occurredAt`).')
  at?: string

  @OptionalPastTime('Use only events that were recorded at or before this time (`recordedAt`).')
  knownAt?: string
}
