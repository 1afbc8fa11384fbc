import { OptionalEnum } from '../../common/dto/optional-field.js'
import { OptionalString, QueryBoolean, QueryInteger } from '../../common/dto/query-fields.js'
import { OptionalRoomId } from '../../common/dto/room-id-field.js'
import { PeriodDto } from '../../common/dto/period.dto.js'

export class GetEvidenceDto extends PeriodDto {
  @OptionalRoomId('Only events of this room. Returns 404 if the room is not in the ledger.')
  roomId?: string

  @OptionalString(200, 'Only the broadcasts that this account owned for at least part of the time, with their commands.')
  account?: string

  @QueryInteger(1, Number.MAX_SAFE_INTEGER, 'Only this broadcast of `roomId`, with its commands, its totals, and its time on air.')
  life?: number

  @OptionalString(2000, 'The full text of an earlier checkpoint. The evidence then proves that the log grew from that checkpoint.')
  checkpoint?: string

  @OptionalEnum(['all', 'owner-changes'], '`owner-changes` discloses only owner changes and the requests for them. Default: `all`.')
  content?: 'all' | 'owner-changes'

  @QueryBoolean('Whether to include `verify.mjs`, which mail filters may block. Default: true.')
  script?: boolean
}
