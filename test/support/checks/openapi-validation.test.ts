import { describe, expect, it } from 'vitest'
import { findOpenApiViolations } from './openapi-validation.js'

const json = { 'content-type': 'application/json; charset=utf-8' }
const page = { items: [], nextCursor: null }

describe('the OpenAPI response validator', () => {
  it('accepts a documented response and ignores undocumented paths', () => {
    expect(findOpenApiViolations('get', '/v1/rooms', { status: 200, headers: json, body: page })).toBeUndefined()
    expect(findOpenApiViolations('get', '/elsewhere', { status: 200, headers: json, body: {} })).toBeUndefined()
  })

  it.each([
    ['an undocumented status', { status: 201, headers: json, body: page }],
    ['an undocumented content type', { status: 200, headers: { 'content-type': 'text/html' }, body: {} }],
    ['an undocumented header', { status: 200, headers: { ...json, 'ledger-position': '1' }, body: page }],
    ['an undocumented field', { status: 200, headers: json, body: { ...page, more: 1 } }],
    ['a missing field', { status: 200, headers: json, body: { items: [] } }],
    [
      'an undocumented problem type',
      { status: 404, headers: { 'content-type': 'application/problem+json' }, body: { type: '/problems/not-found' } },
    ],
  ])('reports %s', (_, response) => {
    expect(findOpenApiViolations('get', '/v1/rooms', response)).toBeTruthy()
  })
})
