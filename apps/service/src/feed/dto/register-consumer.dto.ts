import { ApiSchema } from '@nestjs/swagger'
import { feedEventTypes } from '#feed'
import { OptionalEnumArray } from '../../common/dto/body-fields.js'
import { RequiredFeedPosition } from './feed-position.js'

@ApiSchema({ name: 'ConsumerBody' })
export class RegisterConsumerDto {
  @RequiredFeedPosition('Where the consumer begins reading: `start`, `now` (new events only), a cursor (exclusive), or a timestamp.')
  from: string

  @OptionalEnumArray(feedEventTypes, 'Event types to receive. Default: all except `SeatsChanged` and `PresenceChanged`.')
  types?: string[]
}
