import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { AuthenticatedRequest } from '#platform'
import { describeAccess } from '../../src/audit/access-log/describe-access.js'

const createRequest = (query: Readonly<Record<string, string>>, overrides: object = {}) =>
  ({
    method: 'GET',
    url: '/v1/rooms/a%2Fb/reconcile?x=1',
    routeOptions: { url: '/v1/rooms/:roomId/reconcile' },
    query,
    headers: { authorization: 'Bearer s3cr3t-of-the-key' },
    ...overrides,
  }) as unknown as AuthenticatedRequest

describe('describeAccess', () => {
  it('returns the method, route, path, and query parameters', () => {
    expect(describeAccess(createRequest({ x: '1' }))).toEqual({
      method: 'GET',
      route: '/v1/rooms/{roomId}/reconcile',
      path: '/v1/rooms/a%2Fb/reconcile',
      query: { x: '1' },
    })
  })

  it.each(['/v1/%61udit/access-log', '/%76%31/audit/access-log'])('keeps the path %s as the client sent it', (url) => {
    expect(describeAccess(createRequest({}, { url })).path).toBe(url)
  })

  it.each(['access_token', 'token', 'api_key', 'apiKey', 'Authorization', 'client_secret', 'password', 'Sign', 'UserSig'])(
    'redacts the parameter %s, which may contain a secret',
    (name) => {
      expect(describeAccess(createRequest({ [name]: 'hidden' })).query).toEqual({ [name]: '[redacted]' })
    },
  )

  it('redacts any parameter that contains the bearer token', () => {
    const { query } = describeAccess(createRequest({ roomId: 'my s3cr3t-of-the-key', eventId: 'e' }))
    expect(query).toEqual({ roomId: '[redacted]', eventId: 'e' })
  })

  it('does not truncate a value of 500 characters', () => {
    expect(describeAccess(createRequest({ cursor: 'c'.repeat(500) }))).not.toHaveProperty('cut')
  })

  it('truncates an oversized request, marks it as truncated, and returns a result that survives a JSON round trip', async () => {
    const strings = fc.string({ unit: 'binary', maxLength: 1500 })
    await fc.assert(
      fc.property(fc.dictionary(fc.string({ unit: 'binary', maxLength: 300 }), strings, { maxKeys: 80 }), strings, (query, path) => {
        const description = describeAccess(createRequest(query, { url: `/${path.replaceAll(/[?#]/g, '')}`, headers: {} }))
        expect(JSON.parse(JSON.stringify(description))).toEqual(description)
        expect(Object.keys(description.query).length).toBeLessThanOrEqual(30)
        for (const [name, value] of Object.entries(description.query)) {
          expect(name.length + value.length).toBeLessThanOrEqual(600)
        }
        expect(description.path.length).toBeLessThanOrEqual(1000)
        const isComplete = Object.entries(query).every(
          ([name, value]) => Object.hasOwn(description.query, name) && [value, '[redacted]'].includes(description.query[name]!),
        )
        expect(isComplete || 'cut' in description).toBe(true)
      }),
      { numRuns: 50 },
    )
  })
})
