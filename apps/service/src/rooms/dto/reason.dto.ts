import { OptionalString } from '../../common/dto/query-fields.js'

export class ReasonDto {
  @OptionalString(500, 'Why the change is made. It is stored for auditing. At most 500 characters.')
  reason?: string
}
