import type { EventStore, RecordedEvent } from '#store'
import type { CheckpointStream } from '../checkpoints/checkpoint-stream.js'
import { isStreamCovered } from '../leaf.js'
import type { AuditLog } from './audit-log.js'

interface Parts {
  readonly store: EventStore
  readonly log: Pick<AuditLog, 'indexOf' | 'streams'>
  readonly checkpoints: Pick<CheckpointStream, 'atMost' | 'positionOf'>
}

/**
 * Finds an event by its id alone. The store cannot look for one: the tree knows its place among the leaves, and the last
 * checkpoint of fewer leaves stands shortly before it in the log.
 * @returns undefined for what is not in the tree (yet)
 * @throws StoreUnavailable
 */
export const findEventById = async ({ store, log, checkpoints }: Parts, eventId: string): Promise<RecordedEvent | undefined> => {
  const index = log.indexOf(eventId)
  if (index === undefined) {
    return undefined
  }
  const isBefore = ({ id }: RecordedEvent): boolean => (log.indexOf(id) ?? Infinity) < index
  // Events that came while the checkpoint was signed may stand before it: the search goes further back each time.
  for (let mark = (await checkpoints.atMost(index))?.revision ?? -1, step = 1; ; mark -= step, step *= 2) {
    const after = mark < 0 ? -1n : await checkpoints.positionOf(mark)
    for await (const event of store.readAll({ after, prefixes: log.streams })) {
      if (event.id === eventId) {
        return event
      }
      if (isStreamCovered(log.streams, event.stream) && !isBefore(event)) {
        break
      }
    }
    if (mark < 0) {
      return undefined
    }
  }
}
