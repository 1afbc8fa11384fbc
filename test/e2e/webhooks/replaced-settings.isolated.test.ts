import { expect, it, onTestFinished } from 'vitest'
import { openStore } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { createNonRoomEvent } from '#store'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld } from '../../support/service/world.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

it("removes a webhook's replaced settings from the store, and all settings of a deleted one", async () => {
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  const world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
  onTestFinished(() => world.close())
  const readStored = async () => JSON.stringify((await world.store.events('webhooks')).map(({ data }) => data))
  const create = async (name: string, settings: object) =>
    (
      await world
        .api('put', `/v1/webhooks/${name}`)
        .send({ from: 'now', ...settings })
        .expect(201)
    ).body
  const { secret } = await create('crm', {
    url: `${receiver.url}/annabelle`,
    roomId: 'her-room',
    headers: { Authorization: 'first-token' },
  })
  await create('other', { url: `${receiver.url}/former-path`, headers: { Authorization: 'kept-token' } })

  await world
    .api('post', '/v1/webhooks/crm/headers')
    .send({ headers: { Authorization: 'second-token' } })
    .expect(200)
  await world
    .api('post', '/v1/webhooks/other/move')
    .send({ url: `${receiver.url}/current-path` })
    .expect(200)
  await expect.poll(readStored).not.toMatch(/first-token|former-path/)
  expect(await readStored()).toContain('second-token')

  await world.api('delete', '/v1/webhooks/crm').expect(204)
  await expect.poll(readStored).not.toMatch(/second-token|annabelle|her-room/)
  expect(await readStored()).not.toContain(secret)

  // An earlier release, or a crash, leaves the settings in place.
  await create('old', { url: `${receiver.url}/left-behind` })
  await world.restart({}, async () => {
    const { store } = await openStore(
      loadSettings({ ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env }).eventStore,
    )
    await store.append('webhooks', [createNonRoomEvent('ConsumerRemoved', { name: 'old' }, new Date().toISOString())], 'any')
    await store.close()
  })
  expect(await readStored()).not.toContain('left-behind')
  await create('old', { url: `${receiver.url}/successor`, roomId: 'elsewhere' })
  await world.restart()

  await sendCallbacks(world, buildCreateCallback('hall', 'anna', Date.now()))
  await expect
    .poll(() => receiver.deliveries)
    .toMatchObject([{ url: expect.stringContaining('/current-path'), headers: { authorization: 'kept-token' } }])
  const { items } = (await world.api('get', '/v1/webhooks').expect(200)).body
  expect(items.map(({ url }) => url)).toEqual([`${receiver.url}/successor`, `${receiver.url}/current-path`])
})
