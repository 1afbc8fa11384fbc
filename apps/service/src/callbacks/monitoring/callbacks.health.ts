import { Injectable } from '@nestjs/common'
import type { HealthCheck, HealthResult } from '#platform'
import { ArrivalService } from './arrival.service.js'
import { CallbackMonitor } from './callback-monitor.js'
import { MissingCallbacksService } from './missing-callbacks.service.js'

/** Reports whether callbacks are arriving, and whether any appear to be missing. */
@Injectable()
export class CallbacksHealthCheck implements HealthCheck {
  readonly name = 'callbacks'
  readonly informational = true

  constructor(
    private readonly arrival: ArrivalService,
    private readonly monitor: CallbackMonitor,
    private readonly missingCallbacks: MissingCallbacksService,
  ) {}

  async check(): Promise<HealthResult> {
    await this.arrival.refreshConfig()
    const { state, unreportedChanges } = await this.missingCallbacks.summarize()
    const { isOutage, lastHour } = unreportedChanges
    const detail = { state, isOutage, unreportedChangesLastHour: lastHour, lastReceivedAt: this.monitor.lastReceived?.at ?? null }
    return { ok: state === 'connected', detail }
  }
}
