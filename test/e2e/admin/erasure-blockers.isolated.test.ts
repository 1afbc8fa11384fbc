import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const giftCommand = 'Live.CallbackAfterSendGift'
const atHour = (hour: number): number => Date.UTC(2024, 0, 1, hour)

let world: World
beforeAll(async () => {
  world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', LIVE_CALLBACK_KEEP: giftCommand })
})
afterAll(() => world.close())

const get = async (path: string) => (await world.api('get', path).expect(200)).body
const place = (body: object, query = '') => world.api('post', `/v1/legal-holds${query}`).send({ reason: 'Case 7', ...body })
const preview = async (body: object) => (await place(body, '?dryRun=true').expect(200)).body
const erase = (account: string, query = '') => world.api('post', `/v1/erasures${query}`).send({ account, reason: 'Request 17' })
const broadcast = (roomId: string, owner: string, hour: number, guest = owner) =>
  sendCallbacks(
    world,
    buildCreateCallback(roomId, owner, atHour(hour)),
    buildSeatsCallback(roomId, { 1: guest }, atHour(hour) - 500),
    buildDestroyCallback(roomId, atHour(hour + 1)),
  )

describe('an active room', () => {
  beforeAll(async () => {
    const create = buildCreateCallback('stage', 'host', atHour(2))
    await broadcast('stage', 'host', 0, 'earlier-guest')
    await sendCallbacks(
      world,
      { ...create, RoomInfo: { ...create.RoomInfo, RoomName: 'Duet with annabelle' } },
      buildSeatsCallback('stage', { 2: 'seated', 3: 'live_obs_streamer', 4: 'departed' }, atHour(3)),
      buildSeatsCallback('stage', { 4: null }, atHour(4)),
      {
        CallbackCommand: 'Live.CallbackAfterModifyAdmin',
        RoomId: 'stage',
        Admin_Account: ['moderator'],
        opType: 'add',
        EventTime: atHour(3),
      },
    )
  })

  it.each([
    ['seated', 'seated-in-active-room'],
    ['streamer', 'seated-in-active-room'],
    ['moderator', 'admin-of-active-room'],
  ])('blocks the erasure of %s', async (account, cause) => {
    expect((await erase(account, '?dryRun=true').expect(200)).body.blockers).toEqual([{ cause, roomId: 'stage' }])
    expect((await erase(account).expect(409)).body).toMatchObject({
      type: '/problems/account-in-use',
      roomIds: ['stage'],
      detail: expect.stringContaining('reconciliation check'),
    })
    expect((await preview({ account })).covers).toEqual({ rooms: 1 })
  })

  it.each(['departed', 'earlier-guest'])('does not block the erasure of %s', async (account) => {
    const { body } = await erase(account, '?dryRun=true').expect(200)
    expect(body).not.toHaveProperty('blockers')
    expect(body.remaining.join()).not.toContain('vendor still has')
  })

  it('blocks the erasure of an account in its name, unless that mention is kept', async () => {
    expect((await erase('annabelle').send({ mentions: 'replace' }).expect(409)).body.roomIds).toEqual(['stage'])
    await erase('annabelle').send({ mentions: 'keep' }).expect(202)
  })

  it('has no blocking seats while seats are not recorded', async () => {
    await world.restart({ LIVE_RECORD_ON_AIR: 'false' })
    expect((await erase('seated', '?dryRun=true').expect(200)).body).not.toHaveProperty('blockers')
    await world.restart()
  })
})

describe('a legal hold', () => {
  beforeAll(async () => {
    await broadcast('hall', 'first', 0)
    await broadcast('hall', 'second', 2, 'star')
    await broadcast('hall', 'third', 4)
    await broadcast('live_cynthia', 'cynthia', 0)
    await broadcast('live_cynthia', 'star', 2)
    await sendCallbacks(world, { CallbackCommand: giftCommand, RoomId: 'hall', Sender_Account: 'viewer' })
  })

  it('reports its size in a dry run, which places nothing', async () => {
    expect(await preview({ account: 'star' })).toEqual({ account: 'star', covers: { rooms: 2 }, broadcasts: 5 })
    expect(await preview({ account: 'star', scope: 'broadcasts' })).toMatchObject({ covers: { rooms: 2 }, broadcasts: 2 })
    expect(await preview({ roomId: 'hall' })).toEqual({ roomId: 'hall', covers: { rooms: 1 }, broadcasts: 3 })
    expect(await preview({ account: 'viewer' })).not.toHaveProperty('warning')
    expect((await get('/v1/legal-holds')).items).toEqual([])
  })

  it.each([
    { roomId: 'hall', scope: 'broadcasts' },
    { account: 'star', scope: 'all' },
  ])('rejects the scope of %j', async (body) => {
    expect((await place(body).expect(400)).body.errors).toHaveProperty('scope')
  })

  it('warns for as long as it matches nothing', async () => {
    expect((await place({ account: 'star ' }).expect(201)).body).toMatchObject({
      covers: { rooms: 0 },
      warning: expect.stringContaining('whitespace'),
    })
    expect((await place({ roomId: 'later' }).expect(201)).body.warning).toContain('spelling')
    await broadcast('later', 'host', 0)
    const [room, account] = (await get('/v1/legal-holds')).items
    expect([room.covers, room.warning, account.warning]).toEqual([{ rooms: 1 }, undefined, expect.any(String)])
  })

  it('warns about the old ID of a renamed room', async () => {
    await broadcast('live_dorothea', 'dorothea', 0)
    const { headers } = await erase('dorothea').expect(202)
    await eventually(async () => (await get(headers['location']!)).status === 'done')
    expect((await place({ roomId: 'live_dorothea' }).expect(201)).body).toMatchObject({
      covers: { rooms: 0 },
      warning: expect.stringContaining('erasure'),
    })
  })

  it('on broadcasts blocks only the erasures that would change them, which includes renaming their room', async () => {
    const { holdId } = (await place({ account: 'star', scope: 'broadcasts' }).expect(201)).body
    expect((await erase('second').expect(409)).body).toMatchObject({ holdIds: [holdId], roomIds: ['hall'] })
    expect((await erase('cynthia').expect(409)).body).toMatchObject({ holdIds: [holdId], roomIds: ['live_cynthia'] })
    await erase('first', '?dryRun=true').expect(200)
    expect((await erase('third').expect(202)).body.events).toBe(2)
  })

  it('on broadcasts lets the earlier ones expire', async () => {
    const listBroadcasts = async () => (await get('/v1/broadcasts?roomId=hall')).items
    const before = await listBroadcasts()
    await world.restart({ RETENTION_DAYS: '30' })
    await eventually(async () => (await listBroadcasts()).length === 2)
    expect(await listBroadcasts()).toEqual(before.filter(({ life }: { life: number }) => life > 1))
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
  })
})
