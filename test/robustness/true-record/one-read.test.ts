import { describe, expect, it } from 'vitest'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, graceMs } from './deployment.js'

const quiet = { maxDelayMs: 0, readLagMs: 0, clockErrorsMs: [0], hasDate: true, isTerse: true, settings: { RECONCILE_RATE: '0' } }
const listOwners = async (read) => (await read('/v1/rooms/hall/owners')).items.map(({ to }) => to)

describe.for(['sqlite', 'eventstoredb'] as const)('on %s', (engine) => {
  const deployWith = (overrides = {}) => deploy(getConditions(0, { ...quiet, engine, ...overrides }))

  it('a requested check does not reverse a recent callback with a read that lags', async () => {
    await using deployment = await deployWith({ readLagMs: 4_000 })
    const { vendor, call, read } = deployment
    const life = vendor.create('hall', 'anna')
    await clock.sleep(2 * graceMs)
    vendor.transfer(life, 'ben')
    await vendor.waitForCallbacks()

    expect((await call('POST', '/v1/rooms/hall/reconcile')).body).toMatchObject({ owner: 'ben' })
    expect(await listOwners(read)).toEqual(['anna', 'ben'])
  })

  it('a requested check finds a lost change that has undone a recent callback', async () => {
    await using deployment = await deployWith()
    const { vendor, call, read } = deployment
    const life = vendor.create('hall', 'anna')
    await clock.sleep(2_000)
    vendor.transfer(life, 'ben')
    await clock.sleep(2_000)
    vendor.isLosingCallbacks = true
    vendor.transfer(life, 'anna')

    await call('POST', '/v1/rooms/hall/reconcile')
    expect(await listOwners(read)).toEqual(['anna', 'ben', 'anna'])
  })

  it.for([20_000, -20_000])('a requested check finds a lost destroy of a new room, if our clock is off by %i ms', async (errorMs) => {
    await using deployment = await deployWith({ clockErrorsMs: [errorMs] })
    const { vendor, call } = deployment
    const life = vendor.create('hall', 'anna')
    await vendor.waitForCallbacks()
    vendor.isLosingCallbacks = true
    vendor.destroy(life)

    expect((await call('POST', '/v1/rooms/hall/reconcile')).body).toMatchObject({ status: 'destroyed' })
  })

  it.for([
    ['a requested check', 'POST', '/v1/rooms/hall/reconcile', undefined],
    ["a command's check", 'PATCH', '/v1/rooms/hall', { roomName: 'show' }],
  ])('%s does not end a broadcast on one "not found"', async ([, method, path, body]) => {
    await using deployment = await deployWith({ wrongNotFoundShare: 1 })
    const { vendor, call, read } = deployment
    vendor.create('hall', 'anna')
    await clock.sleep(2 * graceMs)

    vendor.ignoringRooms.add('hall')
    await call(method, path, body)
    await clock.sleep(graceMs)
    expect(vendor.reads.map(({ isWrong }) => isWrong)).toEqual([true, false])
    expect(await read('/v1/rooms/hall')).toMatchObject({ status: 'active', life: 1, pendingOperations: [] })
  })

  it('a check records that the host cleared the categories, as no missing callback', async () => {
    await using deployment = await deployWith()
    const { vendor, call, read } = deployment
    vendor.update(vendor.create('hall', 'anna'), { Category: [] })
    await clock.sleep(2 * graceMs)

    expect((await call('POST', '/v1/rooms/hall/reconcile')).body.info.category).toEqual([])
    await clock.sleep(2 * graceMs)
    expect((await read('/v1/rooms?category=1')).items).toEqual([])
    expect((await call('GET', '/metrics')).text).toMatch(/^room_ledger_unreported_changes 0$/m)
  })

  it.for([false, true])('a create whose maxMemberCount the vendor ignores is confirmed (callback lost: %s)', async (isLost) => {
    await using deployment = await deployWith()
    const { vendor, call, read } = deployment
    const create = vendor.create.bind(vendor)
    vendor.create = (roomId, owner, operator) => create(roomId, owner, operator, { MaxMemberCount: 400 })
    vendor.isLosingCallbacks = isLost

    const { body } = await call('POST', '/v1/rooms', { roomId: 'hall', owner: 'anna', seatTemplate: 'Karaoke', maxMemberCount: 50 })
    await clock.sleep(5 * graceMs)
    expect(await read(`/v1/operations/${body.operationId}`)).toMatchObject({
      status: 'confirmed',
      confirmation: { unverified: ['maxMemberCount'] },
    })
    expect((await read('/v1/rooms/hall/history')).items[0].operationId).toBe(body.operationId)
  })

  it('a very late callback is ambiguous if a colleague repeated a failed transfer at once', async () => {
    await using deployment = await deployWith()
    const { vendor, call, read } = deployment
    vendor.create('hall', 'anna')
    await clock.sleep(2 * graceMs)
    vendor.isLosingCallbacks = true
    vendor.failingRooms.add('hall')
    const failed = await call('PUT', '/v1/rooms/hall/owner', { newOwner: 'ben', reason: 'first' }, { Prefer: 'wait=0' })
    await clock.sleep(300)
    await call('PUT', '/v1/rooms/hall/owner', { newOwner: 'ben', reason: 'second' }, { Prefer: 'wait=0' })
    await clock.sleep(45_000)
    await vendor.deliver(vendor.lostCallbacks[0])

    expect((await read('/v1/rooms/hall/owners')).items).toMatchObject([
      { to: 'anna' },
      { to: 'ben', source: 'callback', attribution: 'ambiguous' },
    ])
    expect((await read(`/v1/operations/${failed.body.operationId}`)).doubtful).toBe(true)
  })
})
