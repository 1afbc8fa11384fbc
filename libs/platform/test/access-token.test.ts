import { describe, expect, it } from 'vitest'
import { readAccessToken } from '../src/auth/access-token.js'

const read = (claims: object, permissionsClaim?: string) => readAccessToken('JWT', { sub: 'f3a1', exp: 1, ...claims }, permissionsClaim)

describe('the claims of an access token', () => {
  const claims = {
    scope: 'admin',
    scp: ['audit:hold'],
    roles: ['rooms:read'],
    realm_access: { roles: ['audit:read'] },
    resource_access: { ledger: null, 'ledger.example.org': { roles: ['rooms:command'] } },
    'https://example.org/roles': 'events:read',
  }

  it.each([
    [undefined, ['rooms:read']],
    ['scope', ['admin']],
    ['scp', ['audit:hold']],
    ['roles', ['rooms:read']],
    ['realm_access.roles', ['audit:read']],
    ['resource_access.ledger.example.org.roles', ['rooms:command']],
    ['https://example.org/roles', ['events:read']],
    ['permissions', []],
    ['realm_access', []],
    ['scope.roles', []],
  ])('with the permissions claim %s, grant %j', (permissionsClaim, scopes) => {
    expect(read(claims, permissionsClaim)).toMatchObject({ scopes })
  })

  it.each([
    [{ email: 'ann@example.org', preferred_username: 'ann', name: 'Ann' }, 'ann@example.org'],
    [{ email: ' ', preferred_username: 'ann', name: 'Ann' }, 'ann'],
    [{ email: 7, preferred_username: 'a'.repeat(256), name: '安娜' }, '安娜'],
    [{ name: 'Ann\r\nLee\u202E' }, 'Ann Lee'],
    [{ name: 'Ann\uD800' }, 'Ann\uFFFD'],
    [{}, undefined],
  ])('%j give the name %s', (profile, name) => {
    expect((read(profile) as { name?: string }).name).toBe(name)
  })
})
