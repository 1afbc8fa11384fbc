import { feedEventTypes } from '#feed'
import { OptionalString, QueryEnumList } from '../../common/dto/query-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'

export class EventFilterDto {
  @OptionalString(
    maxCursorLength,
    'Return events after this position: a cursor, `start` (default), or `now`. You can also pass a timestamp to get events recorded at or after that time.',
  )
  after?: string

  @QueryEnumList(feedEventTypes, 'Return only events of these types (by default, all except `SeatsChanged` and `PresenceChanged`)')
  types?: string[]

  @OptionalRoomId('Return only events for this room.')
  roomId?: string
}
