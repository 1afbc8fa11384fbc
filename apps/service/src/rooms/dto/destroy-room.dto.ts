import { ReasonDto } from './reason.dto.js'

/** A DELETE request has no body, so the reason is a query parameter. */
export class DestroyRoomDto extends ReasonDto {
  /** A blank reason is stored as sent, because it counts when requests with the same `Idempotency-Key` are compared. */
  static readonly keepsBlankValues = true
}
