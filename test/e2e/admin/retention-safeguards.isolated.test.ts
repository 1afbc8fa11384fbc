import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { CallbackIntake } from '#ledger/inbox'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
const retention = { RETENTION_DAYS: '30' }
const readRealTime = Date.now

let world: World
let clockLeadMs: number
beforeEach(async () => {
  clockLeadMs = 0
  vi.spyOn(Date, 'now').mockImplementation(() => readRealTime() + clockLeadMs)
  world = await createWorld({}, { now: readRealTime })
})
afterEach(async () => {
  await world.close()
  vi.restoreAllMocks()
})

const get = async (path: string) => (await world.api('get', path).expect(200)).body
const expectRetention = async (expected: object): Promise<void> => {
  await expect.poll(async () => (await get('/v1/status')).retention, { interval: 200 }).toMatchObject(expected)
}
const broadcast = (roomId: string, owner: string, ageMs = 40 * dayMs) =>
  sendCallbacks(world, buildCreateCallback(roomId, owner, Date.now() - ageMs - hourMs), buildDestroyCallback(roomId, Date.now() - ageMs))
const erase = () => world.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Request 17' }).expect(202)

/** Starts a vendor that sends no `Date`, so that days can pass. */
const startVendorWithoutClock = async (): Promise<string> => {
  const server = createServer((_, response) => Object.assign(response, { sendDate: false }).end()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

it('keeps a recent erasure notice and a recent request of an expired room, until they expire too', async () => {
  await broadcast('hall', 'annabelle')
  await erase()
  await world.api('delete', '/v1/rooms/hall')
  const [operation] = (await get('/v1/operations')).items
  await world.restart(retention)
  await expectRetention({ rooms: 1 })

  await world.api('get', '/v1/rooms/hall').expect(404)
  for (const path of ['/v1/rooms', '/v1/broadcasts', '/v1/owner-changes']) {
    expect((await get(path)).items).toEqual([])
  }
  expect((await get('/v1/events?after=start&types=SubjectErased,RoomCreated,RoomDestroyed')).events).toMatchObject([
    { type: expect.stringContaining('SubjectErased') },
  ])
  expect(await get(`/v1/operations/${operation.operationId}`)).toMatchObject({ status: operation.status })
  expect(await downloadAndVerifyExport(world, '?roomId=hall')).toMatchObject({ ok: true, findings: [] })

  await world.restart({ ...retention, LIVE_BASE_URL: await startVendorWithoutClock() }, () => (clockLeadMs = 31 * dayMs))
  await eventually(async () => (await get('/v1/events?after=start')).events.length === 0)
  expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
})

it('leaves the name of an expired room in no file, and reminds an erasure of the copies that subscribers have', async () => {
  await broadcast('live_annabelle', 'annabelle')
  await world.restart(retention)
  await expectRetention({ rooms: 1 })
  const { body, headers } = await erase()
  await eventually(async () => (await get(headers['location']!)).status === 'done')
  await world.restart({}, () => expect(findFilesContaining(world.directory, 'annabelle')).toEqual([]))
  expect(body.remaining).toContainEqual(expect.stringMatching(/subscribers.*expired/))
})

it('waits for the inbox, in which a held account uses an old room again', async () => {
  await broadcast('hall', 'annabelle')
  await broadcast('free', 'annabelle')
  await world.api('post', '/v1/legal-holds').send({ account: 'ben', reason: 'Case 7' }).expect(201)
  // Until the intake starts, callbacks stay in the inbox.
  const { start } = CallbackIntake.prototype
  const { mock } = vi.spyOn(CallbackIntake.prototype, 'start').mockReturnValue()
  await world.restart()
  await sendCallbacks(world, buildCreateCallback('hall', 'ben', Date.now()))
  await world.restart(retention)
  await expectRetention({ rooms: 0, pauseCause: 'inbox-backlog' })

  start.apply(mock.contexts.at(-1), mock.lastCall!)
  await expectRetention({ rooms: 1 })
  expect((await get('/v1/rooms/hall/owners')).items).toMatchObject([{ to: 'annabelle' }, { to: 'ben' }])
})

it.each([8 * hourMs, 730 * dayMs])('waits while the clock is %i ms ahead, and uses the right time once it is corrected', async (leadMs) => {
  await broadcast('old', 'ben')
  await broadcast('recent', 'ben', hourMs)
  await world.restart(retention, () => (clockLeadMs = leadMs))
  await expectRetention({ rooms: 0, pauseCause: 'clock-ahead', paused: expect.stringContaining('clock') })
  expect((await world.api('get', '/metrics')).text).toMatch(/^room_ledger_retention_paused\S* 1$/m)

  clockLeadMs = 0
  await expectRetention({ rooms: 1 })
  expect((await get('/v1/status')).retention).not.toHaveProperty('paused')
  await get('/v1/rooms/recent')
  let attempt = 0
  await eventually(async () => {
    attempt += 1
    await broadcast(`next-${attempt}`, 'ben', 0)
    return Date.parse((await get(`/v1/rooms/next-${attempt}/history`)).items[0].recordedAt) <= Date.now()
  })
})
