import { currentSchema } from '#room'
import { asSchemas, definitionsUsed, resolved, schemaOf, type Schema, type Schemas } from './types-to-schema.js'

/** Every type of event, in the order of the definition. */
export const readEventTypes = () =>
  (['Fact', 'Request', 'Outcome', 'Notice'] as const).flatMap((group) => {
    const union = schemaOf(group)
    const shared = asSchemas(union.definitions)
    return (union.anyOf ?? [union]).map((member) => {
      const { type, data } = asSchemas((member as Schema).properties)
      if (!type || !data) throw new Error(`${group} holds something that is no event`)
      const shape = resolved(data, shared)
      const definitions = definitionsUsed(shape, shared)
      return { type: String(type.const), version: currentSchema, group, description: type.description ?? '', data: shape, definitions }
    })
  })
/** A type of event as its definition says: what it means, and the shape of its `data`. */
export type EventType = ReturnType<typeof readEventTypes>[number]

/** `OwnerChanged/1` → the schema of its `data`, as it is published. */
export const publishedSchemas = (types: readonly EventType[]): Schemas =>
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
