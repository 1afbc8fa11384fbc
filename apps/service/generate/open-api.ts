import { globSync } from 'node:fs'
import { ModulesContainer, NestFactory } from '@nestjs/core'
import { FastifyAdapter } from '@nestjs/platform-fastify'
import { DocumentBuilder, SwaggerModule } from '@nestjs/swagger'
import { problemTypes, type ProblemType } from '#platform'
import { AppModule } from '../src/app.module.js'
import { findCompletenessRules } from '../src/completeness/route-rules.js'
import { readResponseSchemas, type JsonSchema } from './response-schemas.js'
import { enrichOpenApiOperation, describeProblems, type OpenApiOperation } from './complete-operation.js'
import { expiredBeforeSchema, inboxBacklogSchema } from './completeness.js'
import { addFormerResponseNames } from './former-names.js'
import { addIntegerFormats } from './integer-formats.js'
import { responseHeaders, tagDescriptions } from './operations.js'
import { callbackResponseSchema, callbackRequestBody, describeVendorCallback } from './vendor-callback.js'

const controllers = [
  ...globSync('{apps/service,libs/platform}/src/**/*.controller.ts'),
  ...globSync('libs/platform/src/observability/*.ts'),
]
/** Pages of events are sent as pre-serialized JSON, so their type cannot be inferred from the controller. */
const eventsPage = ['apps/service/src/feed/events-page.ts', 'EventsPage'] as const
const operationsPage = ['apps/service/src/rooms/queries/list-operations.handler.ts', 'OperationsPage'] as const
const ownerChangesPage = ['apps/service/src/audit/owners/list-owner-changes.handler.ts', 'OwnerChangesPage'] as const

/** Lists the controller methods whose DTO declares `static readonly isOptional = true`. Nest describes every body as required. */
const findMethodsWithOptionalBody = (modules: ModulesContainer): readonly string[] =>
  [...modules.values()]
    .flatMap((module) => [...module.controllers.values()])
    .flatMap(({ metatype }) => {
      const prototype = metatype!.prototype as object
      return Object.getOwnPropertyNames(prototype).filter((method) => {
        const parameterTypes = (Reflect.getMetadata('design:paramtypes', prototype, method) ?? []) as (
          | { isOptional?: boolean }
          | undefined
        )[]
        return parameterTypes.some((type) => type?.isOptional === true)
      })
    })

/** Generates the OpenAPI 3.1 document from the code. Nest describes the requests, and the responses are derived from their types. */
export const generateOpenApiDocument = async (): Promise<object> => {
  const responses = readResponseSchemas(controllers.toSorted(), {
    listEvents: eventsPage,
    readConsumerEvents: eventsPage,
    listAccesses: ['libs/ledger/src/auditing/access-log.ts', 'AccessPage'],
    listOperations: operationsPage,
    listRoomOperations: operationsPage,
    listAuditOperations: operationsPage,
    listAnomalies: ['apps/service/src/audit/anomalies/list-anomalies.handler.ts', 'AnomaliesResponse'],
    listOwnerChanges: ownerChangesPage,
    listAuditOwnerChanges: ownerChangesPage,
    listActivity: ['apps/service/src/audit/activity/list-activity.handler.ts', 'ActivityPage'],
    listBroadcasts: ['apps/service/src/broadcasts/queries/list-broadcasts.handler.ts', 'BroadcastsPage'],
    listAuditBroadcasts: ['apps/service/src/broadcasts/queries/list-broadcasts.handler.ts', 'BroadcastsPage'],
    sumBroadcasts: ['apps/service/src/broadcasts/queries/summarize-broadcasts.handler.ts', 'BroadcastSummary'],
  })
  // Preview mode creates no providers, so the application needs neither settings nor a store.
  const module = AppModule.forRoot({} as Parameters<typeof AppModule.forRoot>[0])
  const app = await NestFactory.create(module, new FastifyAdapter(), { logger: false, preview: true, abortOnError: false })
  const config = new DocumentBuilder()
    .setOpenAPIVersion('3.1.0')
    .setTitle('Room Ledger')
    .setDescription(
      'Who owned a live room, what it looked like, who changed it, when, and why.\n\n' +
        'A dashboard needs only **commands** and **queries**. In the TypeScript client, `room-ledger-client`, the ID beside an operation is the name of its method, as in `ledger.listRooms()`.',
    )
    .setVersion('1')
    .setLicense('Apache-2.0', 'https://www.apache.org/licenses/LICENSE-2.0')
    .addServer('/')
    .addBearerAuth({ type: 'http', description: 'An API key, or an access token from the OIDC issuer that the service trusts.' })
  for (const [name, description] of Object.entries(tagDescriptions)) {
    config.addTag(name, description)
  }
  const { paths, components, ...document } = SwaggerModule.createDocument(app, config.build(), {
    operationIdFactory: (_, method) => method,
    autoTagControllers: false,
  })
  // The service rejects unknown fields. It also rejects an update that is empty or has only a reason. Without a default, Swagger
  // UI would fill in every field of an update.
  const requiresChange = { default: {}, minProperties: 1, not: { properties: { reason: {} }, required: ['reason'], maxProperties: 1 } }
  const bodies = Object.fromEntries(
    Object.entries(components?.schemas ?? {}).map(([name, schema]) => [
      name,
      { ...schema, additionalProperties: false, ...(name === 'UpdateRoomBody' && requiresChange) },
    ]),
  )
  const named = { ...bodies, ...responses.named, Problem: problem }
  const operationsWithOptionalBody = findMethodsWithOptionalBody(app.get(ModulesContainer))
  for (const { operationId = '', requestBody } of Object.values(paths).flatMap((path) => Object.values(path) as OpenApiOperation[])) {
    if (requestBody && 'content' in requestBody && operationsWithOptionalBody.includes(operationId)) {
      requestBody.required = false
    }
  }
  const callback = describeVendorCallback()
  paths['/callbacks/live'] = { post: callback }
  responses.byMethod.set(callback.operationId!, callbackResponseSchema)
  const problemGroups = Object.entries(paths).flatMap(([path, operations]) =>
    (Object.values(operations) as OpenApiOperation[]).flatMap((operation) => {
      const completeness = operation === operations.get ? findCompletenessRules(path) : undefined
      return enrichOpenApiOperation(operation, responses.byMethod.get(operation.operationId!), named, completeness)
    }),
  )
  callback.requestBody = callbackRequestBody
  addFormerResponseNames(
    Object.values(paths).flatMap((path) => Object.values(path) as OpenApiOperation[]),
    named,
  )
  addIntegerFormats([paths, named])
  return {
    ...document,
    paths,
    components: {
      ...components,
      schemas: named,
      responses: Object.fromEntries(problemGroups.map((types) => [types.join('.'), describeProblems(types)])),
      headers: responseHeaders,
      examples: Object.fromEntries(problemGroups.flat().map((type) => [type, { value: buildProblemExample(type) }])),
    },
  }
}

const buildProblemExample = (type: ProblemType) => {
  const { title, status, meaning } = problemTypes[type]
  return { type: `/problems/${type}`, title, status, detail: meaning, instance: '/v1/rooms/live-42', requestId: 'req-1' }
}

const text = { type: 'string' }
const problem: JsonSchema = {
  type: 'object',
  description: 'RFC 9457 problem details. `type` is stable and links to an explanation.',
  required: ['type', 'title', 'status', 'detail', 'instance', 'requestId'],
  properties: {
    type: { ...text, format: 'uri-reference' },
    title: text,
    status: { type: 'integer' },
    detail: text,
    instance: { ...text, format: 'uri-reference' },
    requestId: { ...text, description: "The same ID as in the `X-Request-Id` header and in the service's log." },
    expiredBefore: expiredBeforeSchema,
    inboxBacklog: inboxBacklogSchema,
    errors: { type: 'object', description: 'Error messages by field name.', additionalProperties: { type: 'array', items: text } },
    violations: {
      type: 'object',
      description: 'The rules that the fields in `errors` break, where a rule has a code.',
      additionalProperties: {
        type: 'array',
        items: { type: 'object', required: ['code'], properties: { code: text, limit: { type: 'number' } } },
      },
    },
    vendor: { type: 'object', properties: { errorCode: { type: 'integer' }, errorInfo: text, requestId: text } },
    roomIds: { type: 'array', items: text, description: 'The first rooms in which a hold or a live broadcast prevents an erasure.' },
    mentions: {
      type: 'object',
      description: "The mentions in other people's data that an erasure needs a choice about. `items` has the first 100.",
      properties: {
        total: { type: 'integer' },
        items: {
          type: 'array',
          items: {
            type: 'object',
            properties: { roomId: { type: ['string', 'null'] }, field: text, excerpt: text },
            required: ['roomId', 'field', 'excerpt'],
          },
        },
      },
      required: ['total', 'items'],
    },
    holdIds: { type: 'array', items: text, description: 'The legal holds that prevent an erasure.' },
    operationId: { ...text, description: 'Present if the command was recorded as an operation before it was rejected.' },
  },
}
