import { IntersectionType } from '@nestjs/swagger'
import type { BroadcastSort } from '#index'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, OptionalTime, QueryBoolean, QueryInteger } from '../../common/dto/query-fields.js'
import { PageDto } from '../../common/dto/read.dto.js'
import { BroadcastFilterDto } from './broadcast-selection.dto.js'

class BroadcastFiltersDto extends BroadcastFilterDto {
  @OptionalEnum(['live', 'ended'], 'Only broadcasts with this status. Default: both.')
  status?: 'live' | 'ended'

  @OptionalString(200, 'Only broadcasts that ended for this reason. Use a reason reported by the vendor, or `Superseded`.')
  cause?: string

  @QueryInteger(0, Number.MAX_SAFE_INTEGER, 'The smallest `secondsAtLeast` to include.')
  minSeconds?: number

  @OptionalTime('Only broadcasts with an event recorded at or after this time.')
  recordedSince?: string

  @OptionalEnum(
    ['startedAt', 'seconds', 'viewers', 'coins', '-startedAt', '-seconds', '-viewers', '-coins'],
    'The sort field. Prefix it with `-` for descending order. Default: -startedAt.',
  )
  sort?: BroadcastSort
}

export class ListBroadcastsDto extends IntersectionType(PageDto, BroadcastFiltersDto) {
  @OptionalEnum(['json', 'csv'], '`json` (the default) returns one page. `csv` returns all matches as one file.')
  format?: 'json' | 'csv'

  @QueryBoolean('Starts the CSV file with a byte order mark, so that Excel reads it as UTF-8.')
  bom?: boolean
}
