import { ApiSchema } from '@nestjs/swagger'
import { feedEventTypes } from '#feed'
import { OptionalEnumArray, OptionalInteger, RequiredString } from '../../common/dto/body-fields.js'
import { OptionalString } from '../../common/dto/query-fields.js'
import { OptionalStoredRoomId } from '../../common/dto/room-id-field.js'
import { RequiredFeedPosition } from '../../feed/dto/feed-position.js'
import { OptionalHeaders } from './headers-field.js'

@ApiSchema({ name: 'WebhookBody' })
export class SetWebhookDto {
  @RequiredString(2_000, 'The https:// URL that receives the events.')
  url: string

  @OptionalEnumArray(feedEventTypes, 'Event types to send. Default: all except `SeatsChanged` and `PresenceChanged`.')
  types?: string[]

  @OptionalStoredRoomId('Send only events for this room')
  roomId?: string

  @RequiredFeedPosition('Where to begin delivering events: `start`, `now`, a cursor (exclusive), or a timestamp.')
  from: string

  @OptionalInteger('Maximum number of events per delivery, from 1 to 500. By default, each delivery is one event rather than an array.', {
    minimum: 1,
    maximum: 500,
  })
  batch?: number

  @OptionalString(
    100,
    'The signing secret: `whsec_` followed by 24 to 64 bytes in base64. Default: a generated secret. It is returned only once.',
  )
  secret?: string

  @OptionalHeaders('Headers to send with each delivery, such as `Authorization`. A repeated request without them keeps the current ones.')
  headers?: Record<string, string>
}
