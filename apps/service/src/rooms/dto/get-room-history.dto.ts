import { IntersectionType } from '@nestjs/swagger'
import { roomEventTypes } from '#room'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalTime, QueryEnumList } from '../../common/dto/query-fields.js'
import { AsOfDto, PageDto } from '../../common/dto/read.dto.js'

class HistoryFiltersDto {
  @OptionalEnum(['asc', 'desc'], 'The sort direction. Events are sorted by when they were recorded. Default: asc.')
  order?: 'asc' | 'desc'

  @QueryEnumList(roomEventTypes, 'Only events of these types')
  types?: string[]

  @OptionalTime('Only events that occurred at or after this time.')
  from?: string

  @OptionalTime('Only events that occurred before this time.')
  to?: string

  @OptionalEnum(['operations'], 'Set to `operations` to include commands and their outcomes in addition to room changes.')
  include?: 'operations'
}

export class GetRoomHistoryDto extends IntersectionType(PageDto, AsOfDto, HistoryFiltersDto) {}
