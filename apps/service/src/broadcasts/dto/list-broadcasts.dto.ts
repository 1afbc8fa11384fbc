import { IntersectionType } from '@nestjs/swagger'
import type { BroadcastSort } from '#index'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, OptionalTime, QueryBoolean, QueryEnumList, QueryInteger } from '../../common/dto/query-fields.js'
import { CountDto, PageDto } from '../../common/dto/read.dto.js'
import { BroadcastFilterDto, EndingFilterDto } from './broadcast-selection.dto.js'

class BroadcastFiltersDto extends BroadcastFilterDto {
  @OptionalString(
    200,
    'Only broadcasts that ended for this reason: `DestroyByUser` or `DestroyBySystem` from the vendor, `Superseded`, or another one that is on record. `ending` tells hosts from staff.',
  )
  cause?: string

  @QueryBoolean(
    "Adds other people's broadcasts in which `owner` was on air within the range, marked with `isCoHosted`. In CSV, those rows lack the totals, the guests, and the ending. Requires `owner`.",
  )
  coHosted?: boolean

  @OptionalTime('Only broadcasts with an event recorded at or after this time.')
  recordedSince?: string

  @OptionalEnum(
    [
      'startedAt',
      'endedAt',
      'seconds',
      'viewers',
      'coins',
      '-startedAt',
      '-endedAt',
      '-seconds',
      '-viewers',
      '-coins',
      'countedSeconds',
      '-countedSeconds',
    ],
    'The sort field. `countedSeconds` is `ownerSeconds` with `owner`, and otherwise the open time within the range. Prefix it with `-` for descending order. Default: -startedAt.',
  )
  sort?: BroadcastSort

  @QueryInteger(1, Number.MAX_SAFE_INTEGER, 'Only the broadcast with this number. Requires `roomId`.')
  life?: number

  @QueryEnumList(
    ['details', 'requester'],
    '`details` adds `ownerships`, `ownerChanges`, and `onAirPeriods` to each item, except in CSV. `requester` adds who ended a broadcast in the place of its host, and why, which the audit list always has',
  )
  include?: ('details' | 'requester')[]
}

export class ListBroadcastsDto extends IntersectionType(PageDto, BroadcastFiltersDto, EndingFilterDto, CsvFormatDto, CountDto) {}
