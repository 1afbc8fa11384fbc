import { brotliCompressSync, gzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../../../test/support/receiver.js'
import { createCallbackSender } from '../../src/deliveries/callback-sender.js'
import { createDeliveryClient } from '../../src/deliveries/delivery-client.js'

const failure = '{ "ActionStatus": "FAIL" }'

const send = async (firstResponse) => {
  const target = await startReceiver((_, count) => (count === 1 ? firstResponse : { status: 202, body: failure }))
  const client = createDeliveryClient(undefined)
  onTestFinished(() => client.closeAfter(target.close()))
  const result = await createCallbackSender(client, `${target.url}?own`, () => 'renewed')({ query: 'original', headers: {}, body: 'body' })
  return { result, requests: target.deliveries.map(({ url, body }) => `${url} ${body}`) }
}

it.each([
  ...[400, 401, 403, 404, 500].map((status) => [status, status]),
  ['FAIL', { status: 200, body: failure }],
  ['FAIL with a byte order mark', { status: 200, body: `\uFEFF${failure}` }],
  ['FAIL in gzip', { status: 200, headers: { 'Content-Encoding': 'gzip' }, body: gzipSync(failure) }],
  ['FAIL in Brotli', { status: 200, headers: { 'Content-Encoding': 'br' }, body: brotliCompressSync(failure) }],
])('sends a new signature once after %s, and returns the second status', async (_, response) => {
  expect(await send(response)).toMatchObject({
    result: { status: 202 },
    requests: ['/events?own&original body', '/events?own&renewed body'],
  })
})

it.each([
  ...[204, 429, 502, 503, 504, 'reset'].map((response) => [response, response]),
  ['OK', { status: 200, body: '{"ActionStatus":"OK","ErrorInfo":"FAIL"}' }],
  ['null', { status: 200, body: 'null' }],
  ['a long body', { status: 200, body: 'x'.repeat(1_000_000) }],
  ['corrupt gzip', { status: 200, headers: { 'Content-Encoding': 'gzip' }, body: 'x' }],
  ['FAIL with Retry-After', { status: 429, headers: { 'Retry-After': '5' }, body: failure }],
])('sends only the original after %s', async (_, response) => {
  const { result, requests } = await send(response)

  expect(requests).toEqual(['/events?own&original body'])
  expect(result.status ?? 'reset').toBe(response.status ?? response)
})
