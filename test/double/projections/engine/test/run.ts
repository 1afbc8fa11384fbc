import type { Json, JsonObject, RecordedEvent } from '#store'
import { createInterpreter, type BatchOutcome, type PartitionState } from '../interpreter.js'
import { createProcessor } from '../processor.js'
import type { ProjectionDefinition } from '#store/projections'
import { createEventNumberer, type ProjectionInputEvent } from '../../../../../libs/store/test/projections/projection-runner.js'

/** Runs a projection's source without a store. Tests feed it events and inspect the resulting states and emitted events. */
export const project = (source: string, options: Partial<ProjectionDefinition> & { hotPartitions?: number; onLog?: () => void } = {}) => {
  const partitions = new Map<string, PartitionState>()
  const emitted: { stream: string; type: string; data: Json; metadata: JsonObject }[] = []
  const logged: string[] = []
  const record = createEventNumberer()
  const { hotPartitions, onLog, ...given } = options
  const definition: ProjectionDefinition = { name: 'p', version: 1, emits: true, ...given, source }
  const begin = () =>
    createInterpreter({
      definition,
      load: (partition) => partitions.get(partition),
      log: (line) => {
        logged.push(line)
        onLog?.()
      },
      ...(hotPartitions && { hotPartitions }),
    })
  const keep = (_: readonly RecordedEvent[], outcome: BatchOutcome): void => {
    for (const [partition, state] of outcome.partitions) {
      partitions.set(partition, state)
    }
    for (const { emissions } of outcome.emitted) {
      for (const { stream, type, data, metadata, linkToLast } of emissions) {
        emitted.push({ stream, type, data: linkToLast ? `last@${linkToLast}` : JSON.parse(data), metadata })
      }
    }
  }
  let processor = createProcessor(begin, keep)

  const feed = (...events: ProjectionInputEvent[]): void => {
    const recorded = events.map(record)
    for (let i = 0; i < recorded.length; i += 100) {
      processor.process(recorded.slice(i, i + 100))
    }
  }
  const stateOf = (partition = ''): unknown => {
    const state = partitions.get(partition)?.state
    return state ? JSON.parse(state) : null
  }
  return { feed, stateOf, emitted, logged, partitions, restart: () => void (processor = createProcessor(begin, keep)) }
}
