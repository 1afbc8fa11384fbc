import type { OpenAPIObject } from '@nestjs/swagger'
import { problemTypes, type ProblemType } from '#platform'
import type { CompletenessRules } from '../src/completeness/route-rules.js'
import { addCompletenessFields } from './completeness.js'
import type { JsonSchema } from './response-schemas.js'
import { buildExample } from './examples.js'
import { operationDetails, requestHeaders } from './operations.js'

export type OpenApiOperation = NonNullable<OpenAPIObject['paths'][string]['get']>
type Named = Readonly<Record<string, JsonSchema>>
const none = {}

/**
 * Adds the headers, responses, and examples that Nest cannot infer. The operation is modified in place.
 * @returns the possible problem types, grouped by status. Each group becomes a shared response component.
 */
export const enrichOpenApiOperation = (
  operation: OpenApiOperation,
  responseSchema: JsonSchema | undefined,
  named: Named,
  completeness: CompletenessRules | undefined,
): (readonly ProblemType[])[] => {
  const id = operation.operationId!
  const {
    kind,
    responses,
    schemaNames = {},
    problems = [],
    mediaType = 'application/json',
    textExamples = none,
    extraHeaders = [],
  } = operationDetails[id] ?? {}
  const { parameters = [], requestBody } = operation
  const isPublic = operation.security === undefined
  for (const parameter of parameters) {
    // Nest adds a `type` to a parameter that is either a string or an array, which would contradict its alternatives.
    if ('schema' in parameter && parameter.schema && 'oneOf' in parameter.schema) {
      parameter.schema = { oneOf: parameter.schema.oneOf }
    }
    // `nextCursor` is always a string, also where the service parses it as an offset. Released programs pass that offset as a number.
    if ('schema' in parameter && parameter.name === 'cursor' && (parameter.schema as JsonSchema)['type'] === 'integer') {
      Object.assign(parameter.schema!, { type: ['string', 'integer'], pattern: '^[0-9]+$' })
    }
  }
  operation.security ??= []
  operation.parameters = [
    ...parameters.filter(
      (item) => !('in' in item && item.in === 'header' && extraHeaders.some((name) => name.toLowerCase() === item.name.toLowerCase())),
    ),
    ...[...extraHeaders, ...(isPublic ? [] : (['On-Behalf-Of'] as const))].map((name) => ({
      name,
      in: 'header' as const,
      required: false,
      schema: { type: 'string' },
      ...requestHeaders[name],
    })),
  ]
  const requestContent = requestBody && 'content' in requestBody ? requestBody.content['application/json'] : undefined
  const fullRequest = requestContent && buildExample(requestContent.schema as JsonSchema, named)
  if (requestContent) {
    requestContent.example = keepRequiredFields(fullRequest as object, requestContent.schema as JsonSchema, named)
  }
  const schema = selectJsonSchema(responseSchema)
  if (schema && completeness) {
    addCompletenessFields(schema, completeness, named)
  }
  const commonHeaders = [
    ...(completeness?.canExpire ? ['Ledger-Expired-Before'] : []),
    ...(completeness?.coveragePeriod
      ? ['Ledger-Coverage-Gaps', 'Ledger-Brief-Restarts', 'Ledger-Resolved-Gaps', 'Ledger-Coverage-Period', 'Ledger-Covered-Since']
      : []),
  ]
  const describeJson = (status: number, handlerSchema: JsonSchema) => {
    const body = status in schemaNames ? { $ref: `#/components/schemas/${schemaNames[status]}` } : handlerSchema
    const commandFields = getCommandExampleFields(kind, status, fullRequest)
    return { schema: body, example: { ...(buildExample(body, named, '', id) as object), ...commandFields } }
  }
  const buildContent = (status: number) => ({
    ...(schema && { [mediaType]: describeJson(status, schema) }),
    ...Object.fromEntries(Object.entries(textExamples).map(([type, example]) => [type, { schema: { type: 'string' }, example }])),
  })
  const success = responses ?? { [Object.keys(operation.responses).find((status) => status.startsWith('2'))!]: [] }
  const commonProblems: ProblemType[] = [
    ...(isPublic
      ? []
      : (['unauthorized', 'forbidden', 'too-many-requests', 'issuer-unavailable', 'store-unavailable', 'room-access-denied'] as const)),
    // The named consumer, webhook, or backend must exist, unless the operation creates it.
    ...(parameters.some((item) => 'in' in item && item.in === 'path' && item.name === 'name') && !responses?.[201]
      ? (['not-found'] as const)
      : []),
    ...(requestBody ? (['payload-too-large', 'unsupported-media-type'] as const) : []),
    // On EventStoreDB, every authenticated request waits until the read models have applied the latest erasure.
    ...(isPublic ? [] : (['not-caught-up'] as const)),
    'invalid-request',
    'not-ready',
    'overloaded',
  ]
  const byStatus = Map.groupBy(new Set([...problems, ...commonProblems]), (type) => problemTypes[type].status)
  operation.responses = Object.fromEntries([
    ...Object.entries(success).map(([status, names]) => [
      status,
      {
        description: descriptions[status] ?? 'Success',
        ...(names.length + commonHeaders.length > 0 && { headers: toReferences('headers', [...names, ...commonHeaders]) }),
        ...(Number(status) < 300 && (schema ?? textExamples !== none) && { content: buildContent(Number(status)) }),
      },
    ]),
    ...[...byStatus, ['default', genericProblems] as const].map(([status, types]) => [
      status,
      { $ref: `#/components/responses/${types.join('.')}` },
    ]),
  ])
  return [...byStatus.values(), genericProblems]
}

/**
 * Swagger UI sends a request's example as its body, so an optional field there would change something that the user did not enter.
 * @returns undefined if the required fields alone are not a valid body. Swagger UI then starts with the schema's `default`.
 */
const keepRequiredFields = (example: object, { $ref }: JsonSchema, named: Named): object | undefined => {
  const { required = [], minProperties = 0 } = named[String($ref).split('/').at(-1)!]!
  const fields = Object.entries(example).filter(([name]) => (required as string[]).includes(name))
  return fields.length < Number(minProperties) ? undefined : Object.fromEntries(fields)
}

/** The problem types that every endpoint can return. */
const genericProblems: readonly ProblemType[] = ['internal-error', 'method-not-allowed', 'request-timeout', 'headers-too-large']

const descriptions: Readonly<Record<string, string>> = {
  201: 'Created',
  202: 'Accepted, but not confirmed yet',
  204: 'Deleted',
  304: 'Not modified',
}

/** Selects the JSON part of a response. Text responses are listed separately, under their own media types. */
const selectJsonSchema = (schema: JsonSchema | undefined): JsonSchema | undefined =>
  [schema, ...((schema?.['anyOf'] as JsonSchema[] | undefined) ?? [])].find((item) => item && item['type'] !== 'string' && !item['anyOf'])

/** Returns the fields of an example operation that depend on the command and the status. */
const getCommandExampleFields = (kind: string | undefined, status: number, body: unknown): object => {
  if (kind === undefined) {
    return {}
  }
  const { roomId: _, reason: __, ...parameters } = (body ?? {}) as Readonly<Record<string, unknown>>
  return { kind, parameters, ...(status === 202 && { status: 'accepted', confirmation: null }) }
}

const toReferences = (kind: string, names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, { $ref: `#/components/${kind}/${name}` }]))

export const describeProblems = (types: readonly ProblemType[]) => {
  const { status } = problemTypes[types[0]!]
  return {
    description: types.map((type) => problemTypes[type].title).join('; '),
    ...(status === 401 && { headers: toReferences('headers', ['WWW-Authenticate']) }),
    ...((status === 429 || status === 503) && { headers: toReferences('headers', ['Retry-After']) }),
    content: {
      'application/problem+json': { schema: { $ref: '#/components/schemas/Problem' }, examples: toReferences('examples', types) },
    },
  }
}
