import { ApiSchema } from '@nestjs/swagger'
import { OptionalString } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'SignInBody' })
export class SignInDto {
  @OptionalString(1_000, 'The secret of an API key.')
  apiKey?: string

  @OptionalString(16_000, 'An access token, instead of an API key.')
  token?: string
}
