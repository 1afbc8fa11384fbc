import schemas from './event-schemas.json' with { type: 'json' }

type JsonSchema = Readonly<Record<string, unknown>>

/** Lists the published schemas. Each describes the `data` of one event type, and its `id` is its URL path in the service. */
export const eventSchemas: readonly { readonly type: string; readonly version: string; readonly id: string }[] = Object.entries(
  schemas,
).map(([name, { title, $id }]) => ({ type: title, version: name.slice(title.length + 1), id: $id }))

/** Returns the schema for an event type's `data`, or undefined if the type or version does not exist. */
export const findEventSchema = (type: string, version: string): JsonSchema | undefined => {
  const name = `${type}/${version}`
  return Object.hasOwn(schemas, name) ? (schemas as Readonly<Record<string, JsonSchema>>)[name] : undefined
}
