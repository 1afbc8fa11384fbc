import { readEnvelopeSchema } from './async-api.js'
import type { EventTypeDefinition } from './event-types.js'
import { pickObjectSchemas, generateSchema, inlineScalarRefs, type Schema, type SchemasByName } from './types-to-schema.js'

const groups = {
  Fact: 'What the vendor said happened: in a callback, or when it was asked. Only facts change a room.',
  Request: 'What a client asked for through this service, written down before the vendor is called.',
  Outcome: 'What became of the call.',
  Notice: 'What concerns the record, not the room.',
} as const

const beginning = `# Events

All that the ledger knows of a room is in events of the stream \`room-{roomId}\`. The feed shows them as CloudEvents
([how to consume it](../how-to/consume-the-feed.md)); EventStoreDB can be [read directly](../how-to/subscribe-to-eventstoredb.md).

\`GET /schemas/{type}/{version}\` has the JSON Schema of the \`data\` of a type, \`GET /schemas\` all of them, and
[asyncapi.yaml](../asyncapi.yaml) (AsyncAPI 3.0) describes the feed as a whole. \`npm run schemas\` generates this page from the code.`

const envelopeText = `## As the feed shows it

Structured mode, \`application/cloudevents+json\`. \`dataschema\` is an address below \`PUBLIC_URL\`; \`source\` is relative.`

const evolutionText = `## How schemas evolve

The number at the end of \`dataschema\` is the version of the \`data\` of that type.

- **Within a version** optional fields and values of an enumeration are added, and nothing else changes. Ignore what you do not know. To
  validate, take the schema from the address in \`dataschema\`: an older copy refuses new fields.
- **Anything else is a new version**. It comes with a new major version of the service, and is in the changelog.
- **All versions of a schema are served for good**. Events are always given out in the newest version, old ones too. What is stored, and
  the proofs of it, stay as they are.`

const metadataText = `## As it is stored

\`type\`, \`data\` and a \`metadata\` of these fields. Readers of EventStoreDB also meet \`AnomalyReviewed\`,
[what somebody wrote about an anomaly](audit-http.md#reviews), which the feed leaves out.`

/** The text of docs/reference/events.md. */
export const renderEventsPage = (types: readonly EventTypeDefinition[]): string => {
  const metadata = generateSchema('RoomEventMetadata')
  const shared = {
    ...pickObjectSchemas(metadata.definitions),
    ...(Object.assign({}, ...types.map(({ definitions }) => definitions)) as SchemasByName),
  }
  return [
    beginning,
    envelopeText,
    table(readEnvelopeSchema()),
    evolutionText,
    metadataText,
    table(inlineScalarRefs(metadata), shared),
    ...Object.entries(groups).flatMap(([group, text]) => [
      `## ${group}s`,
      text,
      ...grouped(types.filter((one) => one.group === group)).flatMap(({ names, lines, data }) => [names, lines, table(data, shared)]),
    ]),
    '## Shapes that several share',
    ...Object.entries(shared)
      .filter(([, { properties }]) => properties)
      .flatMap(([name, schema]) => [
        `### ${name}`,
        ...(schema.description ? [schema.description] : []),
        table(schema, name === 'RoomInfo' ? {} : shared),
      ]),
    '',
  ].join('\n\n')
}

/** Types whose data is the same stand together. */
const grouped = (types: readonly EventTypeDefinition[]) => {
  const alike = Map.groupBy(types, ({ data }) => JSON.stringify(data))
  return [...alike.values()].map((same) => ({
    names: `### ${same.map(({ type }) => type).join(', ')}`,
    lines: same.length === 1 ? same[0]!.description : same.map(({ type, description }) => `- \`${type}\`: ${description}`).join('\n'),
    data: same[0]!.data,
  }))
}

const table = (schema: Schema, shared: SchemasByName = {}): string =>
  ['| field | holds | |', '|---|---|---|', ...rowsOf(schema, shared, '')].join('\n')

const rowsOf = ({ properties, required = [] }: Schema, shared: SchemasByName, path: string): string[] => {
  const all = pickObjectSchemas(properties)
  const known = Object.keys(pickObjectSchemas(shared['RoomInfo']?.properties))
  const extendsInfo = known.length > 0 && known.every((name) => name in all)
  const own = Object.entries(all).filter(([name]) => !extendsInfo || !known.includes(name))
  return [
    ...own.flatMap(([name, property]) => [
      `| \`${path}${name}\`${required.includes(name) ? '' : ' (optional)'} | ${kindOf(property)} | ${(property.description ?? '').replaceAll('\n', ' ')} |`,
      ...(property.properties ? rowsOf(property, shared, `${path}${name}.`) : []),
    ]),
    ...(extendsInfo ? [`| \`${path}…\` (optional) | | The fields of [RoomInfo](#roominfo). |`] : []),
  ]
}

const kindOf = ({ $ref, const: one, enum: some, type, items, format, additionalProperties }: Schema): string => {
  if ($ref !== undefined) {
    const name = $ref.replace('#/definitions/', '')
    return `[${name}](#${name.toLowerCase()})`
  }
  if (one !== undefined) {
    return `\`${JSON.stringify(one)}\``
  }
  if (some) {
    return some.map((value) => `\`${String(value)}\``).join(', ')
  }
  if (type === 'array' && typeof items === 'object' && !Array.isArray(items)) {
    return `list of ${kindOf(items)}`
  }
  if (type === 'object' && typeof additionalProperties === 'object') {
    return `any keys, each ${kindOf(additionalProperties)}`
  }
  return [type].flat().join(' or ') + (format === undefined ? '' : `, ${format}`)
}
