import { afterEach, describe, expect, it, vi } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

let time = Date.now() - 3_600_000
const create = (roomId: string, owner: string, RoomName = 'A show') => {
  const body = buildCreateCallback(roomId, owner, (time += 1_000))
  return { ...body, RoomInfo: { ...body.RoomInfo, RoomName } }
}
const show = (roomId: string, owner: string, name?: string) => [create(roomId, owner, name), buildDestroyCallback(roomId, (time += 1_000))]

const start = async () => {
  const steps = await startOwnRestorableWorld({ RECONCILE_RATE: '0' })
  const send = (account: string, mentions?: string) =>
    steps.world.api('post', '/v1/erasures').send({ account, reason: 'Requested', mentions })
  const listBlockers = async (account: string, mentions?: string) =>
    (await send(account, mentions).query({ dryRun: true }).expect(200)).body.blockers
  const readExport = async () => (await steps.download('/v1/audit/export')).text
  return { ...steps, send, listBlockers, readExport }
}

afterEach(() => void vi.useRealTimers())

describe('an erasure without a choice about mentions', () => {
  it.each([
    ['7304418', show('hall', 'benedict', 'With 7304418'), { roomId: 'hall', field: 'roomName' }],
    ['10000042', [create('10000042', 'benedict')], { roomId: '10000042', field: 'roomId' }],
    ['42', [...show('stage', '42'), ...show('stage', 'benedict', 'Top 42 songs')], { roomId: 'stage', field: 'roomName' }],
  ])('asks if another room mentions %s, and changes nothing', async (account, callbacks, mention) => {
    const { world, get, send, listBlockers } = await start()
    await sendCallbacks(world, ...show(`live_${account}`, account), ...callbacks)

    const { body } = await send(account).expect(409)

    expect(body).toMatchObject({ type: '/problems/mentions-undecided', mentions: { total: 1, items: [mention] } })
    expect(await listBlockers(account)).toEqual([{ cause: 'mentions-undecided', roomId: mention.roomId }])
    expect((await get('/v1/erasures')).items).toEqual([])
    expect((await send(account, 'keep').expect(202)).body.mentions).toEqual({ total: 1, kept: 1 })
    expect(await get(`/v1/rooms/${mention.roomId}`)).toMatchObject({ owner: 'benedict' })
  })

  it.each([
    ['10000042', { RoomName: 'A show' }, 'roomId'],
    ['hall', { RoomName: 'With 10000042' }, 'roomName'],
  ])('asks about the room %s, whose owner is unknown', async (RoomId, info, field) => {
    const { world, get, send } = await start()
    const update = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo: { RoomId, ...info }, EventTime: (time += 1_000) }
    await sendCallbacks(world, update, buildDestroyCallback(RoomId, (time += 1_000)))

    expect((await send('10000042').expect(409)).body).toMatchObject({ mentions: { total: 1, items: [{ roomId: RoomId, field }] } })

    expect((await get(`/v1/rooms/${RoomId}`)).info.roomName).toBe(info.RoomName)
  })

  it('asks about a callback without a room, and about the reason of an unrelated hold', async () => {
    const { world, send, listBlockers, readExport } = await start()
    const message = { CallbackCommand: 'C2C.CallbackAfterSendMsg', From_Account: 'carol', Text: 'Pay 42 coins', EventTime: (time += 1_000) }
    await sendCallbacks(world, ...show('live_42', '42'), ...show('hall', 'benedict'), message)
    await world.api('post', '/v1/legal-holds').send({ roomId: 'hall', reason: 'Case 2026-42' }).expect(201)

    expect((await send('42').expect(409)).body).toMatchObject({ type: '/problems/mentions-undecided', mentions: { total: 2 } })
    expect(await listBlockers('42')).toEqual([{ cause: 'mentions-undecided', roomId: null }])

    await send('42', 'keep').expect(202)
    expect(await readExport()).toContain('Pay 42 coins')
  })

  it("replaces the mentions in the account's own rooms and in the access log, however short the account is", async () => {
    const { world, send, readExport } = await start()
    await sendCallbacks(world, ...show('live_zed', 'zed'), ...show('live_zed', 'benedict', 'After zed'))
    await world.api('get', '/v1/audit/owner-changes').set('X-Request-Id', 'ticket-zed').expect(200)

    expect((await send('zed').expect(202)).body.mentions).toEqual({ total: 2, kept: 0 })

    expect(await readExport()).not.toMatch(/[- "]zed"/)
  })
})

describe('an erasure waits', () => {
  it("while a live room's text has the account, unless that mention is kept", async () => {
    const { world, rooms, send, listBlockers, readExport } = await start()
    await rooms.create('own', { owner: 'lena_host', roomName: 'lena_host live tonight' }).set('Prefer', 'wait=30').expect(200)
    await rooms.changeOwner('own', 'ben').set('Prefer', 'wait=30').expect(200)
    await rooms.create('other', { roomName: 'With lena_host' }).set('Prefer', 'wait=30').expect(200)
    const blockers = ['own', 'other'].map((roomId) => ({ cause: 'text-of-active-room', roomId }))

    expect([await listBlockers('lena_host', 'replace'), await listBlockers('lena_host', 'keep')]).toEqual([blockers, blockers.slice(0, 1)])
    expect((await send('lena_host', 'replace').expect(409)).body).toMatchObject({
      type: '/problems/account-in-use',
      roomIds: ['own', 'other'],
    })

    await rooms.update('own', { roomName: 'Tonight' }).set('Prefer', 'wait=30').expect(200)
    await rooms.destroy('other').set('Prefer', 'wait=30').expect(200)
    await send('lena_host', 'replace').expect(202)
    await rooms.destroy('own').set('Prefer', 'wait=30').expect(200)
    await world.api('post', '/v1/rooms/own/reconcile').expect(200)
    expect(await readExport()).not.toContain('lena_host')
  })

  it.each([
    ['a check', 'the callback has arrived'],
    ['a check', 'five minutes have passed'],
    ['the next create', 'the callback has arrived'],
  ])('after %s has ended a broadcast without its destroy callback, until %s', async (cause, remedy) => {
    vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
    const { world, rooms, send, listBlockers, readExport } = await start()
    const destroy = { ...buildDestroyCallback('hall', Date.now() - 30_000), Operator_Account: 'annabelle' }
    await sendCallbacks(world, create('hall', 'annabelle'))
    await (cause === 'a check' ? rooms.reconcile('hall').expect(200) : sendCallbacks(world, buildCreateCallback('hall', 'ben', Date.now())))

    expect(await listBlockers('annabelle')).toEqual([{ cause: 'destroy-callback-missing', roomId: 'hall' }])
    expect((await send('annabelle').expect(409)).body.roomIds).toEqual(['hall'])

    if (remedy === 'the callback has arrived') {
      await sendCallbacks(world, destroy)
    } else {
      vi.setSystemTime(Date.now() + 310_000)
    }
    await send('annabelle').expect(202)
    expect(await readExport()).not.toContain('annabelle')
  })
})

it('never logs a search for an unknown name, which an erasure would not find', async () => {
  const { world, get, send, readExport } = await start()
  await sendCallbacks(world, ...show('hall', 'annabelle'))
  for (const query of [
    'activity?person=Annabelle',
    'owner-changes?account=annabell',
    'owner?roomId=live_Annabelle',
    'access-log?by=ANNABELLE',
  ]) {
    await world.api('get', `/v1/audit/${query}`)
  }
  await get('/v1/audit/activity?person=annabelle')
  expect((await get('/v1/audit/access-log?limit=1')).items[0].filter).toEqual({ person: 'annabelle' })

  await send('annabelle').expect(202)

  expect(await readExport()).not.toMatch(/annabell/i)
})
