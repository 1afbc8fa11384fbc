import { OptionalString, OptionalTimeOrDate, QueryInteger, QueryTimeZone } from '../../common/dto/query-fields.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'

/** The filters shared by the broadcast list and summary endpoints. */
export class BroadcastFilterDto {
  @OptionalTimeOrDate('Only broadcasts that had not ended by this time.')
  from?: string

  @OptionalTimeOrDate('Only broadcasts that started before this time.')
  to?: string

  @OptionalString(Infinity, 'Only broadcasts that this account owned for at least part of the time.')
  owner?: string

  @OptionalRoomId('Only broadcasts in this room.')
  roomId?: string

  @QueryInteger(0, Number.MAX_SAFE_INTEGER, 'Only broadcasts whose `secondsAtLeast` is at least this value.')
  minSeconds?: number

  @QueryTimeZone('The time zone that determines when each day begins')
  zone?: string
}
