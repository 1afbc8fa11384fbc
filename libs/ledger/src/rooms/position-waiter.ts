import { setTimeout as sleep } from 'node:timers/promises'
import { Deadline } from '#async'
import type { RoomIndex } from '#index'
import { readFirstOwnEvent, type EventStore } from '#store'
import { decodePosition } from '../common/envelope.js'
import type { Refusal } from '../common/refusal.js'
import type { RoomLedger } from './room-ledger.js'
import { erasuresStream } from '../common/streams.js'

export interface ReadConsistencyBarrierDeps {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly roomIndex: Pick<RoomIndex, 'status' | 'waitFor'>
  /** How long a read waits for this instance's own writes. Default: 500. */
  readonly ownWritesWaitMs?: number | undefined
}

/** The data source for a response. The room streams (`ledger`) are always up to date, while the room index can lag. */
type ReadModel = 'ledger' | 'roomIndex'

/** The maximum time that a read waits for a read model or projection to catch up. */
export const maxCatchUpWaitMs = 5000
/** How long a position may be missing from the log before an erasure is considered as the cause. */
const erasureCheckDelayMs = 500
/** How often to check whether the event log has reached the requested position. */
const pollIntervalMs = 50

/**
 * Provides read-your-writes consistency. The returned function resolves when the read model has reached `minPosition`, a `position` from
 * an earlier response. It returns a `Refusal` if the position is invalid or is not reached by the deadline. It also waits up
 * to `ownWritesWaitMs` for this instance's own writes, and then lets the read proceed.
 */
export const createReadConsistencyBarrier = ({ store, ledger, roomIndex, ownWritesWaitMs = 500 }: ReadConsistencyBarrierDeps) => {
  /**
   * Returns true if any erasure has taken place. An erasure can rename a room's stream, so positions in the old stream can no longer be
   * found. Such positions are treated as already reached.
   */
  const hasAnyErasure = async (): Promise<boolean> => (await readFirstOwnEvent(store, erasuresStream)) !== undefined
  const findInLog = async (stream: string, revision: number, deadline: Deadline): Promise<bigint | undefined> => {
    const erasureCheckAt = performance.now() + erasureCheckDelayMs
    do {
      for await (const event of store.raw.readStream(stream, { from: revision, limit: 1 })) {
        return event.position
      }
      if (performance.now() > erasureCheckAt && (await hasAnyErasure())) {
        return -1n
      }
      await sleep(pollIntervalMs)
    } while (!deadline.hasPassed)
    return undefined
  }

  const waitForModel = async (model: ReadModel, position: bigint, timeoutMs: number): Promise<boolean> => {
    if (model === 'ledger' || roomIndex.status().position >= position) {
      return true
    }
    return roomIndex.waitFor(position, timeoutMs)
  }

  return async (
    model: ReadModel,
    minPosition?: string,
    deadline = new Deadline(maxCatchUpWaitMs),
    lastWrittenPosition = ledger.lastWrittenPosition(),
  ): Promise<Refusal | undefined> => {
    if (minPosition !== undefined) {
      const target = decodePosition(minPosition)
      if (!target) {
        return { refused: 'bad-position' }
      }
      const position = await findInLog(target.stream, target.revision, deadline)
      if (position === undefined || !(await waitForModel(model, position, deadline.remainingMs))) {
        return { refused: 'not-caught-up' }
      }
    }
    await waitForModel(model, lastWrittenPosition, Math.min(ownWritesWaitMs, deadline.remainingMs))
    return undefined
  }
}
export type ReadConsistencyBarrier = ReturnType<typeof createReadConsistencyBarrier>
