import { expect, it, onTestFinished } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld } from '../../support/service/world.js'

it("reports a consumer's lag in the metrics, and does not count its acknowledgment as a lag of the read models", async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const readMetrics = async () => (await world.api('get', '/metrics')).text
  await world.api('put', '/v1/consumers/measured').send({ from: 'now' }).expect(201)
  await sendCallbacks(world, buildCreateCallback('measured', 'anna', Date.now() - 1_000), buildDestroyCallback('measured', Date.now()))

  await expect.poll(readMetrics).toMatch(/^room_ledger_consumer_lag\{consumer="measured"\} 2$/m)
  expect(await readMetrics()).toMatch(/^room_ledger_feed_streams 0$/m)

  const { cursor } = (await world.api('get', '/v1/consumers/measured/events?wait=30')).body
  await world.api('post', '/v1/consumers/measured/ack').send({ cursor }).expect(200)

  const readLags = async () =>
    [...(await readMetrics()).matchAll(/^room_ledger_(?:directory|projection)_lag\b.* (\S+)$/gm)].map(([, lag]) => lag)
  await expect.poll(readLags).toEqual(['0', '0', '0'])
})
