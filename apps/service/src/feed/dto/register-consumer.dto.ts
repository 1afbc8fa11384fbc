import { ApiSchema } from '@nestjs/swagger'
import { roomEventTypes } from '#room'
import { OptionalEnumArray, RequiredString } from '../../common/dto/body-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'

@ApiSchema({ name: 'ConsumerBody' })
export class RegisterConsumerDto {
  @RequiredString(maxCursorLength, 'Where the consumer starts: `start`, `now` (after this request), after a cursor, or at a time.')
  from: string

  @OptionalEnumArray(roomEventTypes, 'Event types to receive. Default: all.')
  types?: string[]
}
