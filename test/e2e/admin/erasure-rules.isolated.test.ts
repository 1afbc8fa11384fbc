import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../support/programs/call-program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { adminAccount, createWorld, eventually, type World } from '../../support/service/world.js'

const hookCommand = 'Live.CallbackBeforeSendGift'
let world: World
let backend: Awaited<ReturnType<typeof startReceiver>>
let hookResponse: Promise<number> = Promise.resolve(200)
let eventTime = Date.now() - 3_600_000

const sendCallback = (command: string, body: object) =>
  world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: (eventTime += 1_000), ...body }).expect(200)
const create = (RoomId: string, owner: string) => sendCallback('CreateRoom', { RoomInfo: { RoomId, Owner_Account: owner } })
const destroy = (RoomId: string) => sendCallback('DestroyRoom', { RoomId, EventType: 'DestroyBySystem' })
const erase = (account: string, options: object = {}, query = '') =>
  world.api('post', `/v1/erasures${query}`).send({ account, reason: 'Requested', ...options })
const preview = async (account: string, options?: object) => (await erase(account, options, '?dryRun=true').expect(200)).body
const get = async (path: string) => (await world.api('get', path).expect(200)).body

beforeAll(async () => {
  backend = await startReceiver(({ body }) => (body.includes(hookCommand) ? hookResponse : 200))
  world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: backend.url, LIVE_CALLBACK_KEEP: hookCommand, DELIVERY_ALLOW: '127.0.0.1' })
})
afterAll(async () => {
  await world.close()
  await backend.close()
})

it('the admin account cannot be erased, and a dry run reports why', async () => {
  expect((await erase(adminAccount).expect(409)).body.type).toBe('/problems/account-in-use')
  expect((await preview(adminAccount)).blockers).toEqual([{ cause: 'admin-account', roomId: null }])
})

it("another person's active room blocks an erasure only if the erasure would change that room's ID", async () => {
  await create('live_sri_2', 'sri_2')
  await create('stage', 'sri')
  expect((await preview('sri', { mentions: 'keep' })).blockers).toEqual([{ cause: 'owns-active-room', roomId: 'stage' }])
  await destroy('stage')
  expect((await preview('sri', { mentions: 'replace' })).blockers).toEqual([{ cause: 'renames-active-room', roomId: 'live_sri_2' }])
  await erase('sri', { mentions: 'replace' }).expect(409)

  const { body } = await erase('sri', { mentions: 'keep' }).expect(202)
  expect(body.mentions).toEqual({ total: 1, kept: 1 })
  expect(body.remaining.at(-1)).toMatch(/^1 mention .*"replace"/)
  expect(JSON.stringify(body)).not.toContain('sri')
  expect(await get(`/v1/erasures/${body.erasureId}`)).toMatchObject({ mentions: body.mentions, remaining: body.remaining })
  expect(await get('/v1/rooms/live_sri_2')).toMatchObject({ owner: 'sri_2', status: 'active' })
})

it("erasing text from a command preserves the operation's confirmed status and credential ID", async () => {
  const sendCommand = (method: 'post' | 'patch', path: string, body: object) => world.api(method, path).set('Prefer', 'wait=10').send(body)
  await sendCommand('post', '/v1/rooms', { roomId: 'managed', owner: 'ben', seatTemplate: 'VideoDynamicGrid9Seats' }).expect(200)
  // The test's API key has the ID `all`.
  const { body } = await sendCommand('patch', '/v1/rooms/managed', { roomName: 'New name' }).set('On-Behalf-Of', 'all').expect(200)
  await erase('all').expect(202)
  const operation = await get(`/v1/operations/${body.operationId}`)
  expect(operation).toMatchObject({ status: 'confirmed', parameters: { roomName: null } })
  expect(operation.requestedBy).toEqual({ kind: 'apiKey', id: 'all', onBehalfOf: expect.stringMatching(/^erased:\d+$/) })
  expect(await get('/v1/rooms/managed')).toMatchObject({ info: { roomName: 'New name' }, pendingOperations: [] })
})

it('an erasure removes the account name and old event IDs from the access log, and later requests do not add them back', async () => {
  await create('logged', 'quux')
  await destroy('logged')
  const [{ eventId }] = (await get('/v1/rooms/logged/owners')).items
  const paths = [`/v1/audit/events/${eventId}`, `/v1/audit/proofs/inclusion?eventId=${eventId}`, '/v1/audit/access-log?onBehalfOf=quux']
  await world.api('get', '/v1/audit/checkpoints').set('On-Behalf-Of', 'quux').expect(200)
  await world.api('get', '/v1/audit/checkpoints').set('On-Behalf-Of', 'mei').expect(200)
  await Promise.all(paths.map((path) => world.api('get', path)))
  expect(JSON.stringify(await get('/v1/audit/access-log'))).toContain(eventId)

  const { events } = await preview('quux')
  expect((await erase('quux').expect(202)).body.events).toBe(events)
  await Promise.all(
    [...paths, '/v1/audit/export?format=csv&subject=quux', '/v1/audit/access-log?onBehalfOf=mei'].map((path) => world.api('get', path)),
  )
  const stored = JSON.stringify(await get('/v1/audit/access-log?limit=200'))
  expect(stored).not.toMatch(new RegExp(`quux|${eventId}`))
  expect(stored).toContain('"filter":{"onBehalfOf":"mei"}')
  expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
})

it('a room stays accessible if an erasure makes its ID longer than the vendor allows', async () => {
  const suffix = 'x'.repeat(45)
  await create(`42_${suffix}`, '42')
  await destroy(`42_${suffix}`)
  await erase('42').expect(202)
  const { roomId } = (await get('/v1/rooms')).items.find((room: { roomId: string }) => room.roomId.endsWith(suffix))
  expect(await get(`/v1/rooms/${roomId}`)).toMatchObject({ roomId: expect.stringMatching(/^erased:\d+_x/) })
  expect((await get(`/v1/events?roomId=${roomId}`)).events).toHaveLength(3)
  expect(await downloadAndVerifyExport(world, `?roomId=${roomId}`)).toMatchObject({ ok: true })

  const setWebhook = (id: string) => world.api('put', '/v1/webhooks/long-id').send({ url: backend.url, from: 'now', roomId: id })
  expect((await setWebhook(roomId).expect(201)).body.roomId).toBe(roomId)
  await world.api('delete', '/v1/webhooks/long-id')
  for (const invalidId of ['', 'a\tb', 'x'.repeat(49), '张'.repeat(17)]) {
    expect((await setWebhook(invalidId).expect(400)).body.errors).toHaveProperty('roomId')
  }
})

it("the access log hides an erased account in a search filter, even if another person's room has the same ID", async () => {
  await create('10086', 'ben')
  await create('hosted', '10086')
  await destroy('hosted')
  await erase('10086', { mentions: 'keep' }).expect(202)
  await world.api('get', '/v1/audit/export?format=csv&account=10086&roomId=10086').expect(200)
  expect((await get('/v1/audit/access-log?limit=1')).items[0].filter).toEqual({ format: 'csv', account: '[unknown]', roomId: '10086' })
})

it('the access log still records the query options of a request after an erasure', async () => {
  await erase('nobody').expect(202)
  await get('/v1/audit/anomalies?routine=true')
  expect((await get('/v1/audit/access-log?limit=1')).items[0].filter).toEqual({ routine: 'true' })
})

it("the CLI exports a person's events, and does not import them again through the service after that person is erased", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-subject-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'secret'), world.secret)
  const run = (...args: string[]) => callProgram([...args, '--key-file', 'secret'], {}, directory)
  const account = '+8613800138000'
  const bodies = [
    { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId: `live_${account}`, Owner_Account: account } },
    { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: `live_${account}`, EventType: 'DestroyBySystem' },
    { CallbackCommand: hookCommand, RoomId: 'gifts', Operator_Account: account },
    { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId: 'gifts', Owner_Account: 'ben' } },
  ]
  const lines = bodies.map((body) => JSON.stringify({ body: { ...body, EventTime: (eventTime += 1_000) } }))
  writeFileSync(join(directory, 'past.ndjson'), lines.join('\n'))
  // Other tests have erased accounts in this ledger, none of which is in the file.
  writeFileSync(join(directory, 'erased.txt'), '')
  expect((await run('import', 'past.ndjson', '--erased', 'erased.txt', '--service', world.url)).stdout).toMatch(/^3 recorded, .* 1 stored/)

  const exported = await run('export', '--url', world.url, '--subject', account, '--out', 'subject.ndjson')
  expect(exported).toMatchObject({ code: 0, stdout: expect.stringContaining(': 3 events.') })

  await erase(account).expect(202)
  expect((await run('import', 'past.ndjson', '--service', world.url)).stdout).toMatch(/^0 recorded, 1 duplicate, .* 0 stored, .* 3 erased/)
  expect(await preview(account)).toMatchObject({ events: 0, mentions: { total: 0 } })
})

it('an erasure also covers a before-hook that was received but not yet stored', async () => {
  const backendResponse = Promise.withResolvers<number>()
  hookResponse = backendResponse.promise
  const { url } = world.callback('', { command: hookCommand })
  const hook = fetch(url, { method: 'POST', body: JSON.stringify({ CallbackCommand: hookCommand, Operator_Account: 'zork' }) })
  await eventually(() => backend.deliveries.some(({ body }) => body.includes('zork')))

  const erasure = erase('zork')
    .expect(202)
    .then(({ body }) => body)
  // The backend responds only after the erasure has been requested.
  setTimeout(() => backendResponse.resolve(200), 500)
  await hook
  expect(await erasure).toMatchObject({ events: 1 })
  expect(await preview('zork')).toMatchObject({ events: 0 })
})
