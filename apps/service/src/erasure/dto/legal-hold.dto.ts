import { ApiSchema } from '@nestjs/swagger'
import { holdScopes, type HoldScope } from '#ledger'
import { NotBlank, OptionalIdentifier, RequiredIdentifier } from '../../common/dto/body-fields.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { QueryBoolean } from '../../common/dto/query-fields.js'
import { OptionalStoredRoomId } from '../../common/dto/room-id-field.js'
import { InMemoryPageDto } from '../../common/dto/short-list.js'

@ApiSchema({ name: 'PlaceLegalHoldBody' })
export class PlaceLegalHoldDto {
  @OptionalStoredRoomId('The room to preserve. Send either `roomId` or `account`')
  roomId?: string

  @OptionalIdentifier(1024, 'The vendor account whose rooms and stored callbacks to preserve')
  account?: string

  @OptionalEnum(
    holdScopes,
    'For an account: `rooms` (the default) covers every room in which an event names it, and `broadcasts` only those broadcasts',
  )
  scope?: HoldScope

  @NotBlank()
  @RequiredIdentifier(2000, 'The reason for the hold, such as a case number')
  reason: string
}

export class PlaceLegalHoldOptionsDto {
  @QueryBoolean('Return what the hold would cover, with status 200, and place no hold.')
  dryRun?: boolean
}

@ApiSchema({ name: 'ReleaseLegalHoldBody' })
export class ReleaseLegalHoldDto {
  @NotBlank()
  @RequiredIdentifier(2000, 'The reason for the release')
  reason: string
}

export class ListLegalHoldsDto extends InMemoryPageDto {
  @QueryBoolean('`true` lists only active holds, and `false` only released ones. By default, both are listed.')
  active?: boolean
}
