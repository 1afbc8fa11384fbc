import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { HealthCheck, HealthResult } from '#platform'
import { ROOM_INDEX } from '../infrastructure/tokens.js'

/** Reports the progress of the room index. A lagging index does not affect readiness, because list responses include the lag. */
@Injectable()
export class RoomIndexHealthCheck implements HealthCheck {
  readonly name = 'directory'

  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async check(): Promise<HealthResult> {
    const { caughtUp, position } = this.roomIndex.status()
    return { ok: true, detail: { caughtUp, position: String(position) } }
  }
}
