import { IntersectionType } from '@nestjs/swagger'
import { QueryInteger } from '../../common/dto/query-fields.js'
import { EventFilterDto } from './event-filter.dto.js'
import { PollDto } from './poll.dto.js'

export class ListEventsDto extends IntersectionType(EventFilterDto, PollDto) {
  @QueryInteger(
    1,
    100,
    'Return the newest matching events instead, from 1 to 100. `cursor` is then the end of the feed, and `after`, `limit`, and `wait` are ignored. The search stops going back after 50,000 events.',
  )
  last?: number
}
