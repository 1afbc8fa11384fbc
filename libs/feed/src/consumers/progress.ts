import type { JsonObject, RecordedEvent } from '#store'
import type { Place } from '../cursor.js'
import type { Registration } from './registry.js'

/** How far a consumer is. `acked` never is beyond `delivered`, and goes back only by a `seek`. */
export interface Progress<Where = string> {
  /** All up to here is done with. */
  readonly acked: Where
  /** All up to here was given out, at least once. */
  readonly delivered: Where
  /** State of the program that pushes events to the consumer, such as the rooms that are behind. A `seek` removes it. */
  readonly standing?: JsonObject | undefined
}

/** @param last the last event of its stream, which may be one of a former consumer of that name */
export const progressOf = ({ id, cursor }: Registration, last: RecordedEvent | undefined): Progress =>
  last?.data['registration'] === id
    ? {
        acked: String(last.data['acked']),
        delivered: String(last.data['delivered']),
        standing: last.data['standing'] as JsonObject | undefined,
      }
    : { acked: cursor, delivered: cursor }

/**
 * Everything up to a place is being given out. A read that began beyond `delivered` started before the consumer was moved
 * back. It does not count: the events in between must still be given out.
 * @returns where the consumer is then; undefined where nothing changes
 */
export const deliver = ({ acked, delivered }: Progress<Place>, from: Place, upTo: Place): Progress | undefined =>
  upTo.position > delivered.position && from.position <= delivered.position ? { acked: acked.cursor, delivered: upTo.cursor } : undefined

/** Everything up to a place is done with. @returns as `deliver`, or why it cannot be */
export const acknowledge = ({ acked, delivered }: Progress<Place>, upTo: Place): Progress | 'backwards' | 'beyond-delivery' | undefined => {
  if (upTo.position < acked.position) return 'backwards'
  if (upTo.position > delivered.position) return 'beyond-delivery'
  return upTo.position === acked.position ? undefined : { acked: upTo.cursor, delivered: delivered.cursor }
}

/** Events after the place are given out again; earlier deliveries can no longer be acknowledged. @returns as `deliver` */
export const seek = ({ acked, delivered }: Progress, { cursor }: Place): Progress | undefined =>
  acked === cursor && delivered === cursor ? undefined : { acked: cursor, delivered: cursor }
