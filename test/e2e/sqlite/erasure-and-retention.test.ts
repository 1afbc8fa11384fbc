import { rm } from 'node:fs/promises'
import { Socket } from 'node:net'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { fastifyOptions } from '#platform'
import { RewriteJob } from '../../../libs/ledger/src/rewrite/rewrite-job.js'
import { callProgram } from '../../support/programs/call-program.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildSeatsCallback,
  describePeriods,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const daysAgo = (days: number): number => Date.now() - days * 24 * 3_600_000
const start = daysAgo(31)

let world: World
beforeEach(async () => {
  world = await createWorld({ LIVE_RECORD_ON_AIR: 'true' })
  const seats = buildSeatsCallback('live_lina', { 0: 'live_obs_lina', 1: 'lina_fan', 2: 'melina' }, start + 60_000)
  await sendCallbacks(world, buildCreateCallback('live_lina', 'lina', start), seats, buildDestroyCallback('live_lina', start + 120_000))
})
afterEach(() => world.close())

const get = async (path: string) => (await world.api('get', path).expect(200)).body
const erase = (query = '') => world.api('post', `/v1/erasures${query}`).send({ account: 'lina', reason: 'Request 17' })
const placeHold = (subject: object) => world.api('post', '/v1/legal-holds').send({ ...subject, reason: 'Case 7' })

/** Stops the next job after it has rewritten its events. */
const pauseJob = () => {
  const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const spy = vi.spyOn(RewriteJob.prototype, 'updateReadModels').mockImplementation(async function (this: RewriteJob) {
    spy.mockRestore()
    reached.resolve()
    await resumed.promise
    return this.updateReadModels()
  })
  onTestFinished(() => spy.mockRestore())
  return { reached: reached.promise, resume: resumed.resolve }
}

it("erases the account's streaming bot, and only lists other accounts that contain it", async () => {
  const [seatEvent] = (await get('/v1/events?after=start&types=SeatsChanged')).events
  expect((await erase('?dryRun=true').expect(200)).body.similarAccounts).toEqual(['lina_fan'])
  await erase().expect(202)

  expect((await describePeriods(world, 'live_erased:1', start)).toSorted()).toEqual(
    ['lina_fan', 'live_obs_erased:1', 'melina'].map((account) => `${account} 1-2 room-ended`),
  )
  expect(JSON.stringify((await get('/v1/events?after=start&types=SubjectErased')).events)).toContain(seatEvent.cursor.slice(0, 24))
})

it('responds early on request, reports progress, and rejects a hold on what the erasure is changing', async () => {
  const pause = pauseJob()
  const { body, headers } = await erase().set('Prefer', 'respond-async').expect(202).expect('Preference-Applied', 'respond-async')
  expect(body).toMatchObject({ status: 'running', rooms: 1, events: 3 })
  await pause.reached
  const verification = downloadAndVerifyExport(world)

  expect((await get(headers['location']!)).progress).toEqual({ phase: 'indexing', done: 3, total: 3 })
  expect((await erase().set('Prefer', 'respond-async').expect(202)).body.erasureId).toBe(body.erasureId)
  for (const subject of [{ account: 'lina' }, { account: 'melina' }, { roomId: 'live_lina' }]) {
    expect((await placeHold(subject).expect(409)).body.type).toBe('/problems/erasure-running')
  }
  await placeHold({ roomId: 'unrelated' }).expect(201)

  pause.resume()
  expect(await verification).toMatchObject({ ok: true, findings: [] })
  await eventually(async () => (await get(headers['location']!)).status === 'done')
  expect((await get('/v1/erasures')).items).toEqual([{ ...body, status: 'done' }])
})

it("does not apply the connection's idle timeout to an erasure", async () => {
  const setTimeout = vi.spyOn(Socket.prototype, 'setTimeout')
  onTestFinished(() => setTimeout.mockRestore())
  const pause = pauseJob()
  const response = erase().then(({ status }) => status)
  await pause.reached
  const connection = setTimeout.mock.contexts[setTimeout.mock.calls.findLastIndex(([ms]) => ms === fastifyOptions.connectionTimeout)]
  const { timeout } = connection as Socket
  pause.resume()
  expect([timeout, await response]).toEqual([0, 202])
})

it('keeps a seat callback that arrives before the create of an expired room ID, and remembers the cutoff', async () => {
  const today = daysAgo(0.1)
  await sendCallbacks(world, buildSeatsCallback('live_lina', { 0: 'lina' }, today + 120_000))
  await world.restart({ RETENTION_DAYS: '30' })
  await eventually(async () => (await get('/v1/status')).retention.rooms === 1)
  await world.api('get', '/v1/rooms/live_lina').expect(404)
  const { expiredBefore } = await get('/v1/broadcasts')

  await world.restart()
  await sendCallbacks(world, buildCreateCallback('live_lina', 'lina', today), buildDestroyCallback('live_lina', today + 600_000))
  expect(Date.parse(expiredBefore)).toBeGreaterThan(start)
  expect(await get('/v1/broadcasts')).toMatchObject({ items: [{ onAirSeconds: 480 }], expiredBefore })
  expect((await world.store.events('onAir-')).map(({ type }) => type)).toEqual(['Emptied', 'SeatsChanged'])
  expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
})

it('lists and carries over the holds and releases that a restored backup lacks', async () => {
  const outside = `${world.directory}-backups`
  onTestFinished(() => rm(outside, { recursive: true, force: true }))
  const run = (...args: string[]) => callProgram(args, buildTestSettings(world.directory, world.sandbox.url), world.directory)
  const earlier = (await placeHold({ account: 'melina' }).expect(201)).body
  expect(await run('backup', `${outside}/first`)).toMatchObject({ code: 0 })
  const later = (await placeHold({ roomId: 'live_lina' }).expect(201)).body
  await world.api('post', `/v1/legal-holds/${earlier.holdId}/release`).send({ reason: 'Settled' }).expect(200)

  await world.restart({}, async () => {
    const { stdout } = await run('restore', `${outside}/first`, '--move-to', `${outside}/old`)
    expect(stdout).toContain(`  legal hold ${later.holdId} on room live_lina`)
    expect(stdout).toContain(`  release of legal hold ${earlier.holdId} on account melina`)
  })

  expect((await get('/v1/legal-holds?active=true')).items).toEqual([later])
})
