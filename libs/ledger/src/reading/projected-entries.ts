import { setTimeout as sleep } from 'node:timers/promises'
import { Backoff, yieldIfBusy } from '#async'
import type { Projections } from '#store/projections'
import { toRoomStreamName, type RecordedFact } from '#room'
import type { Refusal } from '../refusal.js'
import { maxCatchUpWaitMs } from './position-waiter.js'
import { splitIntoRuns } from './timeline/segment-reader.js'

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

export type ProjectionReader = Pick<Projections, 'readEmittedFor'>

/** Thrown instead of returning an incomplete list of entries. */
class ProjectionBehindError extends Error {
  override readonly name = 'ProjectionBehindError'
}

/** Converts the error of `readProjectedEntries` to a `Refusal`. Any other error propagates. */
export const refuseIfProjectionIsBehind = (error: unknown): Refusal => {
  if (error instanceof ProjectionBehindError) {
    return { refused: 'not-caught-up' }
  }
  throw error
}

/**
 * Reads the entries that a projection emitted for some facts of a room, in recording order.
 * @throws ProjectionBehindError if the projection does not catch up within 5 s
 */
export const readProjectedEntries = async <Entry extends ProjectedEntry>(
  projections: ProjectionReader,
  target: ProjectionTarget,
  facts: readonly RecordedFact[],
): Promise<readonly Entry[]> => {
  const deadline = performance.now() + maxCatchUpWaitMs
  const backoff = new Backoff({ initialMs: firstPauseMs, maxMs: maxPauseMs })
  for (;;) {
    const entries = await readAvailableEntries<Entry>(projections, target, facts)
    // Entries are missing if the server's projection is behind, or if a rebuild starts during the read.
    if (entries.length === facts.length) {
      return entries
    }
    const pauseMs = backoff.next()
    if (performance.now() + pauseMs > deadline) {
      throw new ProjectionBehindError()
    }
    await sleep(pauseMs)
  }
}

const readAvailableEntries = async <Entry extends ProjectedEntry>(
  projections: ProjectionReader,
  { emitted, roomId }: ProjectionTarget,
  facts: readonly RecordedFact[],
): Promise<readonly Entry[]> => {
  const stream = toRoomStreamName(roomId)
  const sources = facts.map((fact) => ({ ...fact, stream })).toSorted((a, b) => a.revision - b.revision)
  const entriesByRevision = new Map<number, Entry>()
  for (const run of splitIntoRuns(sources, ({ revision }) => revision)) {
    await yieldIfBusy()
    for (const entry of (await projections.readEmittedFor(`${emitted}-${roomId}`, run)) as unknown as readonly Entry[]) {
      entriesByRevision.set(entry.revision, entry)
    }
  }
  return sources.flatMap(({ id, revision }) => {
    const entry = entriesByRevision.get(revision)
    return entry?.eventId === id ? [entry] : []
  })
}
