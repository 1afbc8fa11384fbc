import { OptionalPastTime, OptionalTime } from '../../common/dto/query-fields.js'
import { PageDto } from '../../common/dto/read.dto.js'

export class ListOnAirDto extends PageDto {
  @OptionalTime('Only periods that had not ended by this time.')
  from?: string

  @OptionalTime('Only periods that started before this time.')
  to?: string

  @OptionalPastTime('Only periods that contain this time.')
  at?: string
}
