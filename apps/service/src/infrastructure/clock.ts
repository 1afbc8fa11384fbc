import { Injectable } from '@nestjs/common'
import { VendorClock } from '#live-engine'
import { createClock } from '#store'

@Injectable()
export class Clock {
  private source = createClock()
  private startupOffsetMs = Date.now() - performance.now()

  /** Returns the current time in RFC 3339. Until `restart`, it never decreases, even if the system clock is set back. */
  readonly now = (): string => this.source.timestamp()

  /** The one estimate of the vendor's clock. Its offsets refer to `now`. */
  readonly vendor = new VendorClock(() => this.source.now())

  /** Returns the latest time that the vendor's clock can show now by the estimate, in RFC 3339. */
  latestVendorTime(): string {
    return new Date(this.source.now() + this.vendor.getOffset().latestMs).toISOString()
  }

  /** How far the system clock was ahead at startup, if it is right now. */
  get startupLeadMs(): number {
    return this.startupOffsetMs + performance.now() - Date.now()
  }

  /** Continues from the system clock, as a new process would. */
  restart(): void {
    this.source = createClock()
    this.startupOffsetMs = Date.now() - performance.now()
  }
}
