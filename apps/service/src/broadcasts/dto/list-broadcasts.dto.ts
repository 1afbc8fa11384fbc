import { IntersectionType } from '@nestjs/swagger'
import type { BroadcastSort } from '#index'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, OptionalTime } from '../../common/dto/query-fields.js'
import { CountDto, PageDto } from '../../common/dto/read.dto.js'
import { BroadcastFilterDto, EndingFilterDto } from './broadcast-selection.dto.js'

class BroadcastFiltersDto extends BroadcastFilterDto {
  @OptionalString(
    200,
    'Only broadcasts that ended for this reason: `DestroyByUser` or `DestroyBySystem` from the vendor, or `Superseded`. `ending` tells hosts from staff.',
  )
  cause?: string

  @OptionalTime('Only broadcasts with an event recorded at or after this time.')
  recordedSince?: string

  @OptionalEnum(
    ['startedAt', 'seconds', 'viewers', 'coins', '-startedAt', '-seconds', '-viewers', '-coins'],
    'The sort field. Prefix it with `-` for descending order. Default: -startedAt.',
  )
  sort?: BroadcastSort

  @OptionalEnum(['details'], 'Adds `ownerships`, `ownerChanges`, and `onAirPeriods` to each item, except in CSV.')
  include?: 'details'
}

export class ListBroadcastsDto extends IntersectionType(PageDto, BroadcastFiltersDto, EndingFilterDto, CsvFormatDto, CountDto) {}
