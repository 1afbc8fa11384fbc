import { hash } from 'node:crypto'
import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import {
  erasureJournalStream,
  finishedBatchesStream,
  readLastRestoreMark,
  type AccountErasureService,
  type RetentionService,
} from '#ledger'
import { ledgerStreamName, readFirstOwnEvent, readLastOwnEvent, type EventStore } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { version } from '../../common/package-files.js'
import { ERASURES, RETENTION } from '../../erasure/tokens.js'
import { EVENT_STORE, ROOM_INDEX } from '../../infrastructure/tokens.js'
import type { GetFeedStatusDto } from '../dto/get-feed-status.dto.js'

const maxWaitMs = 5_000

export interface FeedStatus {
  /** Identifies the ledger. It stays the same through a restore or a migration. */
  readonly ledgerId: string
  /** The version of the service. Another version may compute rooms and broadcasts differently. */
  readonly version: string
  /** When the ledger was last restored from a backup. */
  readonly restoredAt: string | null
  /**
   * The number of erasures and retention batches that have begun.
   * @asType integer
   */
  readonly rewrites: number
  /**
   * The number of retention batches that have finished. When it grows, check your copy of each room with events before `expiredBefore`.
   * @asType integer
   */
  readonly retentionBatches: number
  /** The latest cutoff at which retention has emptied data. */
  readonly expiredBefore: string | null
  /**
   * The number of streams that the lists leave out, because an ACL denies reading them. Omitted if there are none. When it falls, read the
   * lists again.
   * @asType integer
   */
  readonly deniedStreams?: number | undefined
}

export class GetFeedStatusQuery extends Query<FeedStatus | ApiErrorResult> {
  constructor(readonly options: GetFeedStatusDto) {
    super()
  }
}

@QueryHandler(GetFeedStatusQuery)
export class GetFeedStatusHandler implements IQueryHandler<GetFeedStatusQuery> {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ERASURES) private readonly erasures: AccountErasureService,
    @Inject(RETENTION) private readonly retention: RetentionService,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  async execute({ options }: GetFeedStatusQuery): Promise<FeedStatus | ApiErrorResult> {
    // Count before waiting. A rewrite that begins after the wait then changes the next response.
    const rewrites = await this.countEvents(erasureJournalStream)
    if (options.waitForRewrites && !(await this.erasures.waitForRecords(maxWaitMs))) {
      return { refused: 'rewrite-running' }
    }
    const [firstEvent, restoreMark, retentionBatches] = await Promise.all([
      readFirstOwnEvent(this.store, ledgerStreamName),
      readLastRestoreMark(this.store),
      this.countEvents(finishedBatchesStream),
      this.retention.refresh(),
    ])
    return {
      // The event's ID itself is the secret that encrypts cursors.
      ledgerId: hash('sha256', `ledger ID ${firstEvent?.id}`).slice(0, 32),
      version,
      restoredAt: restoreMark?.restoredAt ?? null,
      rewrites,
      retentionBatches,
      expiredBefore: this.retention.expiredBefore() ?? null,
      deniedStreams: this.countDeniedStreams(),
    }
  }

  /** The feed works without the room index. A client that reads the lists again too early only waits for the index. */
  private countDeniedStreams(): number | undefined {
    try {
      return this.roomIndex.countStreamProblems()['access-denied']
    } catch {
      return undefined
    }
  }

  private async countEvents(stream: string): Promise<number> {
    return ((await readLastOwnEvent(this.store, stream))?.revision ?? -1) + 1
  }
}
