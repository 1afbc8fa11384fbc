import type { OpenApiOperation } from './complete-operation.js'
import type { JsonSchema } from './response-schemas.js'

/** The name that an operation's response had in an earlier release, by operation ID. Clients use schema names as type names. */
const formerResponseNames = {
  acknowledgeEvents: 'AcknowledgeEventsAnswer',
  seekConsumer: 'SeekConsumerAnswer',
  decideDrift: 'DriftState',
}

/** Adds each former name to `schemas`, as an alias of the current one. The operation refers to the alias, so that no tool drops it as unused. */
export const addFormerResponseNames = (operations: readonly OpenApiOperation[], schemas: Record<string, unknown>): void => {
  for (const [id, name] of Object.entries(formerResponseNames)) {
    const { responses } = operations.find(({ operationId }) => operationId === id)!
    const { content } = responses['200'] as unknown as { content: { 'application/json': { schema: JsonSchema } } }
    schemas[name] = content['application/json'].schema
    content['application/json'].schema = { $ref: `#/components/schemas/${name}` }
  }
}
