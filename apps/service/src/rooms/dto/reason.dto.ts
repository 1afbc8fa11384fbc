import { OptionalString } from '../../common/dto/query-fields.js'

export class ReasonDto {
  @OptionalString(500, 'The reason for the change. It is stored for auditing. At most 500 characters.')
  reason?: string
}
