import { ApiSchema } from '@nestjs/swagger'
import { mentionPolicies, type MentionPolicy } from '#ledger'
import { NotBlank, RequiredIdentifier } from '../../common/dto/body-fields.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'
import { QueryBoolean } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'ErasureBody' })
export class EraseAccountDto {
  @RequiredIdentifier(1024, 'The vendor account to erase')
  account: string

  @NotBlank()
  @RequiredIdentifier(1024, 'The reason for the erasure. It is stored permanently, so it must not contain the account ID')
  reason: string

  @OptionalEnum(
    mentionPolicies,
    'Whether to replace or keep the account ID where it appears as a word in a room ID or in free text. Such a match may be a coincidence. The default is `replace` if the ID is at least 8 bytes long in UTF-8, and `keep` otherwise.',
  )
  mentions?: MentionPolicy
}

export class EraseAccountOptionsDto {
  @QueryBoolean(
    'Return the counts, the first 100 mentions, and anything that blocks the erasure. A dry run changes nothing and does not record the account.',
  )
  dryRun?: boolean
}
