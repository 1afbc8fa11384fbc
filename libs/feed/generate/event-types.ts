import { currentSchemaVersion } from '#room'
import {
  pickObjectSchemas,
  collectUsedDefinitions,
  resolveRef,
  generateSchema,
  type Schema,
  type SchemasByName,
} from './types-to-schema.js'

/** Reads every event type from its TypeScript definition, in declaration order. */
export const readEventTypes = () =>
  (['Fact', 'Request', 'Outcome', 'Notice', 'OnAirReport'] as const).flatMap((group) => {
    const union = generateSchema(group)
    const shared = pickObjectSchemas(union.definitions)
    return (union.anyOf ?? [union]).map((member) => {
      const { type, data } = pickObjectSchemas((member as Schema).properties)
      if (!type || !data) {
        throw new Error(`${group} has a member without \`type\` or \`data\`, so it is not an event`)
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
/** An event type with its description and the schema of its `data`. */
export type EventTypeDefinition = ReturnType<typeof readEventTypes>[number]

/** Builds the published schema for each event type's `data`, keyed by type and version, such as `OwnerChanged/1`. */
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
