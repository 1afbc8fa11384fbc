import { LRUCache } from 'lru-cache'
import { v5 } from 'uuid'
import type { EventLog, Json, JsonObject, RecordedEvent } from '#store'
import { compileProjection, ProjectionFault, type CompiledProjection, type Emission } from './compile.js'
import type { ProjectionDefinition } from './definitions.js'
import type { EmittedEvent, Projections } from './projections.js'

/** Of all entries that are held together, as JSON. */
const maxCharacters = 8 * 1024 * 1024
/** Events that a text handles before others get their turn. */
const eventsAtOnce = 500
/** Namespace of the ids of emitted events. */
const namespace = '0c9a3c1e-5c0e-5d6a-9c0f-3d1c4d7f2a11'

interface Output {
  /** Of the last event of the source that was handled; -1 before the first. */
  readonly revision: number
  readonly entries: readonly EmittedEvent[]
  readonly characters: number
}

/**
 * Runs the projections over the events of one room when their output is asked for, for stores that cannot run them themselves. Each
 * entry follows from one event alone: so the output is cached, and extended as the room grows.
 *
 * @example
 * const projections = createEmbeddedProjections(store, projectionDefinitions)
 * for await (const entry of projections.readEmitted('ownerTrail-room1')) console.log(entry.data)
 */
export const createEmbeddedProjections = (store: EventLog, definitions: readonly ProjectionDefinition[]): Projections => {
  const outputs = new LRUCache<string, Output>({ maxSize: maxCharacters, sizeCalculation: ({ characters }) => characters + 1 })
  const compiled = new Map<string, CompiledProjection>()
  const processed = new Map<string, number>()
  /** Counts the rebuilds. Output that was read before a rebuild may contain erased data, and is not cached. */
  let generation = 0
  const assertKnown = (name: string): void => {
    if (!definitions.some((one) => one.name === name)) {
      throw new Error(`no projection is called ${name}`)
    }
  }

  /** @param stream what the entries are emitted to: `roomHistory-{roomId}` of the projection `room-history` */
  const projectionOf = (stream: string) => {
    const [category, room] = [stream.slice(0, stream.indexOf('-')), stream.slice(stream.indexOf('-'))]
    const definition = definitions.find(({ name }) => name.replace(/-./g, ([, letter]) => letter!.toUpperCase()) === category)
    if (!definition) {
      return undefined
    }
    if (!compiled.has(definition.name)) {
      compiled.set(definition.name, compileProjection(definition))
    }
    const { category: source, types, run } = compiled.get(definition.name)!
    return {
      source: source + room,
      handle: (all: readonly RecordedEvent[]): readonly Emission[] => {
        const events = all.filter(({ type }) => types.has(type))
        processed.set(definition.name, (processed.get(definition.name) ?? 0) + events.length)
        return runWithRetries(run, events)
      },
    }
  }

  const entriesOf = async (stream: string): Promise<readonly EmittedEvent[]> => {
    const projection = projectionOf(stream)
    if (!projection) {
      return []
    }
    const { source, handle } = projection
    const generationAtStart = generation
    const held = outputs.get(stream) ?? { revision: -1, entries: [], characters: 0 }
    const emitted: Emission[] = []
    let { revision } = held
    const gathered: RecordedEvent[] = []
    for await (const event of store.readStream(source, { from: revision + 1 })) {
      revision = event.revision
      gathered.push(event)
      if (gathered.length === eventsAtOnce) {
        emitted.push(...handle(gathered.splice(0)))
      }
    }
    if (revision === held.revision) {
      return held.entries
    }
    emitted.push(...handle(gathered))
    const entries = [...held.entries, ...emitted.map((emission, index) => toEntry(emission, held.entries.length + index))]
    const characters = emitted.reduce((sum, { data }) => sum + data.length, held.characters)
    if (generation === generationAtStart) {
      outputs.set(stream, { revision, entries, characters })
    }
    return entries
  }

  return {
    start: async () => undefined,
    stop: async () => outputs.clear(),
    readEmitted: async function* (stream, { direction = 'forwards', from, limit = Infinity } = {}) {
      const entries = await entriesOf(stream)
      const wanted =
        direction === 'forwards' ? entries.slice(from ?? 0) : entries.slice(0, from === undefined ? undefined : from + 1).toReversed()
      yield* wanted.slice(0, limit)
    },
    readEmittedFor: async (stream, events) => (projectionOf(stream)?.handle(events) ?? []).map(({ data }) => JSON.parse(data) as Json),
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
        eventsProcessed: processed.get(name) ?? 0,
      }))
    },
    enable: async (name) => assertKnown(name),
    rebuild: async (name) => {
      assertKnown(name)
      generation += 1
      outputs.clear()
    },
  }
}

/** A machine that was busy or asleep left the text no time: that is no fault of it. */
const runWithRetries = (run: CompiledProjection['run'], events: readonly RecordedEvent[], tries = 3): readonly Emission[] => {
  try {
    return run(events)
  } catch (error) {
    if (error instanceof ProjectionFault || tries === 0) {
      throw error
    }
    return runWithRetries(run, events, tries - 1)
  }
}

const toEntry = ({ cause, stream, type, data }: Emission, revision: number): EmittedEvent => {
  const { $correlationId } = cause.metadata
  const metadata: JsonObject = { $causedBy: cause.id, ...($correlationId !== undefined && { $correlationId }) }
  return {
    stream,
    revision,
    // Lazy: few callers need it, and it takes longer than all the rest.
    get id() {
      return v5(`${revision}@${stream}`, namespace)
    },
    type,
    data: JSON.parse(data) as Json,
    metadata,
  }
}
