import type { Json } from '#store'
import { createMemoryStore } from '../../libs/store/test/memory-store.js'
import { ProjectionFault } from '../double/projections/engine/fault.js'
import { getInheritedMetadata } from '../double/projections/engine/inherited-metadata.js'
import { createInterpreter, type BatchOutcome, type PartitionState } from '../double/projections/engine/interpreter.js'
import { createProcessor } from '../double/projections/engine/processor.js'
import type { ProjectionOutput, EmittedEntry, ProjectionScenario } from './scenario.js'

/** Runs the projection with the engine that implements the full projection language, without a server. */
export const runOnFullEngine = async ({ definition, steps, outputs, partitions }: ProjectionScenario): Promise<ProjectionOutput> => {
  const store = createMemoryStore()
  const states = new Map<string, PartitionState>()
  const streams = new Map<string, EmittedEntry[]>()
  const getEntries = (stream: string): EmittedEntry[] => streams.get(stream) ?? streams.set(stream, []).get(stream)!

  const persist = (_: unknown, { emitted, partitions }: BatchOutcome): void => {
    for (const [partition, state] of partitions) {
      states.set(partition, state)
    }
    for (const { cause, emissions } of emitted) {
      for (const { stream, type, data, metadata, linkToLast, causeless } of emissions) {
        getEntries(stream).push({
          type,
          data: linkToLast === undefined ? (JSON.parse(data) as Json) : `${getEntries(linkToLast).length - 1}@${linkToLast}`,
          metadata: causeless ? {} : { ...getInheritedMetadata(cause.metadata), ...metadata, $causedBy: cause.id },
        })
      }
    }
  }
  const load = (partition: string): PartitionState | undefined => states.get(partition)
  const processor = createProcessor(() => createInterpreter({ definition, load, log: () => undefined }), persist)

  let after = -1n
  let faulted = false
  for (const step of steps) {
    await step(store, async () => undefined)
    const events = await Array.fromAsync(store.readAll({ after }))
    after = await store.head()
    try {
      processor.process(events)
    } catch (error) {
      if (!(error instanceof ProjectionFault)) {
        throw error
      }
      faulted = true
      break
    }
  }
  const getState = (partition: string): unknown => JSON.parse(states.get(partition)?.state ?? '{}')
  return {
    faulted,
    emitted: Object.fromEntries(outputs.map((stream) => [stream, getEntries(stream)])),
    states: Object.fromEntries(partitions.map((partition) => [partition, getState(partition)])),
  }
}
