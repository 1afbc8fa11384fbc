import { Controller, Get } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { singleFlight, withTimeout } from '#async'
import { RunTracker } from '#ledger/coverage'
import { Inbox } from '#ledger/inbox'
import { Public, RouteFlags } from '#platform'
import { callbacksUnavailableProblem } from '../callbacks/callback-responses.js'
import { StoreHealthCheck } from './store.health.js'

const storeTimeoutMs = 1_000

@ApiTags('operating')
@Public()
@Controller('health')
export class CallbackHealthController {
  private readonly checkStore = singleFlight(() => this.storeCheck.check(), { maxSharedMs: 1_000 })

  constructor(
    private readonly inbox: Inbox,
    private readonly runTracker: RunTracker,
    private readonly storeCheck: StoreHealthCheck,
  ) {}

  @RouteFlags({ unbounded: true })
  @Get('callbacks')
  @ApiOperation({
    summary: 'Check whether this instance can accept a callback',
    description: 'Passes while the store or the inbox can take a callback. Route callbacks by this check, and other requests by readiness.',
  })
  async getCallbackHealth(): Promise<{ status: string }> {
    const inboxProblem = this.inbox.findProblem()
    if (inboxProblem !== undefined) {
      const storeHealth = await withTimeout(storeTimeoutMs, this.checkStore).catch(() => undefined)
      if (!storeHealth?.ok) {
        // A proxy that sees this response turns callbacks away before they reach the service.
        this.runTracker.recordRejection()
        throw callbacksUnavailableProblem(inboxProblem, 'not-ready')
      }
    }
    return { status: 'ok' }
  }
}
