import { OptionalTimeOrDate, QueryBoolean, QueryInteger, QueryTimeZone, RepeatableString } from '../../common/dto/query-fields.js'
import { RepeatableRoomId } from '../../common/dto/room-id-field.js'

/** The filters shared by the broadcast list, summary, and series. */
export class BroadcastFilterDto {
  @OptionalTimeOrDate('Only broadcasts that had not ended by this time.')
  from?: string

  @OptionalTimeOrDate('Only broadcasts that started before this time.')
  to?: string

  @RepeatableString('Only broadcasts that this account owned for at least part of the time.')
  owner?: string | string[]

  @RepeatableRoomId('Only broadcasts in this room.')
  roomId?: string | string[]

  @QueryInteger(0, Number.MAX_SAFE_INTEGER, 'Only broadcasts whose `secondsAtLeast` is at least this value.')
  minSeconds?: number

  @QueryTimeZone('The time zone that determines when each day begins')
  zone?: string

  @QueryBoolean('Rounds each duration to a whole second. Spreadsheets in languages with a decimal comma misread fractions.')
  wholeSeconds?: boolean
}
