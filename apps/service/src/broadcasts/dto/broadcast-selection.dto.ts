import { initiators, type Initiator } from '#room'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import {
  OptionalTimeOrDate,
  QueryBoolean,
  QueryEnumList,
  QueryInteger,
  QueryTimeZone,
  RepeatableString,
} from '../../common/dto/query-fields.js'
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

/** The further filters of the broadcast list and summary. */
export class EndingFilterDto {
  @OptionalEnum(['live', 'ended'], 'Only broadcasts with this status. Default: both.')
  status?: 'live' | 'ended'

  @QueryEnumList(initiators, 'Only broadcasts with one of these kinds of `ending`')
  ending?: Initiator[]

  @QueryBoolean(
    "Only broadcasts that someone did (true) or did not (false) end in the host's place. With `owner`, one that this account ended itself is no takedown.",
  )
  takedown?: boolean

  @OptionalTimeOrDate('Only broadcasts that ended after this time. If the end is known only within bounds, the upper bound counts.')
  endedFrom?: string

  @OptionalTimeOrDate('Only broadcasts that ended at or before this time.')
  endedTo?: string
}
