import type { EventStore, RecordedEvent } from '#store'
import type { CheckpointStream } from '../checkpoints/checkpoint-stream.js'
import { isAuditedStream } from '../leaf.js'
import type { AuditLog } from './audit-log.js'

interface FindEventDeps {
  readonly store: EventStore
  readonly log: Pick<AuditLog, 'indexOf' | 'streams'>
  readonly checkpoints: Pick<CheckpointStream, 'atMost' | 'positionOf'>
}

/**
 * Finds an event by its ID. The store has no index on IDs, so this looks up the event's leaf index in the Merkle tree, and then scans the
 * log from the last checkpoint before that leaf. The checkpoint is usually close to the event.
 * @returns Undefined if the event is not in the tree yet.
 * @throws StoreUnavailableError
 */
export const findEventById = async ({ store, log, checkpoints }: FindEventDeps, eventId: string): Promise<RecordedEvent | undefined> => {
  const index = log.indexOf(eventId)
  if (index === undefined) {
    return undefined
  }
  const isBeforeTarget = ({ id }: RecordedEvent): boolean => (log.indexOf(id) ?? Infinity) < index
  // The scan can miss an event that was recorded while the checkpoint was being signed, because such an event precedes the checkpoint in
  // the log. In that case, retry from an earlier checkpoint.
  for (let revision = (await checkpoints.atMost(index))?.revision ?? -1, step = 1; ; revision -= step, step *= 2) {
    const after = revision < 0 ? -1n : await checkpoints.positionOf(revision)
    for await (const event of store.readAll({ after, prefixes: log.streams })) {
      if (event.id === eventId) {
        return event
      }
      if (isAuditedStream(log.streams, event.stream) && !isBeforeTarget(event)) {
        break
      }
    }
    if (revision < 0) {
      return undefined
    }
  }
}
