import { Inject, Injectable } from '@nestjs/common'
import type { RoomIndex } from '#index'
import { createPositionWaiter, maxCatchUpWaitMs, type PositionWaiter, type Refusal, type RoomLedger } from '#ledger'
import type { EventStore } from '#store'
import { calculateReadModelLag } from '../common/lag.js'
import { EVENT_STORE, ROOM_INDEX, ROOM_LEDGER } from './tokens.js'

export interface IndexLag {
  /** Present while the room index is behind the log. The unit is events on SQLite and bytes on EventStoreDB. */
  readonly indexLag?: number
}

export interface RecordedUntil {
  /**
   * Present if the request had `recordedSince`. To poll without missing changes, pass the first page's value as the next
   * `recordedSince`.
   */
  readonly recordedUntil?: string
}

/** Gives queries read-your-writes consistency (`minPosition`), and reports when the room index is behind. */
@Injectable()
export class ReadConsistencyService {
  private readonly waitForPosition: PositionWaiter

  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {
    this.waitForPosition = createPositionWaiter({ store, ledger, roomIndex })
  }

  /** Waits until the store has reached `minPosition`. Returns an error result if the position is invalid or is not reached in time. */
  waitForLedger(minPosition: string | undefined): Promise<Refusal | undefined> {
    return this.waitForPosition('ledger', minPosition)
  }

  /** Like `waitForLedger`, but for the room index. Without `minPosition`, it waits briefly for this instance's own writes. */
  waitForIndex(minPosition: string | undefined): Promise<Refusal | undefined> {
    return this.waitForPosition('roomIndex', minPosition)
  }

  /** Returns the `indexLag` field of a list response. It queries the store only if the index is known to be behind. */
  async indexLag(): Promise<IndexLag> {
    const { position, caughtUp } = this.roomIndex.status()
    if (caughtUp && position >= this.ledger.lastWrittenPosition()) {
      return {}
    }
    const head = await this.store.head()
    const indexLag = calculateReadModelLag(this.roomIndex.status().position, head)
    return indexLag > 0 ? { indexLag } : {}
  }

  /**
   * Returns the `recordedUntil` field of a list response. Call it before reading the list, so that the next poll finds any later
   * change.
   */
  async recordedUntil(recordedSince: string | undefined): Promise<RecordedUntil | Refusal> {
    if (recordedSince === undefined) {
      return {}
    }
    // If the index were behind, the next poll would skip the events that it has not processed yet.
    if (!(await this.roomIndex.catchUp(maxCatchUpWaitMs))) {
      return { refused: 'not-caught-up' }
    }
    return { recordedUntil: this.roomIndex.recordedUntil() ?? recordedSince }
  }
}
