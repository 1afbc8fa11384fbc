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
  readonly body: object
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
   */
  run(events: readonly SourceEvent[]): readonly CapturedEmitCall[]
}

type Handler = (state: object, event: object) => void

/**
 * Compiles a projection and runs its top-level code in a separate VM context. Supports the subset of EventStoreDB's projection API that
 * the ledger uses (`libs/store/dialect/dialect.d.ts`): `fromCategory(name).when(handlers)` with one handler per event type, and `emit`.
 *
 * Handlers run without a timeout. Node would start a watchdog thread for each run, and only the ledger's own projections run here.
 *
 * @throws ProjectionFault if the source does not compile or uses any other API. The message names the projection.
 */
export const compileProjection = (definition: ProjectionDefinition, topLevelTimeoutMs?: number): CompiledProjection => {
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
    emissions.push({ cause: currentEvent!, stream, type, body })
  }
  try {
    vm.runInContext(source, context, { filename: `${name}.js`, timeout: topLevelTimeoutMs })
    if (handlers.size === 0) {
      throw new Error('The projection has no handlers. It must call fromCategory().when()')
    }
  } catch (error) {
    throw new ProjectionFault(`Projection ${name}: ${String(error)}`)
  }

  return {
    category,
    types: new Set(handlers.keys()),
    run: (events) => {
      emissions = []
      try {
        for (currentEvent of events) {
          handlers.get(currentEvent.type)!({}, toHandlerEvent(currentEvent))
        }
      } catch (error) {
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
  bodyRaw: JSON.stringify(data),
  metadataRaw: JSON.stringify(metadata),
})

const validationTimeoutMs = 5_000

/**
 * Checks that a projection compiles. Call this before deploying it, because EventStoreDB silently accepts broken source code and then
 * fails to list any projections.
 *
 * @throws ProjectionFault
 */
export const validateProjection = (definition: ProjectionDefinition): Pick<CompiledProjection, 'category' | 'types'> =>
  compileProjection(definition, validationTimeoutMs)
