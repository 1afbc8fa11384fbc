import { readEnvelopeSchema } from './async-api.js'
import type { EventTypeDefinition } from './event-types.js'
import { pickObjectSchemas, generateSchema, inlineScalarRefs, type Schema, type SchemasByName } from './types-to-schema.js'

const groups = {
  Fact: 'A fact records what the vendor reported, either in a callback or during a reconciliation check. Only facts change a room.',
  Request: 'A request records a command that a client sent through this service. It is recorded before the vendor is called.',
  Outcome: 'An outcome records the result of a call to the vendor.',
  Notice: 'A notice describes a change to the record itself, not to the room.',
  OnAirReport:
    'These events say [who is on air](../how-to/record-time-on-air.md). They are stored in the stream `onAir-{roomId}` and have no `life`. The feed includes them only if `types` names them.',
} as const

const introText = `# Events

Everything that the ledger knows about a room is stored as events in the stream \`room-{roomId}\`. The feed publishes these events as
CloudEvents. You can [consume the feed](../how-to/consume-the-feed.md) or
[subscribe to EventStoreDB directly](../how-to/subscribe-to-eventstoredb.md). Either way,
[events are reports, not state](feed.md#events-are-reports-not-state).

\`GET /schemas/{type}/{version}\` returns the JSON Schema for an event type's \`data\`, and \`GET /schemas\` lists all schemas.
[asyncapi.yaml](../asyncapi.yaml) (AsyncAPI 3.0) describes the whole feed. \`npm run schemas\` generates this page from the code.`

const envelopeText = `## Feed format

Events use the CloudEvents structured mode (\`application/cloudevents+json\`). \`dataschema\` is an absolute URL under \`PUBLIC_URL\`, and
\`source\` is a relative URI.`

const evolutionText = `## How schemas evolve

The number at the end of \`dataschema\` is the schema version of that event type's \`data\`.

- **Within a version**, the only changes are new optional fields and new enum values. Ignore fields and values that you do not recognize. If
  you validate events, fetch the schema from the \`dataschema\` URL, because an older copy rejects new fields.
- **Any other change creates a new version.** It ships with a new major version of the service and is listed in the changelog.
- **Every schema version remains available permanently.** The feed always returns events in the newest version, including old events.
  Stored events and their proofs do not change.`

const metadataText = `## Stored format

A stored event has a \`type\`, \`data\`, and \`metadata\`. The table lists the metadata fields. If you read EventStoreDB directly, you also
see \`AnomalyReviewed\` events, which record [reviews of anomalies](audit-http.md#reviews). The feed omits them.`

/** Renders docs/reference/events.md. */
export const renderEventsPage = (types: readonly EventTypeDefinition[]): string => {
  const metadata = generateSchema('RoomEventMetadata')
  const shared = {
    ...pickObjectSchemas(metadata.definitions),
    ...(Object.assign({}, ...types.map(({ definitions }) => definitions)) as SchemasByName),
  }
  return [
    introText,
    envelopeText,
    renderTable(readEnvelopeSchema()),
    evolutionText,
    metadataText,
    renderTable(inlineScalarRefs(metadata), shared),
    ...Object.entries(groups).flatMap(([group, text]) => [
      group === 'OnAirReport' ? '## On-air events' : `## ${group}s`,
      text,
      ...groupBySchema(types.filter((definition) => definition.group === group)).flatMap(({ names, lines, data }) => [
        names,
        lines,
        renderTable(data, shared),
      ]),
    ]),
    '## Shared types',
    ...Object.entries(shared)
      .filter(([, { properties }]) => properties)
      .flatMap(([name, schema]) => [
        `### ${name}`,
        ...(schema.description ? [schema.description] : []),
        renderTable(schema, name === 'RoomInfo' ? {} : shared),
      ]),
    '',
  ].join('\n\n')
}

/** Event types with the same `data` schema share one section. */
const groupBySchema = (types: readonly EventTypeDefinition[]) => {
  const typesBySchema = Map.groupBy(types, ({ data }) => JSON.stringify(data))
  return [...typesBySchema.values()].map((members) => ({
    names: `### ${members.map(({ type }) => type).join(', ')}`,
    lines:
      members.length === 1 ? members[0]!.description : members.map(({ type, description }) => `- \`${type}\`: ${description}`).join('\n'),
    data: members[0]!.data,
  }))
}

const renderTable = (schema: Schema, shared: SchemasByName = {}): string =>
  ['| Field | Type | Description |', '|---|---|---|', ...renderRows(schema, shared, '')].join('\n')

const renderRows = ({ properties, required = [] }: Schema, shared: SchemasByName, path: string): string[] => {
  const all = pickObjectSchemas(properties)
  const roomInfoFields = Object.keys(pickObjectSchemas(shared['RoomInfo']?.properties))
  const extendsInfo = roomInfoFields.length > 0 && roomInfoFields.every((name) => name in all)
  const own = Object.entries(all).filter(([name]) => !extendsInfo || !roomInfoFields.includes(name))
  return [
    ...own.flatMap(([name, property]) => [
      `| \`${path}${name}\`${required.includes(name) ? '' : ' (optional)'} | ${describeType(property)} | ${(property.description ?? '').replaceAll('\n', ' ')} |`,
      ...(property.properties ? renderRows(property, shared, `${path}${name}.`) : []),
    ]),
    ...(extendsInfo ? [`| \`${path}…\` (optional) | | The fields of [RoomInfo](#roominfo). |`] : []),
  ]
}

const describeType = ({ $ref, const: constant, enum: enumValues, type, items, format, additionalProperties }: Schema): string => {
  if ($ref !== undefined) {
    const name = $ref.replace('#/definitions/', '')
    return `[${name}](#${name.toLowerCase()})`
  }
  if (constant !== undefined) {
    return `\`${JSON.stringify(constant)}\``
  }
  if (enumValues) {
    return enumValues.map((value) => `\`${String(value)}\``).join(', ')
  }
  if (type === 'array' && typeof items === 'object' && !Array.isArray(items)) {
    return `array of ${describeType(items)}`
  }
  if (type === 'object' && typeof additionalProperties === 'object') {
    return `map of ${describeType(additionalProperties)}`
  }
  return [type].flat().join(' or ') + (format === undefined ? '' : `, ${format}`)
}
