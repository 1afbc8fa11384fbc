import { v5 } from 'uuid'
import type { EventLog, Json, JsonObject, RecordedEvent } from '#store'
import { compileProjection, type CompiledProjection, type CapturedEmitCall } from './compile.js'
import type { ProjectionDefinition } from './definitions.js'
import type { EmittedEvent, Projections, SourceEvent } from './projections.js'

/** The number of events that a projection processes before it yields to the event loop. */
const eventsPerRun = 500
/** The UUID namespace for the IDs of emitted events. */
const idNamespace = '0c9a3c1e-5c0e-5d6a-9c0f-3d1c4d7f2a11'

/** A projection applied to the stream of one room. */
interface RoomProjection {
  readonly sourceStream: string
  readonly project: (events: readonly SourceEvent[]) => readonly CapturedEmitCall[]
}

/**
 * Runs projections in this process if the store has no projection engine. A room's events are projected when its output is read. Each
 * entry depends on only one event, so `readEmittedFor` projects only the events that it is given, and nothing is cached.
 *
 * @example
 * const projections = createEmbeddedProjections(store, projectionDefinitions)
 * for await (const entry of projections.readEmitted('ownerTrail-room1')) console.log(entry.data)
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
  const findProjection = (outputStream: string): RoomProjection | undefined => {
    const separatorIndex = outputStream.indexOf('-')
    const outputCategory = outputStream.slice(0, separatorIndex)
    const definition = definitions.find(({ name }) => toCamelCase(name) === outputCategory)
    if (!definition) {
      return undefined
    }
    if (!compiledByName.has(definition.name)) {
      compiledByName.set(definition.name, compileProjection(definition))
    }
    const { category, types, run } = compiledByName.get(definition.name)!
    return {
      sourceStream: category + outputStream.slice(separatorIndex),
      project: (events) => {
        const handledEvents = events.filter(({ type }) => types.has(type))
        processedCounts.set(definition.name, (processedCounts.get(definition.name) ?? 0) + handledEvents.length)
        return run(handledEvents)
      },
    }
  }

  const loadEntries = async (stream: string): Promise<readonly EmittedEvent[]> => {
    const projection = findProjection(stream)
    if (!projection) {
      return []
    }
    const { sourceStream, project } = projection
    const emissions: CapturedEmitCall[] = []
    const batch: RecordedEvent[] = []
    for await (const event of store.readStream(sourceStream)) {
      batch.push(event)
      if (batch.length === eventsPerRun) {
        emissions.push(...project(batch.splice(0)))
      }
    }
    return [...emissions, ...project(batch)].map((emission, revision) => toEntry(emission, revision))
  }

  return {
    start: async () => undefined,
    stop: async () => undefined,
    readEmitted: async function* (stream, { direction = 'forwards', from, limit = Infinity } = {}) {
      const entries = await loadEntries(stream)
      const ordered = direction === 'forwards' ? entries.slice(from ?? 0) : entries.slice(0, (from ?? Infinity) + 1).toReversed()
      yield* ordered.slice(0, limit)
    },
    readEmittedFor: async (stream, events) => (findProjection(stream)?.project(events) ?? []).map(({ body }) => body as Json),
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
    rebuild: async (name) => assertKnownProjection(name),
  }
}

const toCamelCase = (name: string): string => name.replace(/-./g, ([, letter]) => letter!.toUpperCase())

const toEntry = ({ cause, stream, type, body }: CapturedEmitCall, revision: number): EmittedEvent => {
  const { $correlationId } = cause.metadata as JsonObject
  const metadata: JsonObject = { $causedBy: cause.id, ...($correlationId !== undefined && { $correlationId }) }
  return {
    stream,
    revision,
    // The ID is computed lazily, because few callers need it and it costs more than the rest of the entry.
    get id() {
      return v5(`${revision}@${stream}`, idNamespace)
    },
    type,
    data: JSON.parse(JSON.stringify(body)) as Json,
    metadata,
  }
}
