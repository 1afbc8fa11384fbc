import type { OpenApiOperation } from './complete-operation.js'
import releasedNames from './released-problem-responses.json' with { type: 'json' }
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

/**
 * A shared problem response is named after its problem types, so a new type gives it a new name. Returns each released name that is no
 * longer in use as an alias of the smallest response that has all of its types. `test/released` names any that the list lacks.
 */
export const buildProblemResponseAliases = (problemGroups: readonly (readonly string[])[]): Record<string, { $ref: string }> => {
  const currentNames = new Set(problemGroups.map((types) => types.join('.')))
  const smallestFirst = problemGroups.toSorted((a, b) => a.length - b.length)
  const aliases = releasedNames
    .filter((name) => !currentNames.has(name))
    .map((name) => {
      const successor = smallestFirst.find((types) => name.split('.').every((type) => types.includes(type)))
      if (!successor) {
        throw new Error(`No response has all problem types of the released response ${name}. Keep them in operations.ts.`)
      }
      return [name, { $ref: `#/components/responses/${successor.join('.')}` }] as const
    })
  return Object.fromEntries(aliases)
}
