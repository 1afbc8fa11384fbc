// A gateway whose session has expired often responds with its sign-in page and status 200. That must never count as success.
import type { Middleware } from 'openapi-fetch'
import { LedgerError } from './errors.js'
import { routes } from './generated/routes.js'
import type { Route } from './route.js'

const routesByEndpoint = new Map(Object.values<Route>(routes).map((route) => [`${route.method.toUpperCase()} ${route.path}`, route]))

const createForeignResponseError = (response: Response, evidence: string): LedgerError =>
  new LedgerError(
    response,
    undefined,
    `The response did not come from Room Ledger: ${evidence}. Check the URL, and whether a gateway in front of the service requires a sign-in.`,
  )

/** Rejects a successful response whose URL or headers show that the service did not send it. */
export const rejectForeignResponses: Middleware = {
  onResponse: async ({ request, response, schemaPath, options }) => {
    const route = routesByEndpoint.get(`${request.method} ${schemaPath}`)
    const [path] = request.url.slice(options.baseUrl.length).split('?')
    const evidence = route && response.ok ? findForeignEvidence(route, path!, response) : undefined
    if (evidence !== undefined) {
      await response.body?.cancel()
      throw createForeignResponseError(response, evidence)
    }
  },
}

const findForeignEvidence = ({ mediaTypes = ['application/json'] }: Route, path: string, response: Response): string | undefined => {
  // A redirect to the same endpoint under another origin or prefix is legitimate. Report no query string, because it may hold a token.
  const target = response.redirected ? new URL(response.url) : undefined
  if (target && !target.pathname.endsWith(path)) {
    return `the request was redirected to ${target.origin}${target.pathname}`
  }
  if ((response.status === 204) !== (mediaTypes.length === 0)) {
    return `this operation never responds with status ${response.status}`
  }
  const mediaType = (response.headers.get('Content-Type') ?? '').split(';')[0]!.trim().toLowerCase()
  if (response.status !== 204 && !mediaTypes.includes(mediaType)) {
    return `its content type is ${mediaType || 'missing'}`
  }
  return mediaType === 'text/html' && !response.headers.has('X-Request-Id') ? 'the page has no X-Request-Id header' : undefined
}

/** Rejects JSON that is not the operation's result. A response without a URL was built by a custom `fetch`, as in a test, and is trusted. */
export const assertOwnJson = ({ field }: Route, response: Response, body: unknown): void => {
  if (field !== undefined && response.url && !(field in Object(body))) {
    throw createForeignResponseError(response, `its JSON lacks the field ${field}`)
  }
}
