import { readFile } from 'node:fs/promises'
import { parse, stringify } from 'yaml'
import { toCloudEventType } from '../src/cloud-event.js'
import type { EventTypeDefinition } from './event-types.js'
import { pickObjectSchemas, rebaseRefs, generateSchema, inlineScalarRefs, type Schema, type SchemasByName } from './types-to-schema.js'

const schemas = '#/components/schemas/'

/** The envelope of every event, with anything for `data`. */
export const readEnvelopeSchema = (): Schema => {
  const { $schema: _, definitions, ...envelope } = generateSchema('CloudEvent')
  const properties = {
    ...pickObjectSchemas(envelope.properties),
    data: { type: 'object', description: 'What happened; its shape goes by `type`.' },
  }
  return inlineScalarRefs({ ...envelope, properties: properties as SchemasByName, ...(definitions && { definitions }) })
}

/** Generators name their models by the title. */
const titled = (named: SchemasByName): SchemasByName =>
  Object.fromEntries(Object.entries(named).map(([title, schema]) => [title, { title, ...schema }]))

const eventOf = ({ type, version, description }: EventTypeDefinition): Schema => ({
  title: `${type}Event`,
  description,
  allOf: [
    { $ref: `${schemas}CloudEvent` },
    {
      properties: {
        type: { const: toCloudEventType(type) },
        dataschema: { pattern: `/schemas/${type}/${version}$` },
        data: { $ref: `${schemas}${type}` },
      },
    },
  ],
})

const eachEvent = (types: readonly EventTypeDefinition[]): Schema[] => types.map(({ type }) => ({ $ref: `${schemas}${type}Event` }))

const page = (types: readonly EventTypeDefinition[]): Schema => ({
  title: 'EventsPage',
  type: 'object',
  description: 'Some events, and where to read on. Both may be as before: then there was nothing new.',
  properties: {
    events: { type: 'array', items: { oneOf: eachEvent(types) } },
    cursor: { type: 'string', description: 'Read on `after` this. It moves on also where the filter leaves everything out.' },
  },
  required: ['events', 'cursor'],
  additionalProperties: false,
})

const messageOf = ({ type, description }: EventTypeDefinition) => ({
  name: toCloudEventType(type),
  title: type,
  summary: description,
  contentType: 'application/cloudevents+json',
  correlationId: { location: '$message.payload#/correlationid' },
  payload: { $ref: `${schemas}${type}Event` },
})

/** The text of docs/asyncapi.yaml (AsyncAPI 3.0). */
export const renderAsyncApi = async (types: readonly EventTypeDefinition[], version: string): Promise<string> => {
  const document = parse(await readFile('libs/feed/generate/async-api.yaml', 'utf8'))
  const forEach = (name: string, of: (type: EventTypeDefinition) => object) =>
    Object.fromEntries(types.map((one) => [one.type + name, of(one)]))
  document.info.version = version
  document.channels.stream.messages = forEach('', ({ type }) => ({ $ref: `#/components/messages/${type}` }))
  document.components.messages = { ...forEach('', messageOf), ...document.components.messages }
  document.components.schemas = {
    CloudEvent: { title: 'CloudEvent', ...readEnvelopeSchema() },
    ...forEach('Event', eventOf),
    ...forEach('', ({ type, description, data }) => ({ title: type, description, ...rebaseRefs(data, schemas) })),
    ...titled(Object.assign({}, ...types.map(({ definitions }) => rebaseRefs(definitions, schemas)))),
    Page: page(types),
    DeliveredEvent: { title: 'DeliveredEvent', oneOf: [...eachEvent(types), { $ref: `${schemas}TestEvent` }] },
    ...document.components.schemas,
  }
  return `# Made by \`npm run schemas\`; changes belong into libs/room/src/events.ts, libs/feed/src/cloud-event.ts or libs/feed/generate.\n${stringify(document, { lineWidth: 130, aliasDuplicateObjects: false })}`
}
