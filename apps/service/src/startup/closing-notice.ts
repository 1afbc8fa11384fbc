import { setTimeout as delay } from 'node:timers/promises'

/** The shipped proxies check `/health/callbacks` once a second. This leaves time for one check and for the requests sent before it. */
const noticeMs = 1_500
/** Without a check in this time, no proxy is polling often enough to see the notice. */
const pollingWindowMs = 3_000

/**
 * Tells a proxy that the port is about to close, by failing `/health/callbacks` while callbacks are still accepted. The operating system
 * resets a connection that arrives just as the port closes, and the proxy cannot send that callback again.
 */
export class ClosingNotice {
  private lastCheckedAt = -Infinity
  private noticePeriod: Promise<void> | undefined

  get isPosted(): boolean {
    return this.noticePeriod !== undefined
  }

  recordHealthCheck(): void {
    this.lastCheckedAt = performance.now()
  }

  /** Posts the notice if a proxy is polling, and resolves when the port may close. */
  async post(): Promise<void> {
    if (performance.now() - this.lastCheckedAt < pollingWindowMs) {
      this.noticePeriod ??= delay(noticeMs)
    }
    await this.noticePeriod
  }
}
