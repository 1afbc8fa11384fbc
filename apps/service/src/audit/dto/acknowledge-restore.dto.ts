import { ApiSchema } from '@nestjs/swagger'
import { Matches } from 'class-validator'
import { maxRestoreReasonBytes } from '#audit'
import { RequiredIdentifier } from '../../common/dto/body-fields.js'

@ApiSchema({ name: 'RestoreBody' })
export class AcknowledgeRestoreDto {
  @RequiredIdentifier(maxRestoreReasonBytes, 'Why events were lost. The reason is stored permanently and appears in every export')
  @Matches(/\S/, { message: '$property must not be blank' })
  reason!: string
}
