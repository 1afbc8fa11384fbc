import { createGenerator, type Schema } from 'ts-json-schema-generator'

export type { Schema }
export type SchemasByName = Readonly<Record<string, Schema>>

/** All types share one generator. It skips type checking, which `npm run types` already does. */
const generator = createGenerator({
  path: 'libs/{room/src/events,room/src/on-air/events,feed/src/cloud-event}.ts',
  tsconfig: 'tsconfig.json',
  additionalProperties: false,
  jsDoc: 'extended',
  topRef: false,
  skipTypeCheck: true,
})

/** Generates the JSON Schema (draft-07) for an event or envelope type. Exported types that it references become definitions. */
export const generateSchema = (type: string): Schema => generator.createSchema(type)

/** Collects the definitions that a schema references, directly or indirectly. */
export const collectUsedDefinitions = (
  schema: Schema,
  definitions: SchemasByName,
  found: Map<string, Schema> = new Map(),
): SchemasByName => {
  for (const [, name] of JSON.stringify(schema).matchAll(/"#\/definitions\/([^"]+)"/g)) {
    if (name === undefined || found.has(name)) {
      continue
    }
    const definition = definitions[name]
    if (!definition) {
      throw new Error(`The schema references ${name}, which is not defined`)
    }
    found.set(name, definition)
    collectUsedDefinitions(definition, definitions, found)
  }
  return Object.fromEntries(found)
}

/** Returns a copy of the schema whose references use the given prefix instead of `#/definitions/`. */
export const rebaseRefs = <T>(schema: T, prefix: string): T =>
  JSON.parse(JSON.stringify(schema).replaceAll('"#/definitions/', `"${prefix}`)) as T

/** Drops the boolean schemas (`true` and `false`) from a map of schemas. */
export const pickObjectSchemas = (definitions: Schema['definitions']): SchemasByName =>
  Object.fromEntries(Object.entries(definitions ?? {}).filter((entry): entry is [string, Schema] => typeof entry[1] === 'object'))

/** Returns the definition that a schema references, or the schema itself if it is not a reference. */
export const resolveRef = (schema: Schema, definitions: SchemasByName): Schema =>
  definitions[schema.$ref?.replace('#/definitions/', '') ?? ''] ?? schema

/** Inlines the references to named types that are not objects, such as the string union `Source`. */
export const inlineScalarRefs = ({ definitions, ...schema }: Schema): Schema => {
  const properties = Object.entries(pickObjectSchemas(schema.properties)).map(([name, property]) => {
    const target = resolveRef(property, pickObjectSchemas(definitions))
    const { $ref: _, ...own } = property
    return [name, target.properties ? property : { ...target, ...own }]
  })
  return { ...schema, properties: Object.fromEntries(properties) as SchemasByName }
}
