import { ApiSchema } from '@nestjs/swagger'
import { NotBlank, RequiredIdentifier } from '../../common/dto/body-fields.js'

@ApiSchema({ name: 'ResumeRetentionBody' })
export class ResumeRetentionDto {
  @NotBlank()
  @RequiredIdentifier(2000, 'Why it is safe to continue, such as who has checked the legal holds')
  reason: string
}
