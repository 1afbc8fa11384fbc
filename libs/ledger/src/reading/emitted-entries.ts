import { setTimeout as pause } from 'node:timers/promises'
import { createBackoff, type RecordedEvent } from '#store'
import type { Projections } from '#store/projections'
import { asOf, type RoomState, type Standpoint } from '#room'
import { isRefusal, type Refusal } from '../refusal.js'
import type { RoomLedger } from '../room-ledger.js'
import { maxWaitMs } from './freshness.js'

export interface Entry {
  readonly eventId: string
  readonly revision: number
}

export interface EmittedFor {
  readonly emitted: 'roomHistory' | 'ownerTrail'
  readonly roomId: string
}

/** Milliseconds between two polls of a projection's output. */
const [firstPauseMs, maxPauseMs] = [2, 50]

export type Emitted = Pick<Projections, 'readEmitted' | 'readEmittedFor'>

/**
 * A room, and what a projection emitted for it. Refused where nothing can be shown from that standpoint, and where the projection
 * has not emitted all of the room within 5 s: no list is shorter than the truth.
 */
export const readEntries = async <Kind extends Entry>(
  { ledger, projections }: { ledger: RoomLedger; projections: Emitted },
  about: EmittedFor,
  { at, knownAt }: Standpoint,
): Promise<{ readonly room: RoomState; readonly entries: readonly Kind[] } | Refusal> => {
  const { roomId } = about
  const room = await ledger.load(roomId)
  if (!room.life) return ledger.unknown(roomId)
  const standpoint = { at, knownAt }
  if (asOf(room, standpoint).state.sorted.length === 0) return { refused: 'room-not-known-at', roomId, standpoint }
  const entries = await readEntriesOf<Kind>(projections, about, room)
  return isRefusal(entries) ? entries : { room, entries }
}

/**
 * The entries that a projection emitted for the facts of a room, in the order of recording. A fact that the room does not count, since it says what
 * another one said before it, has an entry all the same: it is left out.
 * @param events those that the room was folded from; default: all of its stream
 */
export const readEntriesOf = async <Kind extends Entry>(
  projections: Emitted,
  { emitted, roomId }: EmittedFor,
  room: RoomState,
  events?: readonly RecordedEvent[],
): Promise<readonly Kind[] | Refusal> => {
  const stream = `${emitted}-${roomId}`
  const counted = new Set(room.sorted.map(({ id }) => id))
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
const hasEmitted = async (projections: Pick<Projections, 'readEmitted'>, stream: string, { factRevision }: RoomState): Promise<boolean> => {
  const deadline = performance.now() + maxWaitMs
  const pauses = createBackoff(firstPauseMs, maxPauseMs)
  for (;;) {
    for await (const { data } of projections.readEmitted(stream, { direction: 'backwards', limit: 1 }))
      if ((data as { revision: number }).revision >= factRevision) return true
    const pauseMs = pauses.next()
    if (performance.now() + pauseMs > deadline) return false
    await pause(pauseMs)
  }
}
