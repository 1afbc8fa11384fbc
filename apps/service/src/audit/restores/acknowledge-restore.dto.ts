import { ApiSchema } from '@nestjs/swagger'
import { ValidateBy } from 'class-validator'
import { maxRestoreReasonBytes } from '#audit'
import { NotBlank, RequiredIdentifier } from '../../common/dto/body-fields.js'
import { OptionalTime } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'RestoreBody' })
export class AcknowledgeRestoreDto {
  @RequiredIdentifier(maxRestoreReasonBytes, 'Why events were lost. The reason is stored permanently and appears in every export')
  @NotBlank()
  reason!: string

  @ValidateBy({
    name: 'isPast',
    validator: {
      validate: (value) => typeof value !== 'string' || Date.parse(value) <= Date.now(),
      defaultMessage: () => '$property must not be in the future',
    },
  })
  @OptionalTime(
    'When the restored copy was made. Records the restore even if it was not detected, with a coverage gap from this time until now, and pauses retention.',
  )
  lostSince?: string
}
