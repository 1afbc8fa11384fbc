import { QueryInteger } from '../../common/dto/query-fields.js'

export class LifeDto {
  /** A blank precondition must fail, and not be dropped. */
  static readonly keepsBlankValues = true

  @QueryInteger(
    1,
    Number.MAX_SAFE_INTEGER,
    'Sends the command only if the broadcast with this number is still live. Otherwise, the response is 412.',
  )
  life?: number
}
