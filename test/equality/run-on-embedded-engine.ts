import { createMemoryStore } from '../../libs/store/test/support/memory-store.js'
import { compileProjection, ProjectionFault, type CompiledProjection } from '../../libs/store/src/projections/compile.js'
import type { ProjectionOutput, EmittedEntry, ProjectionScenario } from './scenario.js'

/** Runs the projection over the whole log with the service's embedded engine, which does not persist state. */
export const runOnEmbeddedEngine = async ({
  definition,
  before,
  steps,
  unseen,
  outputs,
  partitions,
}: ProjectionScenario): Promise<ProjectionOutput> => {
  const store = createMemoryStore()
  for (const step of [...(before ? [before] : []), ...steps]) {
    await step(store, async () => undefined)
  }
  const emitted: Record<string, EmittedEntry[]> = Object.fromEntries(outputs.map((stream) => [stream, []]))
  const createOutput = (faulted: boolean): ProjectionOutput => ({
    faulted,
    emitted,
    states: Object.fromEntries(partitions.map((partition) => [partition, {}])),
  })
  try {
    const compiled: CompiledProjection = compileProjection(definition)
    for await (const event of store.readAll({ prefixes: [`${compiled.category}-`] })) {
      if (unseen?.has(event.id) || !compiled.types.has(event.type)) {
        continue
      }
      for (const { cause, stream, type, body } of compiled.run([event])) {
        const { $correlationId } = cause.metadata
        const metadata = { $causedBy: cause.id, ...($correlationId !== undefined && { $correlationId }) }
        emitted[stream]?.push({ type, data: JSON.parse(JSON.stringify(body)) as EmittedEntry['data'], metadata })
      }
    }
    return createOutput(false)
  } catch (error) {
    if (error instanceof ProjectionFault) {
      return createOutput(true)
    }
    throw error
  } finally {
    await store.close()
  }
}
