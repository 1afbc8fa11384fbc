import { expect, it } from 'vitest'
import { getHeadersFor, toCustomHeaders } from '../../../src/deliveries/webhooks/custom-headers.js'

// A release without headers could move a webhook, and leave its stored headers behind.
it.each([
  ['https://first.example/other-path', [{ name: 'authorization', value: 'token' }]],
  ['https://second.example/hook', []],
  ['https://first.example:8443/hook', []],
  ['http://first.example/hook', []],
])('sends stored headers only to the origin that they were given for: %s', (url, expected) => {
  const headers = toCustomHeaders({ Authorization: 'token' }, 'https://first.example/hook')

  expect(getHeadersFor({ url, headers })).toEqual(expected)
})
