import { expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld } from '../../support/service/world.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

it('names consumers and webhooks only for a credential that may read them, and merges their series for anyone else', async () => {
  const receiver = await startReceiver()
  const world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
  onTestFinished(async () => {
    await world.close()
    await receiver.close()
  })
  for (const name of ['acme-early', 'acme-late']) {
    await world.api('put', `/v1/consumers/${name}`).send({ from: 'now' }).expect(201)
    await world.api('put', `/v1/webhooks/${name}`).send({ url: receiver.url, from: 'now' }).expect(201)
    await sendCallbacks(world, buildCreateCallback(name, 'anna', Date.now()))
  }
  const readPublicMetrics = async () => (await world.anonymous.get('/metrics').expect(200)).text

  await expect.poll(readPublicMetrics).toMatch(/^room_ledger_webhook_attempts_total\{result="taken"\} 3$/m)
  expect((await readPublicMetrics()).match(/^room_ledger_consumer_lag.*/gm)).toEqual(['room_ledger_consumer_lag 2'])
  for (const request of [
    () => world.anonymous.get('/metrics'),
    () => world.anonymous.get('/metrics').auth('placeholder', { type: 'bearer' }),
    () => world.reader('get', '/metrics'),
    () => world.anonymous.get('/health/ready'),
  ]) {
    expect((await request().expect(200)).text).not.toContain('acme')
  }
  expect((await world.api('get', '/metrics').expect(200)).text).toContain('room_ledger_consumer_lag{consumer="acme-late"} 1')
})
