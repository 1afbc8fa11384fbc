import type { EventLog, Json } from '#store'
import { compileProjection, type CompiledProjection } from './compile.js'
import type { ProjectionDefinition } from './definitions.js'
import type { Projections, SourceEvent } from './projections.js'

/**
 * Runs projections in this process if the store has no projection engine. A room's events are projected when its output is read. Each
 * entry depends on only one event, so `readEmittedFor` projects only the events that it is given, and nothing is cached.
 */
export const createEmbeddedProjections = (store: EventLog, definitions: readonly ProjectionDefinition[]): Projections => {
  const compiledByName = new Map<string, CompiledProjection>()
  const processedCounts = new Map<string, number>()

  const assertKnownProjection = (name: string): void => {
    if (!definitions.some((definition) => definition.name === name)) {
      throw new Error(`Unknown projection: ${name}`)
    }
  }

  /** Finds the projection that emits to a stream. For example, `room-history` emits to `roomHistory-{roomId}`. */
  const findProjection = (outputStream: string): ProjectionDefinition | undefined => {
    const outputCategory = outputStream.slice(0, outputStream.indexOf('-'))
    return definitions.find(({ name }) => toCamelCase(name) === outputCategory)
  }

  const project = (definition: ProjectionDefinition, events: readonly SourceEvent[]): readonly Json[] => {
    if (!compiledByName.has(definition.name)) {
      compiledByName.set(definition.name, compileProjection(definition))
    }
    const { types, run } = compiledByName.get(definition.name)!
    const handledEvents = events.filter(({ type }) => types.has(type))
    processedCounts.set(definition.name, (processedCounts.get(definition.name) ?? 0) + handledEvents.length)
    return run(handledEvents).map(({ body }) => body as Json)
  }

  return {
    start: async () => undefined,
    stop: async () => undefined,
    readEmittedFor: async (stream, events) => {
      const definition = findProjection(stream)
      return definition ? project(definition, events) : []
    },
    areRunning: async () => true,
    status: async () => {
      const head = await store.head()
      return definitions.map(({ name, version }) => ({
        name,
        status: 'Running' as const,
        stateReason: null,
        position: head,
        head,
        caughtUp: true,
        epoch: 1,
        version,
        eventsProcessed: processedCounts.get(name) ?? 0,
      }))
    },
    enable: async (name) => assertKnownProjection(name),
    restartAll: async () => undefined,
    rebuild: async (name) => assertKnownProjection(name),
  }
}

const toCamelCase = (name: string): string => name.replace(/-./g, ([, letter]) => letter!.toUpperCase())
