import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { HealthCheck, HealthResult } from '#platform'
import { ROOM_INDEX } from '../infrastructure/tokens.js'

/**
 * Counts the streams that were changed outside this service. The other streams still work, so the instance stays ready. This endpoint is
 * public, so the stream names appear only in `GET /v1/status`.
 */
@Injectable()
export class RoomStreamsHealthCheck implements HealthCheck {
  readonly name = 'streams'

  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async check(): Promise<HealthResult> {
    try {
      const problems = this.roomIndex.countStreamProblems()
      return { ok: true, detail: Object.keys(problems).length > 0 ? { state: 'affected', problems } : { problems } }
    } catch {
      return { ok: true, detail: { state: 'unknown', reason: 'the room index is unavailable' } }
    }
  }
}
