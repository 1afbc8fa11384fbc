import { IntersectionType } from '@nestjs/swagger'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { QueryInteger } from '../../common/dto/query-fields.js'
import { EventFilterDto } from './event-filter.dto.js'
import { PollDto } from './poll.dto.js'

export class ListEventsDto extends IntersectionType(EventFilterDto, PollDto) {
  @QueryInteger(
    1,
    100,
    'Return only the newest matching events. The value is the number of events, from 1 to 100. `cursor` is then the end of the feed, and `after`, `limit`, and `wait` are ignored. The search runs backward and stops after scanning about 50,000 events.',
  )
  last?: number

  @OptionalEnum(['hasMore'], 'Adds `hasMore`. Use it to stop at the end of a busy feed, which never returns an empty page.')
  include?: 'hasMore'
}
