import { ApiSchema } from '@nestjs/swagger'
import { OptionalString } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'SecretBody' })
export class RotateSecretDto {
  /** The request body is optional. */
  static readonly isOptional = true

  @OptionalString(100, 'The new signing secret: `whsec_` followed by 24 to 64 bytes in base64. Default: a generated secret.')
  secret?: string
}
