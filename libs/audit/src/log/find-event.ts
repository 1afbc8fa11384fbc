import type { EventStore, RecordedEvent } from '#store'
import type { CheckpointStream } from '../checkpoints/checkpoint-stream.js'
import { isStreamCovered } from '../leaf.js'
import type { AuditLog } from './audit-log.js'

interface FindEventDeps {
  readonly store: EventStore
  readonly log: Pick<AuditLog, 'indexOf' | 'streams'>
  readonly checkpoints: Pick<CheckpointStream, 'atMost' | 'positionOf'>
}

/**
 * Finds an event by its ID, which the store does not index. The tree gives the event's leaf index. The last checkpoint that does not
 * cover that leaf is usually shortly before the event in the log, so the scan starts there.
 * @returns Undefined if the event is not in the tree yet.
 * @throws StoreUnavailable
 */
export const findEventById = async ({ store, log, checkpoints }: FindEventDeps, eventId: string): Promise<RecordedEvent | undefined> => {
  const index = log.indexOf(eventId)
  if (index === undefined) {
    return undefined
  }
  const isBeforeTarget = ({ id }: RecordedEvent): boolean => (log.indexOf(id) ?? Infinity) < index
  // An event recorded while the checkpoint was being signed precedes it in the log. If a scan misses, start from an earlier checkpoint.
  for (let revision = (await checkpoints.atMost(index))?.revision ?? -1, step = 1; ; revision -= step, step *= 2) {
    const after = revision < 0 ? -1n : await checkpoints.positionOf(revision)
    for await (const event of store.readAll({ after, prefixes: log.streams })) {
      if (event.id === eventId) {
        return event
      }
      if (isStreamCovered(log.streams, event.stream) && !isBeforeTarget(event)) {
        break
      }
    }
    if (revision < 0) {
      return undefined
    }
  }
}
