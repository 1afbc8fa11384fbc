import vm from 'node:vm'
import type { RecordedEvent } from '#store'
import type { ProjectionDefinition } from './definitions.js'

/** The text of a projection is at fault, not the machine: trying again does not help. */
export class ProjectionFault extends Error {
  override readonly name = 'ProjectionFault'
}

/** An event that a handler asked for. */
export interface Emission {
  /** The event that was handled. */
  readonly cause: RecordedEvent
  readonly stream: string
  readonly type: string
  /** JSON text. */
  readonly data: string
}

/** A projection that can be run, and what of the log it handles. */
export interface CompiledProjection {
  /** The one category of streams that it reads. */
  readonly category: string
  /** The types of events that it has handlers for. */
  readonly types: ReadonlySet<string>
  /**
   * Hands events of these types to their handlers, in their order.
   * @throws ProjectionFault that names the event at which a handler threw; another Error when the machine left it no time
   */
  run(events: readonly RecordedEvent[]): readonly Emission[]
}

type Handler = (state: object, event: object) => void

/** A text that does not come to an end must not keep the process for good: milliseconds for so many events in one batch. */
const limit = { timeout: 5_000 }
const batchSize = 2_000

/** The machine was busy or asleep: the text is not at fault. */
class Starved extends Error {
  override readonly message = 'the machine left the projection no time'
}

/** Runs scripts within the limit. It is one of real time, so a text is at fault only once it has used half of it of the processor. */
const boundedRuns = () => {
  let usedMs = 0
  return (script: vm.Script, context: vm.Context): void => {
    const begun = process.threadCpuUsage()
    try {
      script.runInContext(context, limit)
      usedMs = 0
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
        throw error
      }
      const { user, system } = process.threadCpuUsage(begun)
      usedMs += (user + system) / 1_000
      throw usedMs < limit.timeout / 2 ? new Starved() : error
    }
  }
}

/**
 * Compiles a projection's text and lets it define itself, in a realm of its own. It may use what our texts use of
 * EventStoreDB's language (`types/dialect.d.ts`): `fromCategory(name).when(handlers)` with a handler for each type, and `emit`.
 *
 * @throws ProjectionFault that names the projection, when its text does not compile or asks for anything else
 */
export const compileProjection = (definition: ProjectionDefinition, runBounded = boundedRuns()): CompiledProjection => {
  const { name, source } = definition
  const context = vm.createContext(vm.constants.DONT_CONTEXTIFY, { codeGeneration: { strings: false, wasm: false } })
  const realm = vm.runInContext('globalThis', context) as Record<string, unknown>
  const handlers = new Map<string, Handler>()
  let category = ''
  let current: RecordedEvent | undefined
  let emitted: Emission[] = []

  const when = (given: Readonly<Record<string, Handler>>): void => {
    for (const [type, handler] of Object.entries(given)) {
      if (type.startsWith('$')) {
        throw new Error(`${type} is not supported`)
      }
      handlers.set(type, handler)
    }
  }
  realm['fromCategory'] = (...names: readonly string[]) => {
    if (names.length !== 1 || category !== '') {
      throw new Error('a projection reads one category')
    }
    category = names[0]!
    return { when }
  }
  realm['emit'] = (stream: string, type: string, body: object) => {
    emitted.push({ cause: current!, stream, type, data: JSON.stringify(body) })
  }
  try {
    runBounded(new vm.Script(source, { filename: `${name}.js` }), context)
    if (handlers.size === 0) {
      throw new Error('it has no handlers: it must call fromCategory().when()')
    }
  } catch (error) {
    if (error instanceof Starved) {
      return compileProjection(definition, runBounded)
    }
    throw new ProjectionFault(`projection ${name}: ${String(error)}`)
  }

  // Only code that begins in the realm can be cut off there.
  const callRun = new vm.Script('$run()')
  return {
    category,
    types: new Set(handlers.keys()),
    run: (events) => {
      emitted = []
      let next = 0
      realm['$run'] = () => {
        for (const end = next + batchSize; next < end && next < events.length; next += 1) {
          current = events[next]!
          handlers.get(current.type)!({}, viewOf(current))
        }
      }
      try {
        while (next < events.length) {
          runBounded(callRun, context)
        }
      } catch (error) {
        if (error instanceof Starved) {
          throw error
        }
        throw new ProjectionFault(`${String(error)} (event ${current?.revision}@${current?.stream}, ${current?.type})`)
      }
      return emitted
    },
  }
}

/** The event as a handler sees it. */
const viewOf = ({ stream, id, type, revision, data, metadata }: RecordedEvent): object => ({
  streamId: stream,
  eventId: id,
  eventType: type,
  sequenceNumber: revision,
  // Some handlers need no body, and it may be long.
  get bodyRaw() {
    return JSON.stringify(data)
  },
  get metadataRaw() {
    return JSON.stringify(metadata)
  },
})

/**
 * To be called before a text is sent to a server: EventStoreDB takes a broken one without a word and then fails to list any
 * projection at all.
 *
 * @throws ProjectionFault
 */
export const validateProjection = (definition: ProjectionDefinition): Pick<CompiledProjection, 'category' | 'types'> =>
  compileProjection(definition)
