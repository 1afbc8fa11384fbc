import { readFileSync } from 'node:fs'
import { Ajv2020 } from 'ajv/dist/2020.js'
import formats from 'ajv-formats'
import request, { type Response, type Test } from 'supertest'

type Json = { readonly [name: string]: Json }

/** Parses the description so that undocumented fields fail validation. The published one allows them, because clients must expect new fields. */
const closed = (text: string): Json =>
  JSON.parse(text, (_, value) =>
    value?.type && value.properties && value.additionalProperties === undefined ? { ...value, additionalProperties: false } : value,
  )
const api = closed(readFileSync('docs/openapi.json', 'utf8'))
const ajv = new Ajv2020({ strict: false, allErrors: true })
formats.default(ajv)
ajv.addSchema(api, 'api')

const paths = Object.entries(api['paths']!)
  .map(([path, methods]) => ({ path, methods, pattern: new RegExp(`^${path.replaceAll('.', '\\.').replaceAll(/\{\w+\}/g, '[^/]+')}$`) }))
  // Match literal paths such as `/v1/audit/checkpoints/latest` before paths that have a parameter in the same place.
  .toSorted((a, b) => a.path.split('{').length - b.path.split('{').length)

const resolve = (part: Json | undefined): Json | undefined =>
  part?.['$ref']
    ? String(part['$ref'])
        .split('/')
        .slice(1)
        .reduce((at, name) => at[name]!, api)
    : part
const schemaAt = (...path: readonly string[]) =>
  ajv.getSchema(`api#/${path.map((name) => encodeURIComponent(name.replaceAll('~', '~0').replaceAll('/', '~1'))).join('/')}`)!

const headerNames = Object.keys(api['components']!['headers']!)
const problemJson = 'application/problem+json'

/** Describes how a response differs from docs/openapi.json. Returns undefined if it conforms or if the route is undocumented. */
export const findOpenApiViolations = (
  method: string,
  path: string,
  { status, headers, body }: Pick<Response, 'status' | 'headers' | 'body'>,
): unknown => {
  const found = paths.find(({ pattern, methods }) => pattern.test(path) && methods[method])
  const responses = found?.methods[method]!['responses']
  if (!found || !responses) {
    return undefined
  }
  const type = String(headers['content-type'] ?? '').split(';')[0]!
  const response = resolve(responses[status] ?? (type === problemJson ? responses['default'] : undefined))
  if (!response) {
    return 'its status'
  }
  const said = response['headers'] ?? {}
  const odd = headerNames.filter((name) =>
    headers[name.toLowerCase()] === undefined ? resolve(said[name])?.['required'] : !said[name] && type !== problemJson,
  )
  if (odd.length > 0) {
    return `headers, missing or too many: ${odd.join(', ')}`
  }
  if (type === '') {
    return undefined
  }
  const content = response['content']?.[type]
  if (!content) {
    return `its type ${type}`
  }
  const isProblem = type === problemJson
  if (isProblem && !content['examples']![body.type.replace('/problems/', '')]) {
    return `a problem ${body.type}`
  }
  if (!type.endsWith('json')) {
    return undefined
  }
  const validate = isProblem
    ? schemaAt('components', 'schemas', 'Problem')
    : schemaAt('paths', found.path, method, 'responses', String(status), 'content', type, 'schema')
  return validate(body) ? undefined : validate.errors
}

const check = (test: Test): Test =>
  test.expect((response: Response) => {
    // Extract the path exactly as it was sent. `URL` would normalize `/./live` to `/live`.
    const path = /^\w+:\/\/[^/]+([^?#]*)/.exec(test.url)![1]!
    const flaws = findOpenApiViolations(test.method.toLowerCase(), path, response)
    if (flaws) {
      throw new Error(`${test.method} ${path}: ${response.status} is not as docs/openapi.json says: ${JSON.stringify(flaws)}`)
    }
  })

/** Creates a supertest client that fails any request whose response does not match docs/openapi.json. */
export const createValidatingClient = (url: string): ReturnType<typeof request> =>
  new Proxy(request(url), {
    get: (client, method: 'get') => (path: string) => check(client[method](path)),
  })
