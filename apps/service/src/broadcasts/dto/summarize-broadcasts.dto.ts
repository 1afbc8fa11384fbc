import { IntersectionType } from '@nestjs/swagger'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { QueryInteger, QueryTimeZone } from '../../common/dto/query-fields.js'
import { MinPositionDto } from '../../common/dto/read.dto.js'
import { BroadcastFilterDto } from './broadcast-selection.dto.js'

export class SummarizeBroadcastsDto extends IntersectionType(MinPositionDto, BroadcastFilterDto) {
  @OptionalEnum(['owner', 'day', 'room'], 'How to group the totals. Default: owner.')
  by?: 'owner' | 'day' | 'room'

  @QueryTimeZone('The time zone that defines a day for `by=day`')
  zone?: string

  @QueryInteger(1, 500, 'Maximum number of items to return, from 1 to 500. Default: 500.')
  limit?: number

  @QueryInteger(0, Number.MAX_SAFE_INTEGER, 'The `nextCursor` of the previous page.')
  cursor?: number
}
