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
  const toRecordedEvent = createEventNumberer()
  const { hotPartitions, onLog, ...overrides } = options
  const definition: ProjectionDefinition = { name: 'p', version: 1, emits: true, ...overrides, source }
  const startInterpreter = () =>
    createInterpreter({
      definition,
      load: (partition) => partitions.get(partition),
      log: (line) => {
        logged.push(line)
        onLog?.()
      },
      ...(hotPartitions && { hotPartitions }),
    })
  const persist = (_: readonly RecordedEvent[], outcome: BatchOutcome): void => {
    for (const [partition, state] of outcome.partitions) {
      partitions.set(partition, state)
    }
    for (const { emissions } of outcome.emitted) {
      for (const { stream, type, data, metadata, linkToLast } of emissions) {
        emitted.push({ stream, type, data: linkToLast ? `last@${linkToLast}` : JSON.parse(data), metadata })
      }
    }
  }
  let processor = createProcessor(startInterpreter, persist)

  const feed = (...events: ProjectionInputEvent[]): void => {
    const recordedEvents = events.map(toRecordedEvent)
    for (let i = 0; i < recordedEvents.length; i += 100) {
      processor.process(recordedEvents.slice(i, i + 100))
    }
  }
  const getState = (partition = ''): unknown => {
    const state = partitions.get(partition)?.state
    return state ? JSON.parse(state) : null
  }
  return { feed, getState, emitted, logged, partitions, restart: () => void (processor = createProcessor(startInterpreter, persist)) }
}
