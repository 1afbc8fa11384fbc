import { ApiSchema } from '@nestjs/swagger'
import { erasureLimits, mentionPolicies, type MentionPolicy } from '#ledger'
import { NotBlank, RequiredIdentifier } from '../../common/dto/body-fields.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { QueryBoolean } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'ErasureBody' })
export class EraseAccountDto {
  @RequiredIdentifier(erasureLimits.accountBytes, 'The vendor account to erase')
  account: string

  @NotBlank()
  @RequiredIdentifier(
    erasureLimits.reasonBytes,
    'The reason for the erasure. It is stored permanently, so it must not contain the account ID',
  )
  reason: string

  @OptionalEnum(
    mentionPolicies,
    'Whether to replace or keep the account ID where it appears as a word in a room ID or in free text. Such a match may be a coincidence. Without a choice, the mentions in the account’s own rooms and in the access log are replaced, and one in another room returns 409. Outside rooms, an ID of fewer than 8 bytes needs a choice too.',
  )
  mentions?: MentionPolicy
}

export class EraseAccountOptionsDto {
  @QueryBoolean(
    'Return the counts, the first 100 mentions, and anything that blocks the erasure. A dry run changes nothing and does not record the account.',
  )
  dryRun?: boolean
}
