import { ApiSchema } from '@nestjs/swagger'
import { RequiredIdentifier } from '../../common/dto/body-fields.js'
import { ReasonDto } from './reason.dto.js'

@ApiSchema({ name: 'ChangeOwnerBody' })
export class ChangeOwnerDto extends ReasonDto {
  @RequiredIdentifier(32, "The new owner's account")
  newOwner: string
}
