import { Inject, Injectable } from '@nestjs/common'
import { createKeyedBatcher, Deadline, withTimeout } from '#async'
import type { RoomIndex } from '#index'
import { createReadConsistencyBarrier, maxCatchUpWaitMs, type ReadConsistencyBarrier, type Refusal, type RoomLedger } from '#ledger'
import { CallbackIntake, Inbox } from '#ledger/inbox'
import { type EventStore } from '#store'
import { calculateReadModelLag } from '../common/lag.js'
import { EVENT_STORE, OWN_WRITES_WAIT_MS, ROOM_INDEX, ROOM_LEDGER } from './tokens.js'

export interface IndexLag {
  /** How far the room index is behind the log, in events on SQLite and in bytes on EventStoreDB. Omitted if it is up to date. */
  readonly indexLag?: number
}

export interface RecordedUntil {
  /**
   * Present only if the request included `recordedSince`. To poll without missing changes, take this value from the first page and
   * send it as `recordedSince` in the next poll.
   */
  readonly recordedUntil?: string
}

/**
 * How much a response may lack.
 * - `records` are served at once, and marked if they are incomplete.
 * - `totals` wait for a rebuild of the index, because a dashboard shows the number without its mark.
 * - A `file` cannot carry a mark, so it waits for the inbox and for every event in the log.
 */
export type ResponseContent = 'records' | 'totals' | 'file'

export interface ReadOptions {
  readonly readsIndex: boolean
  /** The result comes from the event log, so it has no lag, but it is found through the index. */
  readonly looksUpInIndex?: boolean
  readonly content: ResponseContent
  readonly minPosition: string | undefined
  /** A poll with `recordedSince` waits for every event in the log, so it has no lag to report. */
  readonly isPoll?: boolean
  /** The response does not need the events of other instances, or no other instance can have recorded any. */
  readonly ignoresOtherInstances?: boolean
}

/** What one request's data lacks. */
export interface ReadShortfall {
  readonly inboxBacklog: number | undefined
  /** Returns how far the data that has been read so far may be behind the log, or undefined if it is complete. */
  readonly getLag: () => number | undefined
}

/** Lists are served from the index even if the store does not respond, so measuring the lag must not wait long for it. */
const headTimeoutMs = 250
/** How long a list waits for the events of other instances, before it reports a lag instead. */
const minEndOfLogWaitMs = 750
/** That wait is counted in steps. With one timer, a busy moment of this thread would use it up, and mark complete lists as lagging. */
const waitStepMs = 15

/** Makes queries wait for the events that were recorded before them, and reports when the room index is still behind. */
@Injectable()
export class ReadConsistencyService {
  private readonly waitForPosition: ReadConsistencyBarrier
  private readonly endOfLogWaitMs: number
  /** Concurrent requests share the next catch-up. The one in flight may have read the log before a write that they must include. */
  private readonly joinNextCatchUp = createKeyedBatcher<void, boolean>(async (_key, requests) => {
    const isCaughtUp = await this.catchUp().catch(() => false)
    return requests.map(() => isCaughtUp)
  })

  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    private readonly intake: CallbackIntake,
    private readonly inbox: Inbox,
    @Inject(OWN_WRITES_WAIT_MS) ownWritesWaitMs?: number,
  ) {
    this.waitForPosition = createReadConsistencyBarrier({ store, ledger, roomIndex, ownWritesWaitMs })
    this.endOfLogWaitMs = Math.max(minEndOfLogWaitMs, ownWritesWaitMs ?? 0)
  }

  /** True while the room index has not reached the end of the log since it was opened or reset. */
  get isIndexRebuilding(): boolean {
    return !this.roomIndex.status().caughtUp
  }

  /**
   * Waits for the data that a response needs, and measures what is still missing. It measures before the query, because an index or an inbox
   * that catches up during the query does not make the result complete.
   */
  async beginRead(options: ReadOptions, deadline = new Deadline(maxCatchUpWaitMs)): Promise<ReadShortfall | Refusal> {
    const { readsIndex, looksUpInIndex, content, minPosition, isPoll = false, ignoresOtherInstances = false } = options
    const isFile = content === 'file'
    if (isFile && !(await this.waitForInbox(deadline))) {
      return { refused: 'inbox-backlog' }
    }
    const inboxBacklog = isFile ? undefined : this.inbox.backlog.waiting || undefined
    const lastWrittenPosition = this.ledger.lastWrittenPosition()
    const waitsForOtherInstances = readsIndex && !isFile && !isPoll && !ignoresOtherInstances && this.store.isShared
    const mayLackOtherWrites = waitsForOtherInstances && !(await this.waitForEndOfLog(deadline))
    const refusal = await this.waitForPosition(
      readsIndex || looksUpInIndex ? 'roomIndex' : 'ledger',
      minPosition,
      deadline,
      lastWrittenPosition,
    )
    if (refusal) {
      return refusal
    }
    if (!readsIndex) {
      return { inboxBacklog, getLag: () => undefined }
    }
    const needsWholeLog = isFile || isPoll || (content === 'totals' && this.isIndexRebuilding)
    if (needsWholeLog && !(await this.roomIndex.catchUp(deadline.remainingMs))) {
      return { refused: 'not-caught-up' }
    }
    const startPosition = this.roomIndex.position()
    const { indexLag = 0 } = needsWholeLog ? {} : await this.indexLag(lastWrittenPosition, mayLackOtherWrites)
    // The position moves backward if a rebuild starts during the request.
    return { inboxBacklog, getLag: () => indexLag + calculateReadModelLag(this.roomIndex.position(), startPosition) || undefined }
  }

  /** Waits briefly until the index has the events of all instances. Returns false if that is not certain. */
  private async waitForEndOfLog(deadline: Deadline): Promise<boolean> {
    if (this.isIndexRebuilding) {
      return false
    }
    const catchUp = this.joinNextCatchUp('roomIndex')
    for (let waitedMs = 0; waitedMs < this.endOfLogWaitMs && !deadline.hasPassed; waitedMs += waitStepMs) {
      const isCaughtUp = await withTimeout(waitStepMs, () => catchUp, { fallback: undefined })
      if (isCaughtUp !== undefined) {
        return isCaughtUp
      }
    }
    return false
  }

  private async catchUp(): Promise<boolean> {
    // On an idle ledger, one small read is enough, even while the worker thread is busy with something else.
    const hasOwnWrites = this.roomIndex.position() >= this.ledger.lastWrittenPosition()
    if (hasOwnWrites && (await this.store.head()) <= this.roomIndex.position()) {
      return true
    }
    return this.roomIndex.readToEnd(maxCatchUpWaitMs)
  }

  /** Waits until the callbacks in the inbox are recorded. Returns false if that fails or takes too long. */
  async waitForInbox(deadline = new Deadline(maxCatchUpWaitMs)): Promise<boolean> {
    try {
      await withTimeout(deadline.remainingMs, () => this.intake.flush())
      return true
    } catch {
      return false
    }
  }

  /** Measures the lag of the room index. It queries the store only if the index may be behind. */
  async indexLag(requiredPosition = this.ledger.lastWrittenPosition(), mayLackOtherWrites = false): Promise<IndexLag> {
    const { position, caughtUp } = this.roomIndex.status()
    if (caughtUp && position >= requiredPosition && !mayLackOtherWrites) {
      return {}
    }
    const head = await withTimeout(headTimeoutMs, () => this.store.head()).catch(() => undefined)
    if (head === undefined) {
      return { indexLag: Math.max(1, calculateReadModelLag(position, requiredPosition)) }
    }
    const indexLag = calculateReadModelLag(this.roomIndex.status().position, head)
    return indexLag > 0 ? { indexLag } : {}
  }

  /**
   * Returns the `recordedUntil` timestamp for a list response. Call this before querying the list, so that the client's next poll
   * includes any changes made during the query. `beginRead` has waited for the index, so that poll misses no earlier event either.
   */
  recordedUntil(recordedSince: string | undefined): RecordedUntil {
    return recordedSince === undefined ? {} : { recordedUntil: this.roomIndex.recordedUntil() ?? recordedSince }
  }
}
