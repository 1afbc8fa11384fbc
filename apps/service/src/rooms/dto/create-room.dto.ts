import { ApiSchema, IntersectionType, OmitType } from '@nestjs/swagger'
import { updateOnlyFields } from '#room'
import { int32Range, OptionalBoolean, OptionalIdentifier, OptionalInteger, RequiredIdentifier } from '../../common/dto/body-fields.js'
import { ReasonDto } from './reason.dto.js'
import { RoomInfoDto } from './room-info.dto.js'

/** The fields that can be set only when a room is created. */
class NewRoomDto {
  @RequiredIdentifier(48, 'The room ID')
  roomId: string

  @RequiredIdentifier(64, "The vendor's seat template, such as VideoDynamicGrid9Seats")
  seatTemplate: string

  @OptionalIdentifier(32, "The owner's account. Defaults to the admin account")
  owner?: string

  @OptionalInteger('Number of seats for the AudioSalon and Karaoke templates. A video template may override it.', {
    ...int32Range,
    minimum: 1,
  })
  maxSeatCount?: number

  @OptionalBoolean(
    "Enables stream mixing for large audiences. Defaults to true. For the AudioSalon and Karaoke templates, it defaults to false as in the vendor's own clients, unless isCloudRecordEnabled is true. It makes the room eligible for automatic recording and for paid mixing, and the vendor bills for both.",
  )
  isUnlimitedRoomEnabled?: boolean

  @OptionalBoolean(
    "Whether the vendor records the room. Takes effect only if isUnlimitedRoomEnabled is true. If omitted, the recording setting in the vendor's console applies.",
  )
  isCloudRecordEnabled?: boolean
}

@ApiSchema({ name: 'CreateRoomBody' })
export class CreateRoomDto extends IntersectionType(NewRoomDto, OmitType(RoomInfoDto, updateOnlyFields), ReasonDto) {}
