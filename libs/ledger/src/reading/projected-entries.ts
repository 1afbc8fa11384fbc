import { setTimeout as sleep } from 'node:timers/promises'
import { Backoff } from '#async'
import { type RecordedEvent } from '#store'
import type { Projections } from '#store/projections'
import type { RoomState } from '#room'
import type { Refusal } from '../refusal.js'
import { maxCatchUpWaitMs } from './position-waiter.js'

export interface ProjectedEntry {
  readonly eventId: string
  readonly revision: number
}

export interface ProjectionTarget {
  readonly emitted: 'roomHistory' | 'ownerTrail'
  readonly roomId: string
}

/** The backoff range for polling a projection's output. */
const [firstPauseMs, maxPauseMs] = [2, 50]

export type ProjectionReader = Pick<Projections, 'readEmitted' | 'readEmittedFor'>

/**
 * Reads the entries that a projection emitted for a room's events, in the order in which they were stored. Entries for duplicate events
 * are omitted. If the projection does not catch up within 5 s, this returns a `Refusal` instead of an incomplete list.
 * @param events are the events that were used to build `room`. Default: the room's whole stream.
 */
export const readProjectedEntries = async <Entry extends ProjectedEntry>(
  projections: ProjectionReader,
  { emitted, roomId }: ProjectionTarget,
  room: RoomState,
  events?: readonly RecordedEvent[],
): Promise<readonly Entry[] | Refusal> => {
  const stream = `${emitted}-${roomId}`
  const factIds = new Set(room.facts.map(({ id }) => id))
  // Entries can be missing if the server's projection is behind, or if a rebuild starts during the read.
  const readIfComplete = async (): Promise<readonly Entry[] | undefined> => {
    const emittedData = events
      ? await projections.readEmittedFor(stream, events)
      : await Array.fromAsync(projections.readEmitted(stream), ({ data }) => data)
    // Ignore entries that were emitted after the room was loaded. The next read includes them.
    const entries = (emittedData as unknown as readonly Entry[]).filter(
      ({ revision, eventId }) => revision <= room.factRevision && factIds.has(eventId),
    )
    return new Set(entries.map(({ eventId }) => eventId)).size === factIds.size ? entries : undefined
  }
  const entries = (await readIfComplete()) ?? ((await waitForLastFact(projections, stream, room)) ? await readIfComplete() : undefined)
  return entries ?? { refused: 'not-caught-up' }
}

/**
 * Waits until the projection has processed the room's latest state change. Entries are emitted in stream order, so only the last entry has
 * to be checked.
 */
const waitForLastFact = async (projections: ProjectionReader, stream: string, { factRevision }: RoomState): Promise<boolean> => {
  const deadline = performance.now() + maxCatchUpWaitMs
  const backoff = new Backoff({ initialMs: firstPauseMs, maxMs: maxPauseMs })
  for (;;) {
    for await (const { data } of projections.readEmitted(stream, { direction: 'backwards', limit: 1 })) {
      if ((data as { revision: number }).revision >= factRevision) {
        return true
      }
    }
    const pauseMs = backoff.next()
    if (performance.now() + pauseMs > deadline) {
      return false
    }
    await sleep(pauseMs)
  }
}
