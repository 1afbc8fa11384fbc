import { ApiPropertyOptional } from '@nestjs/swagger'
import { ArrayMaxSize, IsArray, IsInt, Max, Min } from 'class-validator'
import { Optional } from '#platform'
import { int32Range, OptionalBoolean, OptionalStringWithMaxBytes, OptionalInteger } from '../../common/dto/body-fields.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'

/** The room attributes that clients can set. They are validated against the vendor's limits. */
export class RoomInfoDto {
  @OptionalStringWithMaxBytes(100, 'The name of the room')
  roomName?: string

  @OptionalInteger('The maximum number of members.', { ...int32Range, minimum: 1 })
  maxMemberCount?: number

  @OptionalBoolean('Mutes chat for everyone except the owner and the admins.')
  isMessageDisabled?: boolean

  @OptionalStringWithMaxBytes(200, 'The URL of the cover image')
  coverUrl?: string

  @ApiPropertyOptional({ type: 'array', items: { type: 'integer', ...int32Range }, maxItems: 3, description: 'Up to 3 integer tags.' })
  @Optional()
  @IsArray()
  @ArrayMaxSize(3)
  @IsInt({ each: true })
  @Min(int32Range.minimum, { each: true })
  @Max(int32Range.maximum, { each: true })
  category?: number[]

  @OptionalInteger('A status code that your application defines.')
  activityStatus?: number

  @OptionalBoolean('Whether the room appears in the public room list.')
  isPublicVisible?: boolean

  @OptionalEnum(['FreeToTake', 'ApplyToTake'], 'Whether members can take a seat freely or must apply for it.')
  takeSeatMode?: 'FreeToTake' | 'ApplyToTake'

  @OptionalStringWithMaxBytes(100, 'An announcement for the audience')
  notice?: string
}
