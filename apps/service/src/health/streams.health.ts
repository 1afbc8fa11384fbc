import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import type { HealthCheck, HealthResult } from '#platform'
import { ROOM_INDEX } from '../infrastructure/tokens.js'

/**
 * Counts the room streams that someone else has changed. They affect only their own rooms, so the instance stays ready. The streams are
 * named in `GET /v1/status` instead of here, because this endpoint is public.
 */
@Injectable()
export class StreamsHealthCheck implements HealthCheck {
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
