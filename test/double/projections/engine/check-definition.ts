import { getErrorMessage, ProjectionFault } from './fault.js'
import { createInterpreter } from './interpreter.js'
import type { Query } from './query.js'
import type { ProjectionDefinition } from '#store/projections'

/** The events that a projection has handlers for. */
export interface HandledEvents {
  /** The single stream category that the projection reads. */
  readonly category: string
  /** The event types, or undefined if the projection handles every type. */
  readonly types: ReadonlySet<string> | undefined
}

/**
 * The equivalent of `checkDefinition` in `#store/projections` for the full projection language. Compiles the source and runs its
 * definition phase without running any handler.
 *
 * @returns the events that the projection handles
 * @throws ProjectionFault with the projection's name if the source does not compile, uses an unsupported feature, or does not
 *   read exactly one category
 */
export const checkDefinition = (definition: ProjectionDefinition): HandledEvents => {
  const { source, any, handlers } = compileQuery(definition)
  if (source.kind === 'categories' && source.names.length === 1) {
    return { category: source.names[0]!, types: any ? undefined : new Set(handlers.keys()) }
  }
  throw new ProjectionFault(`projection ${definition.name}: a deployed one must read from one category`)
}

const compileQuery = (definition: ProjectionDefinition): Query => {
  try {
    return createInterpreter({ definition, load: () => undefined, log: () => undefined }).query
  } catch (error) {
    throw new ProjectionFault(`projection ${definition.name}: ${error instanceof ProjectionFault ? error.message : getErrorMessage(error)}`)
  }
}
