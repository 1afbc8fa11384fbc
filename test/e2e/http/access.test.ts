import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { allScopes, writeKeysFile } from '../../support/service/keys-file.js'
import { captureRoutes, type Route } from '../../support/service/routes.js'
import { createWorld, type World } from '../../support/service/world.js'

/** The public routes, each with its reason. All other routes need a credential. */
const publicRoutes: readonly RegExp[] = [
  /^\/health\/(live|ready|callbacks)$/, // used by process supervisors
  /^\/metrics$/, // unless METRICS_SCOPE is set
  /^\/docs(\/.*)?$/, // unless DOCS_SCOPE is set
  /^\/openapi\.(json|yaml)$/,
  /^\/asyncapi\.yaml$/,
  /^\/problems(\/:slug)?$/, // explains an error to the client that received it
  /^\/schemas(\/:type\/:version)?$/, // event schemas, which contain no room data
  /^\/verify\.(mjs|html)$/, // the export verifiers, which are also in the repository
  /^\/(assets\/\*)?$/, // the console's static files, which are needed to sign in
  /^\/(overview|rooms|broadcasts|operations|callbacks|webhooks|feed|audit|health|accounts|keys|events|coverage)(\/\*|\/production)?$/, // the console's pages
  /^\/session(\/oidc(\/callback)?)?$/, // where a browser signs in
]
/** The callback routes have their own authentication and accept no API key. */
const callbackRoutes = /^\/callbacks\/live(\/:pathSecret)?$/

/** The scope that each other route needs. Every new route must match a pattern here. `or` means that either scope is enough. */
const requiredScopes: readonly (readonly [scope: string, methods: RegExp, url: RegExp])[] = [
  [allScopes.join(' or '), /GET|HEAD/i, /^\/v1\/status\/summary$/],
  ['admin or audit:read', /GET|HEAD/i, /^\/v1\/erasures\b/],
  ['rooms:read or audit:read', /GET|HEAD/i, /^\/v1\/coverage$/],
  ['admin or audit:hold', /POST/i, /^\/v1\/legal-holds\b/],
  ['admin or audit:hold or audit:read', /./, /^\/v1\/legal-holds$/],
  [
    'admin',
    /./,
    /^\/v1\/(callbacks|coverage|drift|erasures|forwards|instances|keys|quarantine|projections|retention|status|vendor)\b|\/reconcile$/,
  ],
  ['rooms:command', /POST|PUT|PATCH|DELETE/, /^\/v1\/rooms\b/],
  ['admin', /POST/i, /^\/v1\/audit\/restores$/],
  ['audit:read', /./, /^\/v1\/audit\b/],
  ['events:read', /./, /^\/v1\/(events|consumers)\b/],
  ['events:read', /PUT/, /^\/v1\/webhooks\b/],
  ['events:read', /POST/, /^\/v1\/webhooks\/[^/]+\/(move|headers)$/],
  ['events:read or admin', /./, /^\/v1\/webhooks\b/],
  ['rooms:read', /GET|HEAD/, /^\/v1\/(rooms|broadcasts|operations|accounts|owner-changes|search)\b/],
]
const getRequiredScope = ({ method, url }: Route): string | undefined =>
  requiredScopes.find(([, methods, urls]) => methods.test(method) && urls.test(url))?.[0]

const isPublic = ({ url, method }: Route): boolean => method === 'OPTIONS' || publicRoutes.some((pattern) => pattern.test(url))
const buildExampleUrl = ({ url }: Route): string => url.replaceAll(/:\w+/g, 'some-thing').replaceAll('*', 'some-thing')
type Method = 'get' | 'post' | 'put' | 'patch' | 'delete' | 'head'

describe('the access policy', () => {
  let world: World
  let routes: readonly Route[]
  beforeAll(
    async () =>
      void ({ started: world, routes } = await captureRoutes(() => createWorld({ CORS_ORIGINS: 'https://dashboard.example.org' }))),
  )
  afterAll(() => world.close())
  const listProtectedRoutes = () => routes.filter((route) => !isPublic(route) && !callbackRoutes.test(route.url))
  const sendRequest = (route: Route, key?: string) => {
    const request = world.anonymous[route.method.toLowerCase() as Method](buildExampleUrl(route))
    return key === undefined ? request : request.set('Authorization', `Bearer ${key}`)
  }

  it('is tested against the routes that the service actually registers', () => {
    const registeredRoutes = routes.map(({ method, url }) => `${method} ${url}`)
    expect(registeredRoutes).toEqual(
      expect.arrayContaining(['POST /v1/rooms', 'DELETE /v1/rooms/:roomId', 'GET /v1/quarantine', 'GET /metrics']),
    )
    expect(routes.length).toBeGreaterThan(25)
  })

  it('returns 401 on every non-public route when credentials are missing', async () => {
    for (const route of listProtectedRoutes()) {
      const { status, headers } = await sendRequest(route)
      expect([route, status, headers['www-authenticate']]).toEqual([route, 401, 'Bearer'])
    }
  })

  it('responds with 403 to a key that has every scope except the required one', async () => {
    expect(listProtectedRoutes().filter((route) => getRequiredScope(route) === undefined)).toEqual([])
    const getKeyWithout = (requiredScope?: string) => `all-but-${requiredScope?.replaceAll(' or ', '-')}`
    const file = await writeKeysFile(
      world.directory,
      Object.fromEntries(
        requiredScopes.map(([requiredScope]) => [
          getKeyWithout(requiredScope),
          [...allScopes, 'metrics:read'].filter((scope) => !requiredScope.split(' or ').includes(scope)),
        ]),
      ),
    )
    await world.restart({ API_KEYS_FILE: file })
    for (const route of listProtectedRoutes()) {
      expect([route, (await sendRequest(route, getKeyWithout(getRequiredScope(route)))).status]).toEqual([route, 403])
    }
  })

  it('has no public write routes other than sign-in and sign-out', () => {
    expect(
      routes
        .filter((route) => isPublic(route) && route.url !== '/session')
        .filter(({ method }) => !['GET', 'HEAD', 'OPTIONS'].includes(method)),
    ).toEqual([])
  })
})
