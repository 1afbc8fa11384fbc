import { setTimeout as pause } from 'node:timers/promises'
import type { RoomIndex } from '#index'
import type { EventStore } from '#store'
import { decodePosition } from '../envelope.js'
import type { Refusal } from '../refusal.js'
import type { RoomLedger } from '../room-ledger.js'
import { erasuresStream } from '../streams.js'

export interface PositionWaiterDeps {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly roomIndex: Pick<RoomIndex, 'status' | 'waitFor'>
}

/** The source of an answer: the rooms themselves, which are never behind, or the directory. */
type ReadModel = 'ledger' | 'directory'

/** Milliseconds that a read waits for what it may not do without. */
export const maxCatchUpWaitMs = 5000
/** Milliseconds that it waits for what this instance has written, if no position is named. */
const usualWaitMs = 500
/** Between two looks for a position in the log. */
const pauseMs = 50

/**
 * Holds a read back until its model has what the caller has already seen.
 * @returns `(model, minPosition?)`: resolves when the model is there. `minPosition` is a `position` out of an earlier answer, waited
 *   for up to 5 s; it is refused when it is not valid, or not reached in time. Without it the read goes on after half a second at most.
 */
export const createPositionWaiter = ({ store, ledger, roomIndex: directory }: PositionWaiterDeps) => {
  /** Of a room that may have another name since: what was erased lies far behind. */
  const isErased = async (): Promise<boolean> => {
    for await (const _ of store.readStream(erasuresStream, { limit: 1 })) {
      return true
    }
    return false
  }
  const findInLog = async (stream: string, revision: number, deadline: number): Promise<bigint | undefined> => {
    const patience = deadline - maxCatchUpWaitMs + usualWaitMs
    do {
      for await (const event of store.readStream(stream, { from: revision, limit: 1 })) {
        return event.position
      }
      if (performance.now() > patience && (await isErased())) {
        return -1n
      }
      await pause(pauseMs)
    } while (performance.now() < deadline)
    return undefined
  }

  const reach = async (model: ReadModel, position: bigint, deadline: number): Promise<boolean> => {
    if (model === 'ledger' || directory.status().position >= position) {
      return true
    }
    return directory.waitFor(position, Math.max(0, Math.ceil(deadline - performance.now())))
  }

  return async (model: ReadModel, minPosition?: string): Promise<Refusal | undefined> => {
    if (minPosition === undefined) {
      if (model === 'ledger') {
        return undefined
      }
      await reach(model, ledger.lastWrittenPosition(), performance.now() + usualWaitMs)
      return undefined
    }
    const wanted = decodePosition(minPosition)
    if (!wanted) {
      return { refused: 'bad-position' }
    }
    const deadline = performance.now() + maxCatchUpWaitMs
    const position = await findInLog(wanted.stream, wanted.revision, deadline)
    return position !== undefined && (await reach(model, position, deadline)) ? undefined : { refused: 'not-caught-up' }
  }
}
export type PositionWaiter = ReturnType<typeof createPositionWaiter>
