import { Matches } from 'class-validator'
import { OptionalString } from '../../common/dto/query-fields.js'

export class StartOidcSignInDto {
  @OptionalString(2_000, 'The path on this service to open after signing in.')
  @Matches(/^\/(?![/\\])/, { message: 'to must be a path on this service, such as /rooms' })
  to?: string
}
