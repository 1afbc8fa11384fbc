import { Inject, Injectable } from '@nestjs/common'
import { restoresStream } from '#audit'
import { erasureJournalStream, type AccountErasureService } from '#ledger'
import { toOnAirStreamName, toRoomStreamName } from '#room'
import { readLastOwnEvent, type EventStore } from '#store'
import { ERASURES } from '../erasure/tokens.js'
import { EVENT_STORE } from '../infrastructure/tokens.js'

const maxWaitMs = 10_000

export interface RewriteWatch {
  /** The log position at which the last finished erasure or retention batch began, or -1. */
  readonly lastJobPosition: bigint
  /** Returns true if a later job has rewritten any of the watched events. */
  readonly isOvertaken: () => Promise<boolean>
}

/** Tells an export whether an erasure or retention, on any instance, has changed events while they were being read. */
@Injectable()
export class RewriteWatcher {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
  ) {}

  /**
   * Waits for unfinished jobs, because an erased event without its record would look as if it had been tampered with. Then watches one
   * room, or the whole log. Returns undefined on timeout.
   */
  async watch(roomId: string | undefined): Promise<RewriteWatch | undefined> {
    const deadline = performance.now() + maxWaitMs
    while (performance.now() < deadline) {
      const lastJobPosition = await this.readLastJobPosition()
      const isIdle = await this.erasures.waitForRecords(deadline - performance.now())
      const { version } = this.store.invalidation
      // An invalidation alone is not enough, because read models also signal rebuilds and jobs that have already finished.
      const hasNewJob = async (): Promise<boolean> => (await this.readLastJobPosition()) !== lastJobPosition
      if (isIdle && !(await hasNewJob())) {
        return { lastJobPosition, isOvertaken: async () => (await hasNewJob()) && this.isOutdated(version, roomId) }
      }
    }
    return undefined
  }

  private async isOutdated(version: number, roomId: string | undefined): Promise<boolean> {
    await this.store.syncRewrites()
    const { invalidation } = this.store
    if (roomId === undefined) {
      return invalidation.isOutdated(version)
    }
    return [toRoomStreamName(roomId), toOnAirStreamName(roomId), restoresStream].some((stream) => invalidation.isOutdated(version, stream))
  }

  private async readLastJobPosition(): Promise<bigint> {
    return (await readLastOwnEvent(this.store, erasureJournalStream))?.position ?? -1n
  }
}
