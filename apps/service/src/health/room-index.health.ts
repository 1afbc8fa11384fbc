import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { HealthCheck, HealthResult } from '#platform'
import { ROOM_INDEX } from '../infrastructure/tokens.js'
import { ReadModelMonitor } from './read-model-monitor.js'

/**
 * Reports the progress of the room index. A lagging or stuck index does not mark the instance as unready, because the instance would then
 * stop receiving callbacks. Clients can see the lag in list responses.
 */
@Injectable()
export class RoomIndexHealthCheck implements HealthCheck {
  readonly name = 'directory'

  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly monitor: ReadModelMonitor,
  ) {}

  async check(): Promise<HealthResult> {
    const { caughtUp, position } = this.roomIndex.status()
    return { ok: true, detail: { caughtUp, position: String(position), ...this.monitor.describe('directory') } }
  }
}
