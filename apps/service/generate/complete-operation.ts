import type { OpenAPIObject } from '@nestjs/swagger'
import { problemTypes, type ProblemType } from '#platform'
import type { JsonSchema } from './response-schemas.js'
import { buildExample } from './examples.js'
import { operationDetails, requestHeaders } from './operations.js'

/** @schemaName Operation */
export type OpenApiOperation = NonNullable<OpenAPIObject['paths'][string]['get']>
type Named = Readonly<Record<string, JsonSchema>>
const none = {}

/** Adds what Nest does not know. @returns the problems that may come, by status: each a response that operations share */
export const completeOperation = (
  operation: OpenApiOperation,
  answer: JsonSchema | undefined,
  named: Named,
): (readonly ProblemType[])[] => {
  const id = operation.operationId!
  const { kind, answers, problems = [], mediaType = 'application/json', texts = none, takes = [] } = operationDetails[id] ?? {}
  const { parameters = [], requestBody } = operation
  const isOpen = operation.security === undefined
  const asksFor = new Set(parameters.map((parameter) => 'name' in parameter && parameter.name))
  operation.security ??= []
  operation.parameters = [
    ...parameters.filter(
      (one) => !('in' in one && one.in === 'header' && takes.some((name) => name.toLowerCase() === one.name.toLowerCase())),
    ),
    ...[...takes, ...(isOpen ? [] : (['On-Behalf-Of'] as const))].map((name) => ({
      name,
      in: 'header' as const,
      required: false,
      schema: { type: 'string' },
      ...requestHeaders[name],
    })),
  ]
  const asked = requestBody && 'content' in requestBody ? requestBody.content['application/json'] : undefined
  if (asked) {
    asked.example = buildExample(asked.schema as JsonSchema, named)
  }
  const schema = withoutText(answer)
  const contentOf = (status: number) => ({
    ...(schema && {
      [mediaType]: { schema, example: { ...(buildExample(schema, named, '', id) as object), ...ofCommand(kind, status, asked?.example) } },
    }),
    ...Object.fromEntries(Object.entries(texts).map(([type, example]) => [type, { schema: { type: 'string' }, example }])),
  })
  const success = answers ?? { [Object.keys(operation.responses).find((status) => status.startsWith('2'))!]: [] }
  const usual: ProblemType[] = [
    ...(isOpen ? [] : (['unauthorized', 'forbidden', 'too-many-requests', 'issuer-unavailable', 'store-unavailable'] as const)),
    // A consumer, webhook or backend of that name must be there, unless the call makes it.
    ...(parameters.some((one) => 'in' in one && one.in === 'path' && one.name === 'name') && !answers?.[201]
      ? (['not-found'] as const)
      : []),
    ...(requestBody ? (['payload-too-large', 'unsupported-media-type'] as const) : []),
    ...(asksFor.has('minPosition') ? (['not-caught-up'] as const) : []),
    'invalid-request',
    'not-ready',
    'overloaded',
  ]
  const byStatus = Map.groupBy(new Set([...problems, ...usual]), (type) => problemTypes[type].status)
  operation.responses = Object.fromEntries([
    ...Object.entries(success).map(([status, names]) => [
      status,
      {
        description: descriptions[status] ?? 'Done',
        ...(names.length > 0 && { headers: refer('headers', names) }),
        ...(Number(status) < 300 && (schema ?? texts !== none) && { content: contentOf(Number(status)) }),
      },
    ]),
    ...[...byStatus, ['default', rest] as const].map(([status, types]) => [status, { $ref: `#/components/responses/${types.join('.')}` }]),
  ])
  return [...byStatus.values(), rest]
}

/** What may come before it is known which operation is meant. */
const rest: readonly ProblemType[] = ['internal-error', 'method-not-allowed', 'request-timeout', 'headers-too-large']

const descriptions: Readonly<Record<string, string>> = {
  201: 'Made',
  202: 'Sent, and not confirmed yet',
  204: 'Removed',
  304: 'Not changed',
}

/** Of what is one of several, what is no text: that has a type of its own. */
const withoutText = (schema: JsonSchema | undefined): JsonSchema | undefined =>
  [schema, ...((schema?.['anyOf'] as JsonSchema[] | undefined) ?? [])].find((one) => one && one['type'] !== 'string' && !one['anyOf'])

/** What the example of an operation has of the command. */
const ofCommand = (kind: string | undefined, status: number, body: unknown): object => {
  if (kind === undefined) {
    return {}
  }
  const { roomId: _, reason: __, ...parameters } = (body ?? {}) as Readonly<Record<string, unknown>>
  return { kind, parameters, ...(status === 202 && { status: 'accepted', confirmation: null }) }
}

const refer = (kind: string, names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, { $ref: `#/components/${kind}/${name}` }]))

export const describeProblems = (types: readonly ProblemType[]) => {
  const { status } = problemTypes[types[0]!]
  return {
    description: types.map((type) => problemTypes[type].title).join('; '),
    ...(status === 401 && { headers: refer('headers', ['WWW-Authenticate']) }),
    ...((status === 429 || status === 503) && { headers: refer('headers', ['Retry-After']) }),
    content: { 'application/problem+json': { schema: { $ref: '#/components/schemas/Problem' }, examples: refer('examples', types) } },
  }
}
