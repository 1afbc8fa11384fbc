import schemas from './event-schemas.json' with { type: 'json' }

type JsonSchema = Readonly<Record<string, unknown>>

/** Every published schema: of the `data` of a type. `id` is its address, relative to the service. */
export const eventSchemas: readonly { readonly type: string; readonly version: string; readonly id: string }[] = Object.entries(
  schemas,
).map(([name, { title, $id }]) => ({ type: title, version: name.slice(title.length + 1), id: $id }))

/** The schema of a type's `data`; undefined where there is none of that version. */
export const findEventSchema = (type: string, version: string): JsonSchema | undefined => {
  const name = `${type}/${version}`
  return Object.hasOwn(schemas, name) ? (schemas as Readonly<Record<string, JsonSchema>>)[name] : undefined
}
