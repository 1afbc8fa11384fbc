import { IntersectionType } from '@nestjs/swagger'
import type { RoomSort } from '#index'
import { int32Range } from '../../common/dto/body-fields.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, OptionalTime, QueryBoolean, QueryInteger, RepeatableString } from '../../common/dto/query-fields.js'
import { CountDto, PageDto } from '../../common/dto/read.dto.js'
import { RepeatableRoomId } from '../../common/dto/room-id-field.js'

class RoomFiltersDto {
  @OptionalEnum(['active', 'destroyed'], 'Only rooms with this status. Default: both.')
  status?: 'active' | 'destroyed'

  @RepeatableString('Only rooms that this account owns.')
  owner?: string | string[]

  @QueryInteger(int32Range.minimum, int32Range.maximum, 'Only rooms with this tag.')
  category?: number

  @QueryInteger(int32Range.minimum, int32Range.maximum, 'Only rooms with this activity status.')
  activityStatus?: number

  @QueryBoolean('Only public rooms, or only private rooms.')
  isPublicVisible?: boolean

  @OptionalTime(
    'Only rooms that changed at or after this time, according to the vendor. For polling, use `recordedSince` instead, because it also catches changes that were reported late.',
  )
  updatedSince?: string

  @OptionalTime('Only rooms with an event recorded at or after this time, regardless of when it occurred.')
  recordedSince?: string

  @OptionalString(200, 'Only rooms that have each word of this text in their ID, name, or owner.')
  q?: string

  @OptionalEnum(
    ['updatedAt', 'createdAt', 'roomId', '-updatedAt', '-createdAt', '-roomId'],
    'The sort field. Prefix it with `-` for descending order.',
  )
  sort?: RoomSort

  @RepeatableRoomId('Only the room with this ID.')
  roomId?: string | string[]
}

export class ListRoomsDto extends IntersectionType(PageDto, RoomFiltersDto, CountDto) {}
