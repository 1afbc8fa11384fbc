import type { Emission } from './emitter.js'
import type { Query } from './query.js'
import { toJson } from './state-json.js'

/** An emission that may link to the newest event of a stream. The link's target is resolved when the emission is written. */
export interface ResultEmission extends Emission {
  readonly linkToLast?: string
  /** Set if the event's metadata must not refer to a causing event. */
  readonly causeless?: true
}

/** Applies the transforms to a state in order. Only `true` passes a filter. Returns `null` if there is no result. */
export const computeResult = (query: Query, state: unknown): string | null => {
  let result = state
  for (const { kind, call } of query.transforms) {
    if (result === null || result === undefined) {
      return null
    }
    if (kind === 'transform') {
      result = call(result)
    } else if (call(result) !== true) {
      return null
    }
  }
  return result === null || result === undefined ? null : toJson('result', result)
}

/** Returns the events to emit when a result changes, using EventStoreDB's stream names and event types. */
export const createResultEmissions = (name: string, partition: string, result: string | null): ResultEmission[] => {
  const sharedResultStream = `$projections-${name}-result`
  const stream = partition === '' ? sharedResultStream : `$projections-${name}-${partition}-result`
  const resultEmission: ResultEmission = { stream, type: result === null ? 'ResultRemoved' : 'Result', data: result ?? '""', metadata: {} }
  return partition === ''
    ? [resultEmission]
    : [resultEmission, { stream: sharedResultStream, type: '$>', data: '', metadata: {}, linkToLast: stream }]
}

/** Returns the event that is emitted once, when a partition is first seen. */
export const createPartitionEmission = (name: string, partition: string): ResultEmission => ({
  stream: `$projections-${name}-partitions`,
  type: '$partition',
  data: JSON.stringify(partition),
  metadata: {},
  causeless: true,
})
