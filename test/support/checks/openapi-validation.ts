import { readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import formats from 'ajv-formats'
import request, { type Response, type Test } from 'supertest'

type Json = { readonly [name: string]: Json }

/**
 * Parses the OpenAPI description so that undocumented fields fail validation. The published description allows them, because
 * clients must expect new fields.
 */
const parseWithClosedSchemas = (text: string): Json =>
  JSON.parse(text, (_, value) =>
    value?.type && value.properties && value.additionalProperties === undefined ? { ...value, additionalProperties: false } : value,
  )
const api = parseWithClosedSchemas(readFileSync('docs/openapi.json', 'utf8'))
const ajv = new Ajv2020({ strict: false, allErrors: true })
formats.default(ajv)
ajv.addSchema(api, 'api')

const paths = Object.entries(api['paths']!)
  .map(([path, methods]) => ({ path, methods, pattern: new RegExp(`^${path.replaceAll('.', '\\.').replaceAll(/\{\w+\}/g, '[^/]+')}$`) }))
  // Match literal paths such as `/v1/audit/checkpoints/latest` before paths that have a parameter in the same place.
  .toSorted((a, b) => a.path.split('{').length - b.path.split('{').length)

const resolveRef = (node: Json | undefined): Json | undefined =>
  node?.['$ref']
    ? String(node['$ref'])
        .split('/')
        .slice(1)
        .reduce((parent, name) => parent[name]!, api)
    : node
const getValidator = (...path: readonly string[]) =>
  ajv.getSchema(`api#/${path.map((name) => encodeURIComponent(name.replaceAll('~', '~0').replaceAll('/', '~1'))).join('/')}`)!

const headerNames = Object.keys(api['components']!['headers']!)
const problemJson = 'application/problem+json'

/** Describes how a response differs from docs/openapi.json. Returns undefined if it conforms or if the route is undocumented. */
export const findOpenApiViolations = (
  method: string,
  path: string,
  { status, headers, body }: Pick<Response, 'status' | 'headers' | 'body'>,
): unknown => {
  const route = paths.find(({ pattern, methods }) => pattern.test(path) && methods[method])
  const responses = route?.methods[method]!['responses']
  if (!route || !responses) {
    return undefined
  }
  const type = String(headers['content-type'] ?? '').split(';')[0]!
  const response = resolveRef(responses[status] ?? (type === problemJson ? responses['default'] : undefined))
  if (!response) {
    return 'The status is not documented.'
  }
  const documentedHeaders = response['headers'] ?? {}
  const mismatchedHeaders = headerNames.filter((name) =>
    headers[name.toLowerCase()] === undefined
      ? resolveRef(documentedHeaders[name])?.['required']
      : !documentedHeaders[name] && type !== problemJson,
  )
  if (mismatchedHeaders.length > 0) {
    return `Missing or undocumented headers: ${mismatchedHeaders.join(', ')}`
  }
  if (type === '') {
    return undefined
  }
  const content = response['content']?.[type]
  if (!content) {
    return `The content type ${type} is not documented.`
  }
  const isProblem = type === problemJson
  if (isProblem && !content['examples']![body.type.replace('/problems/', '')]) {
    return `The problem type ${body.type} is not documented.`
  }
  if (!/[/+]json$/.test(type)) {
    return undefined
  }
  const validate = isProblem
    ? getValidator('components', 'schemas', 'Problem')
    : getValidator('paths', route.path, method, 'responses', String(status), 'content', type, 'schema')
  return validate(body) ? undefined : validate.errors
}

const addResponseValidation = (test: Test): Test =>
  test.expect((response: Response) => {
    // Extract the path exactly as it was sent. `URL` would normalize `/./live` to `/live`.
    const path = /^\w+:\/\/[^/]+([^?#]*)/.exec(test.url)![1]!
    const violations = findOpenApiViolations(test.method.toLowerCase(), path, response)
    if (violations) {
      throw new Error(
        `${test.method} ${path}: The ${response.status} response does not match docs/openapi.json: ${JSON.stringify(violations)}`,
      )
    }
  })

/** Creates a supertest client that fails any request whose response does not match docs/openapi.json. */
export const createValidatingClient = (url: string): ReturnType<typeof request> =>
  new Proxy(request(url), {
    get: (client, method: 'get') => (path: string) => addResponseValidation(client[method](path)),
  })
