import { ProjectionFault } from './fault.js'
import { createHandlerTable } from './handler-table.js'
import type { ProjectionFunction, Query, QuerySource, Transform } from './query.js'

type Step =
  | 'fromAll'
  | 'fromCategory'
  | 'fromStream'
  | 'foreachStream'
  | 'partitionBy'
  | 'when'
  | 'outputState'
  | 'transformBy'
  | 'filterBy'
type Chain = Record<string, (...args: unknown[]) => unknown>

/** The methods that EventStoreDB allows after each step of a definition chain. */
const methodsAfterStep: Record<Step, readonly string[]> = {
  fromAll: ['when', 'partitionBy', 'outputState', 'foreachStream'],
  fromCategory: ['when', 'partitionBy', 'outputState', 'foreachStream'],
  fromStream: ['when', 'partitionBy', 'outputState'],
  foreachStream: ['when'],
  partitionBy: ['when'],
  when: ['transformBy', 'filterBy', 'outputState', 'outputTo'],
  outputState: ['transformBy', 'filterBy', 'outputTo'],
  transformBy: ['transformBy', 'filterBy', 'outputState', 'outputTo'],
  filterBy: ['transformBy', 'filterBy', 'outputState', 'outputTo'],
}

/** The globals that a projection script sees during its definition phase, and the resulting query. */
export interface DefinitionPhase {
  readonly globals: Chain
  /**
   * Returns the query. Call this after the script has run.
   * @throws ProjectionFault if the definition is incomplete or unsupported
   */
  finish(): Query
}

/**
 * Records the definition calls of a projection script. Unsupported features are never ignored, but rejected with an error that
 * names them: `options`, shared state, `outputTo`, system streams as a source, and projections without `when`.
 */
export const createDefinitionPhase = (): DefinitionPhase => {
  const table = createHandlerTable()
  const transforms: Transform[] = []
  let source: QuerySource | undefined
  let partitioning: Query['partitioning'] = { kind: 'none' }
  let hasHandlers = false
  let outputState = false

  const setSource = (step: Step, newSource: QuerySource): Chain => {
    if (source) {
      throw new ProjectionFault('a projection has one source; from… was called twice')
    }
    source = newSource
    return createChain(step)
  }
  const addTransform = (kind: Transform['kind'], step: Step, call: unknown): Chain => {
    transforms.push({ kind, call: asFunction(step, call) })
    outputState = true
    return createChain(step)
  }

  const chainMethods: Chain = {
    foreachStream: () => {
      partitioning = { kind: 'stream' }
      return createChain('foreachStream')
    },
    partitionBy: (call) => {
      partitioning = { kind: 'custom', call: asFunction('partitionBy', call) }
      return createChain('partitionBy')
    },
    when: (handlers) => {
      if (typeof handlers !== 'object' || handlers === null) {
        throw new ProjectionFault('when() takes an object of handlers')
      }
      for (const [name, handler] of Object.entries(handlers)) {
        table.add(name, asFunction(`when: ${name}`, handler))
      }
      hasHandlers = true
      return createChain('when')
    },
    outputState: () => {
      outputState = true
      return createChain('outputState')
    },
    transformBy: (call) => addTransform('transform', 'transformBy', call),
    filterBy: (call) => addTransform('filter', 'filterBy', call),
    outputTo: () => {
      throw new ProjectionFault('outputTo() is not supported by this engine: results go to $projections-{name}-result')
    },
  }
  const createChain = (step: Step): Chain => Object.fromEntries(methodsAfterStep[step].map((name) => [name, chainMethods[name]!]))

  const globals: Chain = {
    fromAll: () => setSource('fromAll', { kind: 'all' }),
    fromStream: (name) => setSource('fromStream', { kind: 'streams', names: parseStreamNames([name]) }),
    fromStreams: (...names) => setSource('fromStream', { kind: 'streams', names: parseStreamNames(flattenNames(names)) }),
    fromCategory: (...names) => fromCategories(names),
    fromCategories: (...names) => fromCategories(names),
    options: (options) => rejectUnsupportedOptions(options),
    on_event: (...args) => {
      const [name, handler] = args
      if (args.length !== 2 || typeof name !== 'string') {
        throw new ProjectionFault('on_event() takes an event type and a handler')
      }
      table.add(name, asFunction('on_event', handler))
      hasHandlers = true
    },
    on_any: (handler) => {
      table.add('$any', asFunction('on_any', handler))
      hasHandlers = true
    },
  }
  const fromCategories = (names: unknown[]): Chain => {
    const categories = requireNames('fromCategory', flattenNames(names))
    // EventStoreDB treats multiple categories as multiple streams, so foreachStream is unavailable.
    return setSource(categories.length > 1 ? 'fromStream' : 'fromCategory', { kind: 'categories', names: categories })
  }

  return {
    globals,
    finish: () => {
      if (!source) {
        throw new ProjectionFault('the text names no source: it must call fromAll, fromCategory, fromStream or fromStreams')
      }
      if (!hasHandlers) {
        throw new ProjectionFault('a projection without when() is not supported by this engine')
      }
      return { source, partitioning, outputState, transforms, ...table.finish(partitioning.kind === 'stream') }
    },
  }
}

const asFunction = (functionName: string, value: unknown): ProjectionFunction => {
  if (typeof value !== 'function') {
    throw new ProjectionFault(`${functionName}: a function was expected`)
  }
  return value as ProjectionFunction
}

const flattenNames = (names: unknown[]): unknown[] => (names.length === 1 && Array.isArray(names[0]) ? (names[0] as unknown[]) : names)

const requireNames = (functionName: string, names: unknown[]): string[] => {
  if (names.length === 0 || names.some((name) => typeof name !== 'string' || name.trim() === '')) {
    throw new ProjectionFault(`${functionName}() takes one or more names`)
  }
  return names as string[]
}

const parseStreamNames = (names: unknown[]): string[] => {
  const streams = requireNames('fromStream', names)
  const systemStream = streams.find((name) => name.startsWith('$'))
  if (systemStream !== undefined) {
    throw new ProjectionFault(`this engine has no system streams: ${systemStream}`)
  }
  return streams
}

/** EventStoreDB's options and their defaults, which are the only accepted values. Names are lowercase, because the server ignores case. */
const defaultOptions: Record<string, unknown> = {
  $includelinks: false,
  reorderevents: false,
  bistate: false,
  processinglag: null,
  resultstreamname: null,
}

const rejectUnsupportedOptions = (options: unknown): void => {
  if (typeof options !== 'object' || options === null) {
    return
  }
  for (const [name, value] of Object.entries(options)) {
    const key = name.toLowerCase()
    if (!Object.hasOwn(defaultOptions, key)) {
      throw new ProjectionFault(`Unrecognized option: ${name}`)
    }
    if (value !== defaultOptions[key]) {
      throw new ProjectionFault(`option ${name} is not supported by this engine`)
    }
  }
}
