import { describe, expect, it } from 'vitest'
import { flawsOf } from './as-described.js'

const json = { 'content-type': 'application/json; charset=utf-8' }
const page = { items: [], nextCursor: null }

describe('the check of answers against the description', () => {
  it('given an answer as described, then it finds nothing', () => {
    expect(flawsOf('get', '/v1/rooms', { status: 200, headers: json, body: page })).toBeUndefined()
    expect(flawsOf('get', '/elsewhere', { status: 200, headers: json, body: {} })).toBeUndefined()
  })

  it.each([
    ['a status', { status: 201, headers: json, body: page }],
    ['a type', { status: 200, headers: { 'content-type': 'text/html' }, body: {} }],
    ['a header', { status: 200, headers: { ...json, 'ledger-position': '1' }, body: page }],
    ['a field too many', { status: 200, headers: json, body: { ...page, more: 1 } }],
    ['a field too few', { status: 200, headers: json, body: { items: [] } }],
    ['a problem', { status: 404, headers: { 'content-type': 'application/problem+json' }, body: { type: '/problems/not-found' } }],
  ])('given %s that is not described, then it says so', (_, answer) => {
    expect(flawsOf('get', '/v1/rooms', answer)).toBeTruthy()
  })
})
