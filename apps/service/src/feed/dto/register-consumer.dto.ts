import { ApiSchema } from '@nestjs/swagger'
import { roomEventTypes } from '#room'
import { OptionalEnumArray, RequiredString } from '../../common/dto/body-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'

@ApiSchema({ name: 'ConsumerBody' })
export class RegisterConsumerDto {
  @RequiredString(
    maxCursorLength,
    'Where the consumer begins reading: `start`, `now` (new events only), a cursor (exclusive), or a timestamp.',
  )
  from: string

  @OptionalEnumArray(roomEventTypes, 'Event types to receive. Default: all.')
  types?: string[]
}
