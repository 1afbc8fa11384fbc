import { OptionalEnum } from '../../common/dto/optional-field.js'

export class GetPublicKeyDto {
  @OptionalEnum(['pem', 'vkey'], '`pem` (default), or `vkey` for the verifier key of C2SP signed notes.')
  format?: 'pem' | 'vkey'
}
