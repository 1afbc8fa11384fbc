import { Injectable } from '@nestjs/common'

/** Tells long-running work that the service is stopping. Only `LifecycleService` calls `abort()`. */
@Injectable()
export class ShutdownSignal {
  private readonly controller = new AbortController()
  readonly signal: AbortSignal = this.controller.signal

  abort(): void {
    this.controller.abort()
  }
}
