import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

let world: World
const staff = 'staff@example.org'
const at = (hour: number): string => new Date(Date.UTC(2025, 2, 1, hour)).toISOString()
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const getCsv = async (path: string) => parse((await world.api('get', `${path}&format=csv`).expect(200)).text, { columns: true, bom: true })
const listNewOwners = async (query: string) => (await get(`/v1/owner-changes?${query}`)).items.map(({ to }) => to)
const body = (command: string, hour: number, fields: object) => ({
  CallbackCommand: `Live.CallbackAfter${command}`,
  EventTime: Date.parse(at(hour)),
  ...fields,
})
const create = (RoomId: string, hour: number, owner: string, RoomName: string) =>
  body('CreateRoom', hour, { Operator_Account: owner, RoomInfo: { RoomId, RoomName, Owner_Account: owner } })
const transfer = (RoomId: string, hour: number, from: string, to: string, operator = from) =>
  body('ChangeOwner', hour, { RoomId, OriginalOwner_Account: from, CurrentOwner_Account: to, Operator_Account: operator })
const destroy = (RoomId: string, hour: number, owner: string) =>
  body('DestroyRoom', hour, { RoomId, EventType: 'DestroyByUser', Operator_Account: owner, RoomInfo: { RoomId, Owner_Account: owner } })

beforeAll(async () => {
  world = await createWorld()
  for (const callback of [
    create('show', 1, 'maya', 'Morning'),
    transfer('show', 2, 'maya', '0042', 'zq_mod'),
    destroy('show', 4, 'noah'),
    create('show', 20, 'lena', 'Evening'),
    transfer('show', 21, 'lena', 'omar'),
    destroy('show', 22, 'omar'),
  ]) {
    await world.callback(callback).expect(200)
  }
  const lines = [create('old', 5, 'ida', 'Old'), transfer('old', 6, 'ida', 'jon'), destroy('old', 7, 'jon')].map((line) =>
    JSON.stringify(line),
  )
  await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
  const steps = createRoomSteps(world)
  await steps.prepare('change-owner', 'managed')
  await steps
    .changeOwner('managed', 'ben')
    .send({ reason: 'Ticket T-4711' })
    .set('On-Behalf-Of', staff)
    .set('Prefer', 'wait=10')
    .expect(200)
  await steps.destroy('absent').set('On-Behalf-Of', staff).expect(404)
})
afterAll(() => world.close())

describe('owner changes across rooms', () => {
  it('lists reported and unreported changes with the name of their own broadcast', async () => {
    expect((await get('/v1/owner-changes?roomId=show&order=asc')).items).toMatchObject([
      { at: at(2), roomName: 'Morning', from: 'maya', to: '0042', link: 'continuous' },
      { at: at(4), roomName: 'Morning', from: null, to: 'noah', link: 'inferred', sinceWithin: { after: at(2), by: at(4) } },
      { at: at(21), roomName: 'Evening', from: 'lena', to: 'omar' },
    ])
  })

  it.each([
    ['', ['ben', 'omar', 'jon', 'noah', '0042']],
    [`from=${at(2)}&to=${at(6)}`, ['noah', '0042']],
    ['from=2025-03-02&to=2025-03-03&zone=Asia/Jakarta', ['omar']],
    ['account=0042', ['noah', '0042']],
    ['account=0042&roomId=show', ['noah', '0042']],
    ['by=unknown', []],
    ['by=unknown&roomId=show', []],
    ['account=lena', ['omar']],
    ['account=0042&by=zq_mod', ['0042']],
    ['account=0042&by=maya', []],
    ['by=all', ['ben']],
    [`by=${staff}`, ['ben']],
    ['roomId=show&by=zq_mod', ['0042']],
  ])('filters and counts with "%s"', async (query, owners) => {
    expect(await listNewOwners(query)).toEqual(owners)
    expect((await get(`/v1/audit/owner-changes?limit=1&count=true&${query}`)).total).toBe(owners.length)
  })

  it('writes the requester, the reason, and the bounds to CSV', async () => {
    expect(await getCsv('/v1/owner-changes?bom=true&limit=1')).toMatchObject([
      { to: 'ben', requestedBy: 'all', onBehalfOf: staff, reason: 'Ticket T-4711', imported: 'false' },
      { to: 'omar' },
      { to: 'jon', source: 'callback', imported: 'true' },
      { to: 'noah', link: 'inferred', since: '', sinceAfter: at(2), sinceBy: at(4), lastKnownOwner: '="0042"' },
      { to: '="0042"' },
    ])
  })

  it.each(['cursor=x', 'cursor=x&format=csv', `from=${at(2)}&to=${at(1)}`, 'bom=true', 'order=up', 'zone=CST'])(
    'rejects %s',
    async (query) => {
      expect((await world.api('get', `/v1/owner-changes?${query}`)).status).toBe(400)
    },
  )

  it('logs only the audit route, without the room ID in its cursor', async () => {
    const { nextCursor } = (await world.reader('get', '/v1/owner-changes?limit=1').expect(200)).body
    await get(`/v1/audit/owner-changes?cursor=${nextCursor}`)
    await get('/v1/owner-changes')
    expect((await get('/v1/audit/access-log')).items[0]).toMatchObject({
      call: 'GET /v1/audit/owner-changes',
      filter: { cursor: '[redacted]' },
    })
  })
})

describe("one person's activity", () => {
  it('lists each command once, even if it was rejected', async () => {
    const commands = [
      { roomId: 'absent', type: 'RoomDestructionRequested', role: 'on-behalf-of', status: 'rejected' },
      { roomId: 'managed', type: 'OwnerChangeRequested', role: 'on-behalf-of', status: 'confirmed', reason: 'Ticket T-4711' },
    ]
    expect((await get(`/v1/audit/activity?person=${staff}`)).items).toMatchObject(commands)
    expect(await getCsv(`/v1/audit/activity?person=${staff}`)).toMatchObject(commands)
    expect((await get(`/v1/operations?onBehalfOf=${staff}`)).items).toHaveLength(2)
    expect((await get('/v1/audit/activity?person=all')).items.map(({ role }) => role)).toEqual(['requester', 'requester', 'requester'])
  })

  it('names the person, the key, and the new owner', async () => {
    expect(await getCsv(`/v1/audit/activity?person=${staff}`)).toMatchObject([
      { person: staff, requestedBy: 'all', onBehalfOf: staff, newOwner: '' },
      { person: staff, requestedBy: 'all', onBehalfOf: staff, newOwner: 'ben' },
    ])
    expect((await get('/v1/audit/activity?person=zq_mod')).items).toMatchObject([{ newOwner: '0042' }])
  })

  it('lists what an account did at the vendor within a period', async () => {
    expect((await get(`/v1/audit/activity?person=lena&from=${at(20)}&to=${at(21)}`)).items).toEqual([
      { at: at(20), roomId: 'show', type: 'RoomCreated', eventId: expect.any(String), role: 'actor' },
    ])
  })

  it.each(['', 'person=', 'person=a&person=b'])('rejects "%s"', async (query) => {
    expect((await world.api('get', `/v1/audit/activity?${query}`).expect(400)).body.errors).toHaveProperty('person')
  })

  it('finds staff, moderators, and ticket numbers in the search', async () => {
    expect((await get('/v1/search?q=STAFF')).accounts).toEqual([{ account: staff, activeRooms: 0 }])
    expect((await get('/v1/search?q=q_mod')).accounts).toMatchObject([{ account: 'zq_mod' }])
    expect((await get('/v1/search?q=t-4711')).operations).toMatchObject([{ roomId: 'managed' }])
  })
})

describe('the evidence for an owner', () => {
  it.each([
    ['old', true],
    ['show', undefined],
  ])('says whether the facts of room %s were imported', async (roomId, imported) => {
    const lists = [
      `/v1/rooms/${roomId}/history`,
      `/v1/rooms/${roomId}/owners`,
      `/v1/owner-changes?roomId=${roomId}`,
      `/v1/events?after=start&roomId=${roomId}`,
    ]
    for (const path of lists) {
      const { items, events } = await get(path)
      expect(new Set((items ?? events).map((item) => item.imported))).toEqual(new Set([imported]))
    }
    expect((await getCsv(`/v1/audit/export?roomId=${roomId}`))[0]).toMatchObject({ imported: String(imported ?? false) })
    expect((await get(`/v1/audit/owner?roomId=${roomId}&at=${at(6)}`)).imported).toBe(imported)
    const { text } = await world.api('get', `/v1/audit/report?roomId=${roomId}`)
    expect([text.includes('imported'), text.includes('by callback')]).toEqual([Boolean(imported), !imported])
  })

  it('records who imported a fact', async () => {
    const [{ eventId }] = (await get('/v1/owner-changes?roomId=old')).items
    expect((await get(`/v1/audit/events/${eventId}`)).callback.importedBy).toBe('all')
  })

  it('names and reports only the broadcast of the requested time', async () => {
    expect(await get(`/v1/audit/owner?roomId=show&at=${at(1)}`)).toMatchObject({ owner: 'maya', roomName: 'Morning' })
    const { text } = await world.api('get', `/v1/audit/report?roomId=show&at=${at(21)}`).expect(200)
    expect(text).toContain('Broadcast 2')
    expect(text).not.toMatch(/maya|noah|has 1 gap/)
  })

  it("treats an owner's own actions and this service's commands as routine", async () => {
    await world.callback(create('adopted', 8, 'pia', 'Adopted')).expect(200)
    await createRoomSteps(world).destroy('adopted').expect(404)
    const listActors = async (routine: boolean) =>
      (await get(`/v1/audit/anomalies?kind=operator-new-to-room&routine=${routine}`)).items.map(({ actor }) => actor.id).toSorted()
    expect(await listActors(false)).toEqual(['zq_mod'])
    expect(await listActors(true)).toEqual(['all', 'jon', 'lena', 'noah', 'omar'])
  })
})

describe('anomalies of a period', () => {
  it.each(['', '&lateMs=5', '&lateMs=5&roomId=show'])('are split at a time by since and until, with "%s"', async (query) => {
    const list = async (period: string) => (await get(`/v1/audit/anomalies?limit=500${query}${period}`)).items
    const all = await list('')
    const latest = all
      .map(({ knownAt }) => knownAt)
      .toSorted()
      .at(-1)
    const earlier = await list(`&until=${latest}`)
    expect(earlier).toEqual(all.filter(({ knownAt }) => knownAt < latest))
    expect(await list(`&since=${latest}`)).toHaveLength(all.length - earlier.length)
  })

  it('counts only the period, and rejects a reversed one', async () => {
    expect((await get(`/v1/audit/anomalies?until=${at(1)}`)).total).toEqual({})
    expect((await world.api('get', `/v1/audit/anomalies?since=${at(2)}&until=${at(1)}`).expect(400)).body.errors).toHaveProperty('until')
  })
})

describe('later changes to the ledger', () => {
  it('replaces an inferred change when its callback arrives', async () => {
    await world.callback(transfer('show', 3, '0042', 'noah')).expect(200)
    expect((await get('/v1/owner-changes?account=noah')).items).toMatchObject([{ at: at(3), from: '0042', link: 'continuous' }])
  })

  it.each([
    ['zq_mod', 'erased:1', 1],
    [staff, 'erased:2', 2],
  ])('removes the erased person %s from both lists, the search, and the access log', async (account, alias, actionCount) => {
    const readAll = async () => [
      ...(await get(`/v1/audit/activity?person=${account}`)).items,
      ...(await get(`/v1/audit/owner-changes?by=${account}`)).items,
      ...(await get(`/v1/search?q=${account}`)).accounts,
    ]
    expect(await readAll()).toHaveLength(actionCount + 2)
    await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)
    expect(await readAll()).toEqual([])
    expect((await get(`/v1/audit/activity?person=${alias}`)).items).toHaveLength(actionCount)
    expect((await world.api('get', '/v1/audit/access-log?format=csv')).text).not.toContain(account)
    await eventually(async () => (await get('/v1/erasures')).items.every(({ status }) => status === 'done'))
    await world.restart({}, () => expect(findFilesContaining(world.directory, account)).toEqual([]))
  })

  it('removes expired rooms, and says that older records may be missing', async () => {
    await world.callback({ ...create('show', 0, 'rita', 'Today'), EventTime: Date.now() }).expect(200)
    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    await eventually(
      () => listNewOwners(''),
      (owners) => owners.join() === 'ben',
    )
    expect(await get('/v1/audit/activity?person=lena')).toMatchObject({ items: [], expiredBefore: expect.any(String) })
    expect((await get('/v1/search?q=ida')).accounts).toEqual([])
    const { sentence } = await get(`/v1/audit/owner?roomId=show&at=${at(1)}`)
    expect(sentence).toContain('retention policy')
    expect(sentence).not.toContain('when it was created')
    expect((await world.api('get', '/v1/audit/report?roomId=show')).text).toContain('retention policy')
  })
})
