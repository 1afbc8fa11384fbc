import { ApiSchema } from '@nestjs/swagger'
import { RequiredIdentifier } from '../../common/dto/body-fields.js'
import { QueryBoolean } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'ErasureBody' })
export class EraseAccountDto {
  @RequiredIdentifier(1024, 'The vendor account to erase')
  account: string

  @RequiredIdentifier(1024, 'The reason for the erasure. It is stored permanently, so it must not contain the account ID')
  reason: string
}

export class EraseAccountOptionsDto {
  @QueryBoolean('Count the events that mention the account, without changing anything or logging the account ID.')
  dryRun?: boolean
}
