import { Injectable } from '@nestjs/common'
import { createClock } from '#store'

@Injectable()
export class Clock {
  /** Returns the current time in RFC 3339. It never decreases, even if the system clock is set back. */
  readonly now: () => string = createClock().timestamp
}
