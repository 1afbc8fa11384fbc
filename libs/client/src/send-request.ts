import type { Client } from 'openapi-fetch'
import { LedgerConnectionError, LedgerError } from './errors.js'
import type { paths } from './generated/schema.js'

export type HttpClient = Client<paths, 'application/json'>

export interface Route {
  readonly method: string
  readonly path: string
  /** Present if the operation has a request body. `except` lists the parameters that belong to the query instead. */
  readonly body?: { readonly except: readonly string[] }
  /** True if the response is returned as a stream, without being read. */
  readonly isStream?: boolean
}

export type Params = Readonly<Record<string, unknown>>

export interface SendOptions {
  readonly headers?: Readonly<Record<string, string | undefined>>
  readonly signal?: AbortSignal | undefined
}

/** The signature of `HttpClient.request` for a route that is known only at run time. */
type UntypedRequest = (method: string, path: string, init: object) => Promise<{ response: Response; error?: unknown }>

/**
 * Sends one request and returns the body of its response.
 * @throws LedgerError if the response has an error status
 * @throws LedgerConnectionError if no complete response arrives
 */
export const sendRequest = async (http: HttpClient, route: Route, params: Params = {}, options: SendOptions = {}): Promise<unknown> => {
  const { signal, headers = {} } = options
  const { path, query, body } = splitParams(route, params)
  // An invalid header throws here, so that it is not mistaken for a network failure below.
  const validHeaders = new Headers(Object.entries(headers).filter((header): header is [string, string] => header[1] !== undefined))
  const init = { params: { path, query }, body, headers: validHeaders, signal, parseAs: 'stream' }
  const throwConnectionError = (cause: unknown): never => {
    signal?.throwIfAborted()
    throw new LedgerConnectionError(cause)
  }

  const { response, error } = await (http.request as UntypedRequest)(route.method, route.path, init).catch(throwConnectionError)
  if (!response.ok) {
    throw new LedgerError(response, error)
  }
  if (response.status === 204) {
    return undefined
  }
  if (route.isStream) {
    return response.body
  }
  const isJson = /[/+]json\b/.test(response.headers.get('Content-Type') ?? '')
  return (isJson ? response.json() : response.text()).catch(throwConnectionError)
}

/** Assigns each parameter to the path, the query, or the body. An unknown parameter is sent too, so that the service reports it. */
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
      query[name] = value instanceof Date ? value.toISOString() : value
    }
  }
  return { path, query, body: route.body && body }
}

/** Rejects the values that would change the path and send the request to a different route. */
const toPathSegment = (name: string, value: unknown): string => {
  const segment = String(value ?? '')
  if (['', '.', '..'].includes(segment)) {
    throw new TypeError(`${name} is required, and cannot be "." or "..".`)
  }
  return segment
}
