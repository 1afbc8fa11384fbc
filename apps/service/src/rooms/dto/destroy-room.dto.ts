import { IntersectionType } from '@nestjs/swagger'
import { LifeDto } from './life.dto.js'
import { ReasonDto } from './reason.dto.js'

/** A DELETE request has no body, so the reason is a query parameter. */
export class DestroyRoomDto extends IntersectionType(ReasonDto, LifeDto) {
  /** Keep a blank reason instead of dropping it, because the reason is used to compare requests that share an `Idempotency-Key`. */
  static readonly keepsBlankValues = true
}
