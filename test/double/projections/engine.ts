import vm from 'node:vm'
import type { RecordedEvent } from '#store'
import { toJson } from './server-json.js'

/** An event that a handler emitted, before it is assigned an ID and a revision. */
export interface Emission {
  readonly stream: string
  readonly type: string
  /** The serialized JSON body. */
  readonly data: string
}

type Handler = (state: object, event: object) => unknown

/** Globals that EventStoreDB's embedded JavaScript engine does not provide. */
const unavailableGlobals = ['console', 'WebAssembly', 'SharedArrayBuffer', 'Atomics']

/**
 * Compiles the stateless subset of EventStoreDB's projection language: `fromCategory(name).when(handlers)` and `emit(stream, type, body)`.
 * It shares no code with the service's embedded engine, because tests compare the two.
 *
 * @throws if the source does not compile or uses anything else
 */
export const compileSource = (source: string) => {
  const globals = vm.createContext(vm.constants.DONT_CONTEXTIFY, { codeGeneration: { strings: false, wasm: false } })
  for (const name of unavailableGlobals) {
    delete globals[name]
  }
  let category = ''
  let handlers = new Map<string, Handler>()
  globals['fromCategory'] = (name: string) => ({
    when: (handlersByType: Record<string, Handler>): void => {
      category = name
      handlers = new Map(Object.entries(handlersByType))
    },
  })
  vm.runInContext(source, globals)
  if (handlers.size === 0 || handlers.keys().some((type) => type.startsWith('$'))) {
    throw new Error('The double needs fromCategory().when() with one handler per event type')
  }

  // As on the server, only handlers can call `emit`.
  const emissions: Emission[] = []
  globals['emit'] = (...args: unknown[]): void => void emissions.push(toEmission(args))
  return {
    category,
    handles: ({ type }: RecordedEvent): boolean => handlers.has(type),
    /** @throws if the handler throws or keeps state */
    run: (event: RecordedEvent): readonly Emission[] => {
      const state = {}
      if (handlers.get(event.type)!(state, toHandlerEvent(event)) !== undefined || Object.keys(state).length > 0) {
        throw new Error('The double runs only stateless projections')
      }
      return emissions.splice(0)
    },
  }
}

const isName = (value: unknown): value is string => typeof value === 'string' && value.trim() !== ''

const toEmission = ([stream, type, body, ...rest]: readonly unknown[]): Emission => {
  if (!isName(stream) || !isName(type) || typeof body !== 'object' || body === null || rest.length > 0) {
    throw new Error('emit() takes a stream name, an event type, and an object')
  }
  return { stream, type, data: toJson(body) }
}

const toHandlerEvent = ({ stream, id, type, revision, data, metadata }: RecordedEvent): object => ({
  streamId: stream,
  eventId: id,
  eventType: type,
  sequenceNumber: revision,
  body: data,
  data,
  bodyRaw: JSON.stringify(data),
  metadataRaw: JSON.stringify(metadata),
})
