import { createGenerator, type Schema } from 'ts-json-schema-generator'

export type { Schema }
export type SchemasByName = Readonly<Record<string, Schema>>

/** One program for all types; `npm run types` checks them. */
const generator = createGenerator({
  path: 'libs/{room/src/events,feed/src/cloud-event}.ts',
  tsconfig: 'tsconfig.json',
  additionalProperties: false,
  jsDoc: 'extended',
  topRef: false,
  skipTypeCheck: true,
})

/** Reads a type of the events or their envelope as JSON Schema (draft-07); what is exported beside it becomes a definition. */
export const generateSchema = (type: string): Schema => generator.createSchema(type)

/** Everything that a schema refers to, with what that refers to in turn. */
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
      throw new Error(`no definition of ${name}`)
    }
    found.set(name, definition)
    collectUsedDefinitions(definition, definitions, found)
  }
  return Object.fromEntries(found)
}

/** The same schema with its references led to where the definitions stand instead. */
export const rebaseRefs = <T>(schema: T, place: string): T =>
  JSON.parse(JSON.stringify(schema).replaceAll('"#/definitions/', `"${place}`)) as T

/** The object schemas among a definition's own. */
export const pickObjectSchemas = (definitions: Schema['definitions']): SchemasByName =>
  Object.fromEntries(Object.entries(definitions ?? {}).filter((entry): entry is [string, Schema] => typeof entry[1] === 'object'))

/** What a schema refers to; the schema itself where it refers to nothing. */
export const resolveRef = (schema: Schema, definitions: SchemasByName): Schema =>
  definitions[schema.$ref?.replace('#/definitions/', '') ?? ''] ?? schema

/** Plain texts that have a name in the code (`Source`) are shown where they are used. */
export const inlineScalarRefs = ({ definitions, ...schema }: Schema): Schema => {
  const properties = Object.entries(pickObjectSchemas(schema.properties)).map(([name, property]) => {
    const target = resolveRef(property, pickObjectSchemas(definitions))
    const { $ref: _, ...own } = property
    return [name, target.properties ? property : { ...target, ...own }]
  })
  return { ...schema, properties: Object.fromEntries(properties) as SchemasByName }
}
