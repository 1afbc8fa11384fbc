import { QueryTimeZone } from '../../common/dto/query-fields.js'
import { AsOfDto } from '../../common/dto/read.dto.js'
import { RequiredRoomId } from '../../common/dto/room-id-field.js'

/** The query parameters of the owner lookup and the owner report. */
export class OwnerLookupDto extends AsOfDto {
  @RequiredRoomId('Room ID.')
  roomId!: string

  @QueryTimeZone('The time zone used to display times in the summary sentence and the report')
  zone?: string
}
