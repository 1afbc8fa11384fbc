import { currentSchemaVersion } from '#room'
import {
  pickObjectSchemas,
  collectUsedDefinitions,
  resolveRef,
  generateSchema,
  type Schema,
  type SchemasByName,
} from './types-to-schema.js'

/** Every type of event, in the order of the definition. */
export const readEventTypes = () =>
  (['Fact', 'Request', 'Outcome', 'Notice'] as const).flatMap((group) => {
    const union = generateSchema(group)
    const shared = pickObjectSchemas(union.definitions)
    return (union.anyOf ?? [union]).map((member) => {
      const { type, data } = pickObjectSchemas((member as Schema).properties)
      if (!type || !data) {
        throw new Error(`${group} holds something that is no event`)
      }
      const shape = resolveRef(data, shared)
      const definitions = collectUsedDefinitions(shape, shared)
      return {
        type: String(type.const),
        version: currentSchemaVersion,
        group,
        description: type.description ?? '',
        data: shape,
        definitions,
      }
    })
  })
/** A type of event as its definition says: what it means, and the shape of its `data`. */
export type EventTypeDefinition = ReturnType<typeof readEventTypes>[number]

/** `OwnerChanged/1` → the schema of its `data`, as it is published. */
export const buildPublishedSchemas = (types: readonly EventTypeDefinition[]): SchemasByName =>
  Object.fromEntries(
    types.map(({ type, version, description, data, definitions }) => [
      `${type}/${version}`,
      {
        $schema: 'http://json-schema.org/draft-07/schema#',
        $id: `/schemas/${type}/${version}`,
        title: type,
        description,
        ...data,
        ...(Object.keys(definitions).length > 0 && { definitions }),
      },
    ]),
  )
