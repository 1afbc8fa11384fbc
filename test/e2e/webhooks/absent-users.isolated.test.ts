import { expect, it, onTestFinished, vi } from 'vitest'
import { startIssuer } from '../../../libs/platform/test/support/issuer.js'
import { callProgram } from '../../support/programs/call-program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld } from '../../support/service/world.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

const dayMs = 86_400_000

it('warns of and pauses the webhook of an OIDC user who has not authenticated with its scope for 90 days', async () => {
  const [issuer, receiver] = await Promise.all([startIssuer(), startReceiver()])
  onTestFinished(() => Promise.all([issuer.close(), receiver.close()]))
  const world = await createWorld({ OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', DELIVERY_ALLOW: '127.0.0.1' })
  onTestFinished(() => world.close())
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  const passDays = (days: number) => vi.setSystemTime(Date.now() + days * dayMs)
  const requestAs = async (sub: string, permissions: string, method, path: string, body?: object) => {
    const token = await issuer.token({ sub, permissions, exp: Date.now() / 1000 + 3_600 })
    return world.anonymous[method](path).auth(token, { type: 'bearer' }).send(body)
  }
  const getWebhook = async (name: string) => (await world.api('get', `/v1/webhooks/${name}`).expect(200)).body
  const listExpiring = async () =>
    (await world.api('get', '/metrics')).text.match(/(?<=^room_ledger_webhook_expiring\{webhook=")\w+(?="\} 1$)/gm)
  const listReceivers = () => receiver.deliveries.map(({ url }) => url.split('/').at(-1)).toSorted()
  const users = ['demoted', 'leaver', 'regular']
  for (const user of users) {
    const { status } = await requestAs(user, 'events:read', 'put', `/v1/webhooks/${user}`, { url: `${receiver.url}/${user}`, from: 'now' })
    expect(status).toBe(201)
  }

  passDays(75)
  expect(await getWebhook('leaver')).toMatchObject({ state: 'active', absentUsers: [] })
  passDays(2)
  expect(await getWebhook('leaver')).toMatchObject({ state: 'active', absentUsers: [{ id: 'leaver' }] })
  expect((await requestAs('demoted', 'rooms:read admin', 'get', '/v1/rooms')).status).toBe(200)
  expect((await requestAs('regular', 'rooms:read events:read', 'get', '/v1/rooms')).status).toBe(200)
  await expect.poll(listExpiring).toEqual(['demoted', 'leaver'])
  const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, PORT: new URL(world.url).port }
  const { stdout } = await callProgram(['doctor'], env, world.directory)
  expect(stdout.match(/(?<=^note +webhooks +)\w+(?= depends on the OIDC user)/gm)).toEqual(['demoted', 'leaver'])

  await world.restart({}, async () => passDays(14))
  await sendCallbacks(world, buildCreateCallback('hall', 'anna', Date.now()))
  await expect.poll(listReceivers).toEqual(['regular'])
  for (const name of ['demoted', 'leaver']) {
    await expect.poll(() => getWebhook(name)).toMatchObject({ state: 'paused', why: expect.stringContaining(name), lag: 1 })
  }

  const resumed = await world.api('post', '/v1/webhooks/leaver/resume').expect(200)
  expect(resumed.body).toMatchObject({ state: 'active', absentUsers: [], authorizedBy: [{ kind: 'apiKey' }] })
  await expect.poll(listReceivers).toEqual(['leaver', 'regular'])
})
