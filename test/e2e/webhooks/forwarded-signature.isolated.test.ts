import { expect, it, onTestFinished } from 'vitest'
import { signCallback } from '#live-engine'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, token } from '../../support/service/world.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'

it("forwards a valid Sign, but keeps it out of the store and an auditor's export", async () => {
  const backend = await startReceiver()
  const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: backend.url })
  onTestFinished(async () => {
    await world.close()
    await backend.close()
  })
  const RequestTime = String(Math.floor(Date.now() / 1000))
  const Sign = signCallback(token, RequestTime)
  const send = (body: object) => world.callback(body, { query: { Sign, RequestTime } }).set('X-Original-URL', `/?Sign=${Sign}`).expect(200)

  await send(buildCreateCallback('signed', 'anna', Date.now()))
  await send({ CallbackCommand: 'Live.CallbackAfterSomethingNew' })

  await expect.poll(() => backend.deliveries).toHaveLength(2)
  for (const { url, headers } of backend.deliveries) {
    const query = new URL(url, backend.url).searchParams
    expect(query.get('Sign')).toBe(signCallback(token, query.get('RequestTime')!))
    expect(headers['x-original-url']).toBe(`/?Sign=${Sign}`)
  }
  const { text } = await world.api('get', '/v1/audit/export').buffer().expect(200)
  const stored = [
    ...(await world.store.events('room-signed')),
    ...(await world.store.events('callbackQuarantine-Live.CallbackAfterSomethingNew')),
  ]
  expect(stored).toHaveLength(2)
  expect(JSON.stringify(stored.map(({ metadata }) => metadata)) + text).not.toContain(Sign)
})
