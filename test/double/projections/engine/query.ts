/** A handler, transform, or partition function defined in a projection's source. */
export type ProjectionFunction = (...args: unknown[]) => unknown

/** The streams that a projection reads. */
export type QuerySource =
  | { readonly kind: 'all' }
  | { readonly kind: 'categories'; readonly names: readonly string[] }
  | { readonly kind: 'streams'; readonly names: readonly string[] }

export type Transform = { readonly kind: 'transform' | 'filter'; readonly call: ProjectionFunction }

/** The result of a projection's definition phase. */
export interface Query {
  readonly source: QuerySource
  readonly partitioning:
    | { readonly kind: 'none' }
    | { readonly kind: 'stream' }
    | { readonly kind: 'custom'; readonly call: ProjectionFunction }
  readonly handlers: ReadonlyMap<string, ProjectionFunction>
  readonly any: ProjectionFunction | undefined
  readonly init: ProjectionFunction | undefined
  readonly created: readonly ProjectionFunction[]
  readonly outputState: boolean
  readonly transforms: readonly Transform[]
}

/** Returns the part of a stream name before the first `-`, or `null` if there is no dash. */
export const getCategory = (stream: string): string | null => {
  const dash = stream.indexOf('-')
  return dash < 0 ? null : stream.slice(0, dash)
}

/** Returns whether an event with this stream and type reaches a handler. Events in system streams (`$…`) never do. */
export const handlesEvent = (query: Query, stream: string, type: string): boolean => {
  if (stream.startsWith('$')) {
    return false
  }
  if (query.source.kind === 'streams' && !query.source.names.includes(stream)) {
    return false
  }
  if (query.source.kind === 'categories' && !query.source.names.includes(getCategory(stream) ?? '')) {
    return false
  }
  return query.any !== undefined || query.handlers.has(type)
}
