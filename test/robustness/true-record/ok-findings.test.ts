import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, graceMs, type Deployment } from './deployment.js'

const roomIds = ['ended', 'ignored']
const quiet = { maxDelayMs: 0, readLagMs: 0, clockErrorsMs: [0], hasDate: true, settings: { RECONCILE_RATE: '0', RETENTION_DAYS: '30' } }

/** Transfers two rooms to xyzzy and ends them, without a callback. The vendor ignores the second transfer. */
const playLosses = async ({ vendor, call }: Deployment): Promise<void> => {
  for (const roomId of roomIds) {
    vendor.create(roomId, 'anna')
  }
  await clock.sleep(graceMs)
  vendor.isLosingCallbacks = true
  vendor.ignoringRooms.add('ignored')
  for (const roomId of roomIds) {
    await call('PUT', `/v1/rooms/${roomId}/owner`, { newOwner: 'xyzzy', reason: 'ticket 7' }, { Prefer: 'wait=0' })
  }
  await call('DELETE', '/v1/rooms/ended', undefined, { Prefer: 'wait=0' })
  await clock.sleep(5 * graceMs)
  vendor.isLosingCallbacks = false
  vendor.destroy(vendor.findOpenLife('ignored'))
  await clock.sleep(graceMs)
}

const readRecord = async ({ read }: Deployment) => ({
  changes: (await read('/v1/owner-changes?order=asc')).items,
  operations: (await read('/v1/operations?include=room')).items,
  broadcasts: (await read('/v1/broadcasts')).items,
})

const summarize = ({ changes, operations }) => ({
  changes: changes.map(({ roomId, link, attribution, sinceWithin }) => [roomId, link, attribution, sinceWithin]),
  operations: operations.map(({ status, doubtful, confirmation }) => [
    status,
    doubtful,
    confirmation?.attribution,
    confirmation?.unverified,
  ]),
})

describe.for(['sqlite', 'eventstoredb'] as const)('OK findings on %s', (engine) => {
  it('give the same record after a rebuild, lose an erased name, and expire', async () => {
    await using deployment = await deploy(getConditions(0, { ...quiet, engine }))
    const { call, read, instances } = deployment
    await playLosses(deployment)
    const record = await readRecord(deployment)
    expect(record.changes.map(({ roomId, to, reason }) => [roomId, to, reason])).toEqual([
      ['ended', 'xyzzy', 'ticket 7'],
      ['ignored', 'xyzzy', 'ticket 7'],
      ['ignored', 'anna', undefined],
    ])

    await instances[0].stop()
    rmSync(join(instances[0].dataDir, 'derived'), { recursive: true })
    await instances[0].start('serving')
    await clock.sleep(graceMs)
    expect(await readRecord(deployment)).toEqual(record)

    // An erasure waits this long for a missing destroy callback.
    await clock.sleep(5 * 60_000)
    expect((await call('POST', '/v1/erasures', { account: 'xyzzy', reason: 'request 1' })).status).toBe(202)
    await clock.sleep(2 * graceMs)
    const erased = await readRecord(deployment)
    expect(summarize(erased)).toEqual(summarize(record))
    expect(JSON.stringify(erased) + (await call('GET', '/v1/audit/export')).text).not.toContain('xyzzy')

    clock.skip(31 * 24 * 3_600_000)
    await clock.sleep(6 * graceMs)
    expect((await read('/v1/owner-changes')).items).toEqual([])
    expect((await call('GET', '/v1/audit/export')).text).not.toContain('anna')
  })
})
