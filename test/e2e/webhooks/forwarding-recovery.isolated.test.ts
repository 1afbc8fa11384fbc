import { expect, it, onTestFinished } from 'vitest'
import { startService } from '../../../apps/service/src/startup/start.js'
import { callProgram } from '../../support/programs/call-program.js'
import { startDocumentedReceiver } from '../../support/servers/documented-receiver.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { expectBlockedRooms, expectTransfers, readForward, reportTransfer, skipMinutes } from '../../support/steps/forwarding-steps.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'
import { buildTestSettings, token } from '../../support/service/test-settings.js'

const newToken = 'the-next-callback-token'

/** Nothing listens on the backend's port yet. */
const setUp = async (path = '/callbacks') => {
  const port = await findFreePort()
  const forwardTo = (to: string) => ({ LIVE_CALLBACK_FORWARD_URL: `http://127.0.0.1:${port}${to}` })
  return { port, forwardTo, ...(await startRestorableWorld(undefined, forwardTo(path))) }
}

it.each([
  ['the same settings', '/callbacks', token, token],
  ['a corrected URL', '/callback', token, token],
  ['a second token', '/callbacks', `${newToken},${token}`, token],
  ['a replaced token', '/callbacks', newToken, newToken],
])("catches the manual's receiver up after five minutes and a restart with %s", async (_, path, tokens, backendToken) => {
  const { world, port, forwardTo } = await setUp(path)
  await reportTransfer(world, 'hall', 'ann')
  await reportTransfer(world, 'stage', 'ben')
  await expectBlockedRooms(world, 2)
  skipMinutes(3)
  await reportTransfer(world, 'hall', 'cy')
  await world.restart({ ...forwardTo('/callbacks'), LIVE_CALLBACK_TOKEN: tokens })
  skipMinutes(2)

  const facts = await startDocumentedReceiver(port, backendToken)

  await expectTransfers(facts, { hall: ['ann', 'cy'], stage: ['ben'] })
})

it('renews signatures with --inbox-only, and does not repeat those callbacks to a replacement', async () => {
  const { world, port, forwardTo } = await setUp()
  let facts
  await world.restart(forwardTo('/callbacks?version=2'), async () => {
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...forwardTo('/callbacks') }
    await using cleanup = new AsyncDisposableStack()
    const standby = cleanup.adopt(await startService({ ...env, LOG_LEVEL: 'fatal' }, { inboxOnly: true }), (service) => service.stop())
    await reportTransfer(standby, 'hall', 'ann')
    skipMinutes(5)
    facts = await startDocumentedReceiver(port, token)
    await expectTransfers(facts, { hall: ['ann'] })
  })

  await reportTransfer(world, 'hall', 'ben')

  await expectTransfers(facts, { hall: ['ann', 'ben'] })
})

it('lists the backlogs that a start leaves behind, and fails doctor, until they are delivered or skipped', async () => {
  const { world, port } = await setUp('/callbacks')
  let forwarding = {}
  const restartWith = (...paths) =>
    world.restart((forwarding = { LIVE_CALLBACK_FORWARD_URL: paths.map((path) => `http://127.0.0.1:${port}${path}`).join() }))
  const listForwards = async () => (await world.api('get', '/v1/forwards').expect(200)).body.items
  const listRemoved = async () => (await listForwards()).filter(({ removed }) => removed).map(({ name }) => name)
  const runDoctor = async () => {
    const env = {
      ...buildTestSettings(world.directory, world.sandbox.url),
      ...world.store.env,
      ...forwarding,
      PORT: new URL(world.url).port,
    }
    const { stdout } = await callProgram(['doctor'], env, world.directory)
    return stdout.match(/(?<=^fix +forwarding +callbacks are still waiting for the backend )[^,]+/gim) ?? []
  }
  await restartWith('/callbacks', '/b')
  const [first, second] = (await listForwards()).map(({ name }) => name)
  await reportTransfer(world, 'hall', 'ann')
  await expectBlockedRooms(world, 1)

  await restartWith('/c', '/d')
  expect((await listRemoved()).toSorted()).toEqual([first, second].toSorted())
  await restartWith()
  expect((await runDoctor()).toSorted()).toEqual([first, second].toSorted())

  await world.api('post', `/v1/forwards/${second}/skip`).send({ callback: 'now' }).expect(200)
  expect(await listRemoved()).toEqual([first])
  await restartWith('/callbacks')
  await expectTransfers(await startDocumentedReceiver(port, token), { hall: ['ann'] })
  await restartWith()
  expect([await listRemoved(), await runDoctor()]).toEqual([[], []])
})

it("delivers a backlog after the steps that the start's warning advises", async () => {
  const { world, port } = await setUp('/a')
  const restartWith = (...paths) =>
    world.restart({ LIVE_CALLBACK_FORWARD_URL: paths.map((path) => `http://127.0.0.1:${port}${path}`).join() })
  await restartWith('/a', '/b')
  await reportTransfer(world, 'hall', 'ann')
  await reportTransfer(world, 'hall', 'ben')
  await expectBlockedRooms(world, 1)

  await restartWith('/callbacks', '/d')
  await restartWith('/a', '/d')
  await restartWith('/callbacks', '/d')

  await expectTransfers(await startDocumentedReceiver(port, token), { hall: ['ann', 'ben'] })
})

it.each([
  ['everything since its backlog, if it is unchanged', '', ['ann', 'ben', 'cy', 'dora']],
  ["only the current URL's backlog, if it has a new parameter as the manual advises", '?version=2', ['cy', 'dora']],
])('sends a former URL %s', async (_, query, owners) => {
  const { world, port } = await setUp()
  const formerUrl = `http://127.0.0.1:${port}/callbacks`
  const current = await startReceiver(({ body }) => (body.includes('"cy"') ? 503 : 204))
  onTestFinished(() => current.close())
  await world.restart({ LIVE_CALLBACK_FORWARD_URL: `${formerUrl},${current.url}` })
  await reportTransfer(world, 'hall', 'ann')
  await expectBlockedRooms(world, 1)
  await world.restart({ LIVE_CALLBACK_FORWARD_URL: current.url })
  await reportTransfer(world, 'hall', 'ben')
  await reportTransfer(world, 'hall', 'cy')
  await expectBlockedRooms(world, 1)
  const facts = await startDocumentedReceiver(port, token)

  await world.restart({ LIVE_CALLBACK_FORWARD_URL: formerUrl + query })
  await reportTransfer(world, 'hall', 'dora')

  await expectTransfers(facts, { hall: owners })
})

it('erases a room ID from a backlog that was handed over, and delivers the rest', async () => {
  const { world, port, forwardTo, erase } = await setUp('/callback')
  await reportTransfer(world, 'live_annabelle', 'annabelle')
  await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'live_annabelle', EventTime: Date.now() }).expect(200)
  await reportTransfer(world, 'hall', 'ben')
  await expectBlockedRooms(world, 2)
  await world.restart(forwardTo('/callbacks'))

  await erase('annabelle')

  await expectTransfers(await startDocumentedReceiver(port, token), { hall: ['ben'], live_annabelle: [] })
  await world.restart({}, () => expect(findFilesContaining(world.directory, 'annabelle')).toEqual([]))
})

it('never signs an unverified or rejected callback, and sends a before-hook once', async () => {
  const backend = await startReceiver(() => {
    skipMinutes(2)
    return 401
  })
  onTestFinished(backend.close)
  const settings = { LIVE_CALLBACK_FORWARD_URL: backend.url, LIVE_CALLBACK_KEEP: 'Live.CallbackBeforeSendGift' }
  const { world } = await startRestorableWorld(undefined, settings)
  const forgery = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'rejected' }
  await world.callback(forgery, { query: { Sign: 'forged' } }).expect(401)
  const { url } = world.callback({ CallbackCommand: 'Live.CallbackBeforeSendGift' })
  expect((await fetch(url, { method: 'POST', body: '{"RoomId":"gift"}' })).status).toBe(401)
  await world.restart({ LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_UNSIGNED: 'allow' })
  await reportTransfer(world, 'unverified', 'ann')

  await world.restart()

  const { length } = backend.deliveries
  await expect.poll(() => backend.deliveries.length).toBeGreaterThan(length + 1)
  const [hook, first, ...retries] = backend.deliveries.map((delivery) => `${JSON.parse(delivery.body).RoomId} ${delivery.url}`)
  expect([hook, first]).toEqual([expect.stringMatching(/^gift /), expect.stringMatching(/^unverified /)])
  expect(new Set(retries)).toEqual(new Set([first]))
})

it('makes doctor name a delayed backend until it has caught up, and stays ready', async () => {
  const { world, port, run } = await setUp('/callbacks?key=hidden')
  await reportTransfer(world, 'hall', 'ann')
  await expectBlockedRooms(world, 1)
  skipMinutes(5)

  const { stdout } = await run(['doctor'])

  expect(stdout).toMatch(new RegExp(`^fix +forwarding .* ${(await readForward(world)).name} .*ECONNREFUSED`, 'm'))
  expect(stdout).not.toContain('hidden')
  await world.anonymous.get('/health/ready').expect(200)
  await startDocumentedReceiver(port, token)
  await expectBlockedRooms(world, 0)
  expect((await run(['doctor'])).stdout).not.toMatch(/^\w+ +forwarding/m)
})

it('lists an attempt once after a skip, for a webhook and for a backend', async () => {
  const target = await startReceiver(() => ({ status: 503, headers: { 'Retry-After': '3600' }, body: '' }))
  onTestFinished(target.close)
  const { world, get } = await startRestorableWorld(undefined, { LIVE_CALLBACK_FORWARD_URL: target.url })
  const listAttempts = async () => (await get('/v1/webhooks/hook/attempts')).items
  await world.api('put', '/v1/webhooks/hook').send({ url: target.url, from: 'now' }).expect(201)
  await reportTransfer(world, 'hall', 'ann')
  await expectBlockedRooms(world, 1)
  await expect.poll(listAttempts).toHaveLength(1)
  const { cursor } = await get('/v1/events')
  const { name } = await readForward(world)

  await world.api('post', '/v1/webhooks/hook/skip').send({ cursor }).expect(200)
  await world.api('post', `/v1/forwards/${name}/skip`).send({ callback: 'now' }).expect(200)

  expect(await listAttempts()).toHaveLength(1)
  expect((await readForward(world)).lastAnswers).toMatchObject([{ answer: '503' }])
})
