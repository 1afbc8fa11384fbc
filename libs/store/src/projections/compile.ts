import vm from 'node:vm'
import type { ProjectionDefinition } from './definitions.js'
import type { SourceEvent } from './projections.js'

/** Thrown when a projection's source code has a bug. Retrying will not help. */
export class ProjectionFault extends Error {
  override readonly name = 'ProjectionFault'
}

/** An event that a handler passed to `emit`. */
export interface CapturedEmitCall {
  /** The event that the handler was processing. */
  readonly cause: SourceEvent
  readonly stream: string
  readonly type: string
  /** The event body, serialized as JSON. */
  readonly data: string
}

/** A projection that is ready to run, and the events that it subscribes to. */
export interface CompiledProjection {
  /** The stream category that the projection reads. */
  readonly category: string
  /** The event types that the projection has handlers for. */
  readonly types: ReadonlySet<string>
  /**
   * Passes events to their handlers, in order. Every event must have one of `types`.
   *
   * @throws ProjectionFault if a handler throws. The message names the event.
   * @throws Error if the run timed out because the machine was busy
   */
  run(events: readonly SourceEvent[]): readonly CapturedEmitCall[]
}

type Handler = (state: object, event: object) => void
type ScriptRunner = (script: vm.Script, context: vm.Context) => void

/** Keeps an endless loop in a projection from blocking the process. The timeout is in milliseconds and applies to each batch of events. */
const runOptions = { timeout: 5_000 }
const eventsPerBatch = 2_000

/** The projection timed out because the machine was busy or suspended, not because of a bug in its code. */
class CpuStarved extends Error {
  override readonly message = 'The projection timed out because it did not get enough CPU time'
}

/**
 * Creates a function that runs scripts with a wall-clock timeout. A timeout is reported as a projection fault only if the script was using
 * the CPU for at least half of that time.
 */
const createTimeLimitedRunner = (): ScriptRunner => {
  let cpuTimeMs = 0
  return (script, context) => {
    const usageAtStart = process.threadCpuUsage()
    try {
      script.runInContext(context, runOptions)
      cpuTimeMs = 0
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
        throw error
      }
      const { user, system } = process.threadCpuUsage(usageAtStart)
      cpuTimeMs += (user + system) / 1_000
      throw cpuTimeMs < runOptions.timeout / 2 ? new CpuStarved() : error
    }
  }
}

/**
 * Compiles a projection and runs its top-level code in a separate VM context. Supports the subset of EventStoreDB's projection API that
 * the ledger uses (`libs/store/dialect/dialect.d.ts`): `fromCategory(name).when(handlers)` with one handler per event type, and `emit`.
 *
 * @throws ProjectionFault if the source does not compile or uses any other API. The message names the projection.
 */
export const compileProjection = (definition: ProjectionDefinition, runScript = createTimeLimitedRunner()): CompiledProjection => {
  const { name, source } = definition
  const context = vm.createContext(vm.constants.DONT_CONTEXTIFY, { codeGeneration: { strings: false, wasm: false } })
  const globals = vm.runInContext('globalThis', context) as Record<string, unknown>
  const handlers = new Map<string, Handler>()
  let category = ''
  let currentEvent: SourceEvent | undefined
  let emissions: CapturedEmitCall[] = []

  const when = (handlersByType: Readonly<Record<string, Handler>>): void => {
    for (const [type, handler] of Object.entries(handlersByType)) {
      if (type.startsWith('$')) {
        throw new Error(`${type} is not supported`)
      }
      handlers.set(type, handler)
    }
  }
  globals['fromCategory'] = (...names: readonly string[]) => {
    if (names.length !== 1 || category !== '') {
      throw new Error('A projection must read exactly one category')
    }
    category = names[0]!
    return { when }
  }
  globals['emit'] = (stream: string, type: string, body: object) => {
    emissions.push({ cause: currentEvent!, stream, type, data: JSON.stringify(body) })
  }
  try {
    runScript(new vm.Script(source, { filename: `${name}.js` }), context)
    if (handlers.size === 0) {
      throw new Error('The projection has no handlers. It must call fromCategory().when()')
    }
  } catch (error) {
    if (error instanceof CpuStarved) {
      return compileProjection(definition, runScript)
    }
    throw new ProjectionFault(`Projection ${name}: ${String(error)}`)
  }

  // The timeout applies only to code that is started inside the context, so the handlers are called through this script.
  const runBatchScript = new vm.Script('$run()')
  return {
    category,
    types: new Set(handlers.keys()),
    run: (events) => {
      emissions = []
      let nextIndex = 0
      globals['$run'] = () => {
        const batchEnd = Math.min(nextIndex + eventsPerBatch, events.length)
        for (; nextIndex < batchEnd; nextIndex += 1) {
          currentEvent = events[nextIndex]!
          handlers.get(currentEvent.type)!({}, toHandlerEvent(currentEvent))
        }
      }
      try {
        while (nextIndex < events.length) {
          runScript(runBatchScript, context)
        }
      } catch (error) {
        if (error instanceof CpuStarved) {
          throw error
        }
        throw new ProjectionFault(`${String(error)} (event ${currentEvent?.revision}@${currentEvent?.stream}, ${currentEvent?.type})`)
      }
      return emissions
    },
  }
}

/** Converts an event to the shape that EventStoreDB passes to a handler. */
const toHandlerEvent = ({ stream, id, type, revision, data, metadata }: SourceEvent): object => ({
  streamId: stream,
  eventId: id,
  eventType: type,
  sequenceNumber: revision,
  // The body is serialized lazily, because it can be large and some handlers do not need it.
  get bodyRaw() {
    return JSON.stringify(data)
  },
  get metadataRaw() {
    return JSON.stringify(metadata)
  },
})

/**
 * Checks that a projection compiles. Call this before deploying it, because EventStoreDB silently accepts broken source code and then
 * fails to list any projections.
 *
 * @throws ProjectionFault
 */
export const validateProjection = (definition: ProjectionDefinition): Pick<CompiledProjection, 'category' | 'types'> =>
  compileProjection(definition)
