import { setTimeout as pause } from 'node:timers/promises'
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

/** Milliseconds between two polls of a projection's output. */
const [firstPauseMs, maxPauseMs] = [2, 50]

export type ProjectionReader = Pick<Projections, 'readEmitted' | 'readEmittedFor'>

/**
 * The entries that a projection emitted for the facts of a room, in the order of recording. A fact that the room does not count, since it
 * says what another one said before it, has an entry all the same: it is left out. Refused where the projection has not emitted all of the
 * room within 5 s: no list is shorter than the truth.
 * @param events those that the room was folded from; default: all of its stream
 */
export const readProjectedEntries = async <Kind extends ProjectedEntry>(
  projections: ProjectionReader,
  { emitted, roomId }: ProjectionTarget,
  room: RoomState,
  events?: readonly RecordedEvent[],
): Promise<readonly Kind[] | Refusal> => {
  const stream = `${emitted}-${roomId}`
  const counted = new Set(room.facts.map(({ id }) => id))
  // A server's projection may be behind, and a rebuild that begins while they are read cuts them short.
  const readAll = async (): Promise<readonly Kind[] | undefined> => {
    const all = events
      ? await projections.readEmittedFor(stream, events)
      : await Array.fromAsync(projections.readEmitted(stream), ({ data }) => data)
    // Entries that were emitted since the room was read are shown from the next reading on.
    const entries = (all as unknown as readonly Kind[]).filter(
      ({ revision, eventId }) => revision <= room.factRevision && counted.has(eventId),
    )
    return new Set(entries.map(({ eventId }) => eventId)).size === counted.size ? entries : undefined
  }
  const entries = (await readAll()) ?? ((await hasEmitted(projections, stream, room)) ? await readAll() : undefined)
  return entries ?? { refused: 'not-caught-up' }
}

/** Waits for the newest fact: a projection emits one entry for each, in the order of recording. */
const hasEmitted = async (projections: ProjectionReader, stream: string, { factRevision }: RoomState): Promise<boolean> => {
  const deadline = performance.now() + maxCatchUpWaitMs
  const pauses = new Backoff({ initialMs: firstPauseMs, maxMs: maxPauseMs })
  for (;;) {
    for await (const { data } of projections.readEmitted(stream, { direction: 'backwards', limit: 1 })) {
      if ((data as { revision: number }).revision >= factRevision) {
        return true
      }
    }
    const pauseMs = pauses.next()
    if (performance.now() + pauseMs > deadline) {
      return false
    }
    await pause(pauseMs)
  }
}
