import { ApiSchema } from '@nestjs/swagger'
import { RequiredIdentifier } from '../../common/dto/body-fields.js'
import { QueryBoolean } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'ErasureBody' })
export class EraseAccountDto {
  @RequiredIdentifier(1024, 'The vendor account to erase')
  account: string

  @RequiredIdentifier(1024, 'Why the account is erased. The reason is stored permanently, so it must not contain the account')
  reason: string
}

export class EraseAccountOptionsDto {
  @QueryBoolean('Only count the events that name the account. Nothing is changed, and the account is not recorded.')
  dryRun?: boolean
}
