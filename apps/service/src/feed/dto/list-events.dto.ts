import { IntersectionType } from '@nestjs/swagger'
import { EventFilterDto } from './event-filter.dto.js'
import { PollDto } from './poll.dto.js'

export class ListEventsDto extends IntersectionType(EventFilterDto, PollDto) {}
