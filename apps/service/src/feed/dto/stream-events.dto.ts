import { IntersectionType } from '@nestjs/swagger'
import { IsString } from 'class-validator'
import { Optional } from '#platform'
import { OptionalString } from '../../common/dto/query-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'
import { EventFilterDto } from './event-filter.dto.js'

/** Query parameters for clients that cannot set headers. */
class HeaderFallbacksDto {
  @OptionalString(maxCursorLength, 'For clients that cannot send the `Last-Event-ID` header. The header takes precedence.')
  lastEventId?: string

  /** Authentication has already read this parameter. It is declared here so that validation does not reject it as unknown. */
  @Optional()
  @IsString()
  access_token?: string
}

export class StreamEventsDto extends IntersectionType(EventFilterDto, HeaderFallbacksDto) {}
