import { expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../../../../test/support/servers/receiver.js'
import { createCallbackSender } from '../../../src/deliveries/forwarding/callback-sender.js'
import { createDeliveryClient } from '../../../src/deliveries/engine/delivery-client.js'

it.each([
  ['renewed', 200],
  ['renewed', 401],
  ['renewed', 500],
  [undefined, 200],
  [undefined, 401],
])('sends one request if the new signature is %s, and reports only its status %i', async (renewedQuery, status) => {
  const target = await startReceiver(() => ({ status, body: '{"ActionStatus":"FAIL"}' }))
  const client = createDeliveryClient(undefined)
  onTestFinished(() => client.closeAfter(target.close()))
  const send = createCallbackSender(client, `${target.url}?own`, ({ query, headers }) => ({ query: renewedQuery ?? query, headers }))

  expect(await send({ query: 'original', headers: {}, body: 'body' })).toEqual({ status })

  expect(target.deliveries).toMatchObject([{ url: `/events?own&${renewedQuery ?? 'original'}`, body: 'body' }])
})
