import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../support/programs/call-program.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import {
  buildCreateCallback,
  describePeriods,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { openTestStore } from '../../support/service/test-store.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const settings = { LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' }
const daysAgo = (days: number): number => Date.now() - days * 24 * 3_600_000
const start = daysAgo(1)
const onAirTypes = 'types=SeatsChanged,PresenceChanged'

/** Returns the callbacks of one broadcast. The co-host's member callback arrives before the seat callback, so it must be buffered. */
const buildBroadcast = (roomId: string, host: string, coHost: string, from: number) => [
  buildCreateCallback(roomId, host, from),
  buildMemberCallback(roomId, 'Leave', [coHost, 'viewer'], from + 180_000),
  buildSeatsCallback(roomId, { 0: host, 1: coHost }, from + 60_000),
  buildMemberCallback(roomId, 'Leave', [host], from + 240_000),
  buildDestroyCallback(roomId, from + 300_000),
]
const expectedPeriods = (host: string, coHost: string): string[] => [`${host} 1-4 offline`, `${coHost} 1-3 offline`]
const toLines = (bodies: readonly object[]): string[] => bodies.map((body) => JSON.stringify(body))

describe('a ledger with on-air events', () => {
  let world: World
  afterEach(() => world.close())
  const importLines = async (bodies: readonly object[]): Promise<string[]> => {
    const { body } = await world
      .api('post', '/v1/callbacks/import')
      .send({ lines: toLines(bodies) })
      .expect(200)
    return body.results.map(({ result }: { result: string }) => result)
  }
  const erase = async (account: string): Promise<void> => {
    const { body } = await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)
    await eventually(async () => (await world.api('get', `/v1/erasures/${body.erasureId}`)).body.status === 'done')
  }
  const readExport = async (): Promise<string> => {
    const response = await fetch(`${world.url}/v1/audit/export`, { headers: { authorization: `Bearer ${world.secret}` } })
    return response.text()
  }

  it('erases a co-host and a host, and does not restore them when their callbacks are imported again', async () => {
    world = await createWorld(settings)
    const bodies = buildBroadcast('live_xyzzy', 'xyzzy', 'plugh', start)
    await sendCallbacks(world, ...bodies)
    const { cursor } = (await world.api('get', `/v1/events?limit=1&${onAirTypes}`)).body

    await erase('plugh')
    expect(await describePeriods(world, 'live_xyzzy', start)).toEqual(expectedPeriods('xyzzy', 'erased:1'))
    expect(await importLines(bodies)).toEqual(['duplicate', 'erased', 'erased', 'duplicate', 'duplicate'])

    await erase('xyzzy')
    expect(await describePeriods(world, 'live_erased:2', start)).toEqual(expectedPeriods('erased:2', 'erased:1'))
    expect(await importLines(bodies)).toEqual(bodies.map(() => 'erased'))
    expect((await world.api('get', `/v1/events?after=${cursor}&${onAirTypes}`).expect(200)).body.events).toHaveLength(2)
    expect(await readExport()).not.toMatch(/xyzzy|plugh/)
    expect([...findFilesContaining(world.directory, 'xyzzy'), ...findFilesContaining(world.directory, 'plugh')]).toEqual([])
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true })
    expect(await downloadAndVerifyExport(world, '?roomId=live_erased:2')).toMatchObject({ ok: true })
    expect(await downloadAndVerifyExport(world, `?roomId=live_erased:2&${onAirTypes}`)).toMatchObject({ ok: true })
  })

  it('counts each room once in an erasure, including a room in which the account was only a co-host', async () => {
    world = await createWorld(settings)
    await sendCallbacks(world, ...buildBroadcast('live_plugh', 'plugh', 'ben', start), ...buildBroadcast('show', 'anna', 'plugh', start))

    const dryRun = await world.api('post', '/v1/erasures?dryRun=true').send({ account: 'plugh', reason: 'Requested' }).expect(200)
    await erase('plugh')

    expect(dryRun.body.rooms).toBe(2)
    expect((await world.api('get', '/v1/erasures')).body.items).toMatchObject([{ rooms: 2, events: dryRun.body.events }])
  })

  it('discards buffered member callbacks about an account when that account is erased', async () => {
    world = await createWorld(settings)
    await sendCallbacks(world, ...buildBroadcast('earlier', 'anna', 'plugh', start))
    await sendCallbacks(world, buildMemberCallback('show', 'Leave', ['plugh'], start))

    await erase('plugh')
    await sendCallbacks(world, buildSeatsCallback('show', { 0: 'plugh' }, start + 1))

    expect((await world.store.events('onAir-show')).map(({ type }) => type)).toEqual(['SeatsChanged'])
  })

  it('purges the on-air events of expired rooms, and with RETENTION_SCOPE=all also purges those of expired broadcasts and unknown rooms', async () => {
    world = await createWorld(settings)
    const oldLife = buildBroadcast('reused', 'anna', 'plugh', daysAgo(90))
    await sendCallbacks(
      world,
      ...buildBroadcast('gone', 'anna', 'xyzzy', daysAgo(90)),
      ...oldLife,
      ...buildBroadcast('reused', 'anna', 'ben', start),
    )
    await sendCallbacks(world, buildSeatsCallback('never-created', { 0: 'plugh' }, daysAgo(90)))

    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'rooms' })
    await eventually(async () => (await world.api('get', '/v1/status')).body.retention.rooms === 1)
    await world.api('get', '/v1/rooms/gone/on-air').expect(404)
    expect(await describePeriods(world, 'reused', start)).toHaveLength(4)

    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    await eventually(async () => (await world.store.events('retentionBatches')).length === 3)
    await eventually(async () => (await describePeriods(world, 'reused', start)).length === 2)
    expect(await importLines(oldLife)).toEqual(oldLife.map(() => 'ignored'))
    expect(await describePeriods(world, 'reused', start)).toEqual(expectedPeriods('anna', 'ben'))
    expect(await readExport()).not.toMatch(/xyzzy|plugh/)
    expect((await world.api('get', `/v1/events?${onAirTypes}`)).body.events).toHaveLength(3)
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true })
  })

  it('imports the events from a file while the service is stopped, and keeps them when migrating to another store', async () => {
    world = await createWorld(settings)
    const bodies = buildBroadcast('show', 'anna', 'ben', start)
    const file = join(world.directory, 'callbacks.ndjson')
    await writeFile(file, toLines(bodies).join('\n'))
    const env = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...settings }
    await world.restart({}, async () => expect(await callProgram(['import', file], env, world.directory)).toMatchObject({ code: 0 }))
    expect(await describePeriods(world, 'show', start)).toEqual(expectedPeriods('anna', 'ben'))
    expect(await readExport()).not.toContain('viewer')

    const target = await openTestStore(world.directory, world.store.url.startsWith('sqlite:') ? 'eventstoredb' : 'sqlite')
    const migrate = () => callProgram(['migrate', '--from', world.store.url, '--to', target.url], env, world.directory)
    onTestFinished(() => target.close())
    await world.restart(target.env, async () => expect(await migrate()).toMatchObject({ code: 0 }))

    await eventually(async () => (await describePeriods(world, 'show', start)).length === 2)
    expect(await importLines(bodies)).toEqual(bodies.map(() => 'duplicate'))
    expect(await downloadAndVerifyExport(world, `?${onAirTypes}`)).toMatchObject({ ok: true, events: 3 })
  })
})
