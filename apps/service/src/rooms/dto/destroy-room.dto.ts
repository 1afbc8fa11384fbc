import { ReasonDto } from './reason.dto.js'

/** A DELETE request has no body, so the reason is a query parameter. */
export class DestroyRoomDto extends ReasonDto {
  /** A blank reason is recorded as sent, because it is part of the request that an `Idempotency-Key` identifies. */
  static readonly keepsBlankValues = true
}
