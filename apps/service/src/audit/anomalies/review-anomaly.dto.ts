import { applyDecorators } from '@nestjs/common'
import { ApiSchema } from '@nestjs/swagger'
import { type AnomalyKind, anomalyKinds } from '#room'
import { NotBlank, RequiredString } from '../../common/dto/body-fields.js'
import { OptionalEnum } from '../../common/dto/optional-field.js'

export const ReviewNoteField = (): PropertyDecorator =>
  applyDecorators(RequiredString(500, 'What the reviewer found. At most 500 characters.'), NotBlank())

@ApiSchema({ name: 'ReviewBody' })
export class ReviewAnomalyDto {
  @ReviewNoteField()
  note!: string

  @OptionalEnum(anomalyKinds, 'The kind of anomaly to review, if the event has more than one. Default: all of them.')
  kind?: AnomalyKind
}
