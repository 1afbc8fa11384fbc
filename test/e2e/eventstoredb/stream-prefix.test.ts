import { randomUUID } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { EventStoreDBClient, jsonEvent } from '@eventstore/db-client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startService } from '../../../apps/service/src/startup/start.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'

const run = randomUUID().slice(0, 8)
const [prodPrefix, stagingPrefix] = [`p${run}`, `p${run}2`]
const start = Date.now() - 600_000

const recordBroadcast = (world: World, roomId: string, owner: string) =>
  sendCallbacks(world, buildCreateCallback(roomId, owner, start), buildDestroyCallback(roomId, start + 5_000))

/** Leaves out the values that differ between any two ledgers. */
const readResponses = (world: World) => {
  const omitVolatile = (key: string, value: unknown) =>
    /recorded|heard|clockOffset|position|cursor|dataschema|coverageGaps/i.test(key) ? undefined : value
  const paths = ['rooms', 'rooms/102', 'rooms/102/history', 'rooms/102/owners', 'broadcasts', 'events?after=start']
  return Promise.all(paths.map(async (path) => JSON.parse((await world.api('get', `/v1/${path}`).expect(200)).text, omitVolatile)))
}

describe('two prefixed ledgers and a hotel application on one server', () => {
  let prod: World
  let staging: World
  let hotel: EventStoreDBClient
  const book = (stream: string) => hotel.appendToStream(stream, jsonEvent({ type: 'RoomBooked', data: { guest: 'annabelle' } }))
  const runDoctor = async (env = {}) => (await createAuditSteps(prod, { EVENT_STORE_PREFIX: prodPrefix }).run(['doctor'], env)).stdout

  beforeAll(async () => {
    prod = await createWorld({ EVENT_STORE_PREFIX: prodPrefix }, {}, 'eventstoredb')
    staging = await createWorld({ ...prod.store.env, EVENT_STORE_PREFIX: stagingPrefix }, {}, 'sqlite')
    hotel = EventStoreDBClient.connectionString(prod.store.url)
    await Promise.all([recordBroadcast(prod, '102', 'annabelle'), recordBroadcast(staging, '102', 'annabelle')])
    await book('room-102')
    await book(`booking-${run}`)
  })
  afterAll(async () => {
    await hotel?.dispose()
    await staging?.close()
    await prod?.close()
  })

  it('respond like a ledger that is alone', async () => {
    const alone = await createWorld({}, {}, 'sqlite')
    const expected = await recordBroadcast(alone, '102', 'annabelle')
      .then(() => readResponses(alone))
      .finally(alone.close)
    for (const world of [prod, staging]) {
      expect(await readResponses(world)).toEqual(expected)
      expect((await createAuditSteps(world).download('/v1/audit/export')).text).not.toMatch(new RegExp(`${run}|RoomBooked`))
      await world.anonymous.get('/health/ready').expect(200)
    }
  })

  it('run their own projections on the server', async () => {
    for (const prefix of [prodPrefix, stagingPrefix]) {
      expect(await hotel.getProjectionStatus(`${prefix}.room-history`)).toMatchObject({
        status: expect.stringMatching(/^Running/),
        stateReason: '',
      })
      await expect.poll(() => prod.store.events(`${prefix}.roomHistory-102`)).toHaveLength(2)
      await expect.poll(() => prod.store.events(`${prefix}.ownerTrail-102`)).toMatchObject([{ data: { to: 'annabelle' } }, {}])
    }
    await expect
      .poll(async () => (await prod.api('get', '/v1/projections')).body.items)
      .toEqual(expect.arrayContaining([expect.objectContaining({ name: 'room-history', status: 'Running', caughtUp: true })]))
  })

  it('erase only their own events', async () => {
    const before = [await readResponses(staging), await prod.store.events('room-102')]
    await prod.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Request' }).expect(202)
    expect(JSON.stringify(await readResponses(prod))).not.toContain('annabelle')
    expect([await readResponses(staging), await prod.store.events('room-102')]).toEqual(before)
  })

  it('keep a person erased after a limit on rewrittenEvents, and report the limit', async () => {
    await prod.restart({}, () => hotel.setStreamMetadata(`${prodPrefix}.rewrittenEvents`, { maxCount: 1 }))
    expect(JSON.stringify(await readResponses(prod))).not.toContain('annabelle')
    await expect
      .poll(async () => (await prod.api('get', '/v1/status')).body.streamProblems)
      .toMatchObject([{ stream: 'rewrittenEvents', kind: 'limited' }])
    expect(await runDoctor()).toMatch(/rewrittenEvents has \$maxAge or \$maxCount[^]*the data of 1 erasure is still/)
  })

  it('do not start empty after a typo in the prefix, even without the read models', async () => {
    const typo = { EVENT_STORE_PREFIX: `typo${run}` }
    await prod.restart({}, async () => {
      await rm(join(prod.directory, 'derived'), { recursive: true })
      const starting = startService({
        ...buildTestSettings(prod.directory, prod.sandbox.url),
        ...prod.store.env,
        ...typo,
        LOG_LEVEL: 'fatal',
      })
      await expect(starting).rejects.toThrow(new RegExp(`EVENT_STORE_PREFIX .* set it to ${prodPrefix}`))
    })
    expect(await runDoctor(typo)).toContain(`set it to ${prodPrefix}`)
    expect(await prod.store.events(`typo${run}`)).toEqual([])
  })

  it('let a third ledger move to a prefix, with valid checkpoints', async () => {
    const { url, env } = prod.store
    const third = await createWorld(env, {}, 'sqlite')
    const prefix = `third${run}`
    const { run: runCommand, signCheckpoint } = createAuditSteps(third, env)
    try {
      await recordBroadcast(third, run, 'cara')
      const { note } = await signCheckpoint()
      expect((await runCommand(['doctor'])).stdout).toMatch(/room-102 .*EVENT_STORE_PREFIX/)
      await third.restart({ EVENT_STORE_PREFIX: prefix }, async () => {
        const migrate = ['migrate', '--from', url, '--to', url, '--to-prefix', prefix]
        expect(await runCommand([...migrate, '--from-prefix', 'none'])).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('no ledger'),
        })
        expect(await runCommand([...migrate, '--from-prefix', 'A-b'])).toMatchObject({
          code: 1,
          stderr: expect.stringContaining('lower-case'),
        })
        expect(await runCommand(migrate)).toMatchObject({ code: 0 })
        expect(await runCommand(migrate)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^0 events copied/) })
      })
      expect(await downloadAndVerifyExport(third, '', note)).toMatchObject({ ok: true })
      await third.api('get', `/v1/rooms/${run}/owners`).expect(200)
      expect([...(await prod.store.events(`${prefix}.booking`)), ...(await prod.store.events(`${prefix}.${prodPrefix}`))]).toEqual([])
    } finally {
      await third.close()
    }
  })
})
