import type { Client } from 'openapi-fetch'
import { isNetworkFailure, LedgerConnectionError, LedgerError } from './errors.js'
import { assertOwnJson } from './foreign-responses.js'
import type { paths } from './generated/schema.js'
import type { Route } from './route.js'
import { SilenceLimit } from './silence-limit.js'

export type HttpClient = Client<paths, 'application/json'>

export type Params = Readonly<Record<string, unknown>>

export interface SendOptions {
  readonly headers?: Readonly<Record<string, string | undefined>> | Headers
  readonly signal?: AbortSignal | undefined
}

/** The signature of `HttpClient.request` for a route that is known only at run time. */
type UntypedRequest = (method: string, path: string, init: object) => Promise<{ response: Response; error?: unknown }>

/**
 * Sends one request and returns the body of its response.
 * @throws LedgerError if the response has an error status, or is not the service's own
 * @throws LedgerConnectionError if no complete response arrives
 */
export const sendRequest = async (...args: Parameters<typeof exchange>): Promise<unknown> => (await exchange(...args)).body

/** Like `sendRequest`, but also returns the response's headers. */
export const exchange = async (
  http: HttpClient,
  route: Route,
  params: Params = {},
  options: SendOptions = {},
): Promise<{ readonly body: unknown; readonly headers: Headers }> => {
  const { signal, headers = {} } = options
  const { path, query, body } = splitParams(route, params)
  // Validate the headers before sending, so that an invalid header is not reported as a network failure.
  const init = { params: { path, query }, body, headers: toHeaders(headers), parseAs: 'stream' }
  const throwConnectionError = (cause: unknown): never => {
    signal?.throwIfAborted()
    throw new LedgerConnectionError(cause)
  }
  // A custom `fetch` can throw errors of its own. Next.js, for example, throws one to mark a page as dynamic.
  const throwFetchError = (cause: unknown): never => {
    signal?.throwIfAborted()
    throw isNetworkFailure(cause) ? new LedgerConnectionError(cause) : cause
  }

  const limit = new SilenceLimit(route, signal)
  try {
    const request = (http.request as UntypedRequest)(route.method, route.path, { ...init, signal: limit.signal })
    const { response, error } = await limit.wait(request).catch(throwFetchError)
    if (!response.ok) {
      throw new LedgerError(response, error)
    }
    return { body: await readBody(route, response, limit, throwConnectionError), headers: response.headers }
  } finally {
    limit.release()
  }
}

const readBody = async (
  route: Route,
  response: Response,
  limit: SilenceLimit,
  throwConnectionError: (cause: unknown) => never,
): Promise<unknown> => {
  if (response.status === 204) {
    return undefined
  }
  if (route.isStream) {
    return limit.watchBody(response.body)
  }
  const isJson = /[/+]json\b/.test(response.headers.get('Content-Type') ?? '')
  if (!isJson) {
    const content = response.body ? new Response(limit.watchBody(response.body)) : response
    // `response.text()` would drop the byte order mark that `bom: true` asks for.
    return new TextDecoder('utf-8', { ignoreBOM: true }).decode(await content.arrayBuffer().catch(throwConnectionError))
  }
  const result: unknown = await limit.wait(response.json()).catch(throwConnectionError)
  assertOwnJson(route, response, result)
  return result
}

/**
 * Splits the parameters among the path, the query string, and the body. Unknown parameters are sent too, so the service can reject them.
 */
const splitParams = (route: Route, params: Params): { path: Params; query: Params; body: Params | undefined } => {
  const path: Record<string, unknown> = {}
  const query: Record<string, unknown> = {}
  const body: Record<string, unknown> = {}
  for (const [, name] of route.path.matchAll(/\{(\w+)\}/g)) {
    path[name!] = toPathSegment(name!, params[name!])
  }
  for (const [name, value] of Object.entries(params)) {
    if (name in path) {
      continue
    }
    if (route.body && !route.body.except.includes(name)) {
      body[name] = value
    } else {
      query[name] = toQueryValue(name, value)
    }
  }
  return { path, query, body: route.body && body }
}

const toHeaders = (headers: NonNullable<SendOptions['headers']>): Headers => {
  if (headers instanceof Headers) {
    return headers
  }
  return new Headers(Object.entries(headers).filter((header): header is [string, string] => header[1] !== undefined))
}

/** These filters are repeated for each value, because an ID can contain a comma. */
const repeatedParams = ['roomId', 'owner']

/** Formats a `Date` as RFC 3339, and an array as a comma-separated list or a repeated parameter. */
const toQueryValue = (name: string, value: unknown): unknown => {
  if (value instanceof Date) {
    return value.toISOString()
  }
  if (!Array.isArray(value)) {
    return value
  }
  if (!repeatedParams.includes(name)) {
    return value.join(',')
  }
  if (value.join('').trim() === '') {
    throw new TypeError(`${name} needs at least one value. An empty list would remove the filter and return everything.`)
  }
  return value
}

/** Converts a path parameter to a string. Throws if it is empty, `.`, or `..`, because the request would then go to a different route. */
const toPathSegment = (name: string, value: unknown): string => {
  const segment = String(value ?? '')
  if (['', '.', '..'].includes(segment)) {
    throw new TypeError(`${name} is required, and cannot be "." or "..".`)
  }
  return segment
}
