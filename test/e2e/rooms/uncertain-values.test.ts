import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

const t0 = Date.UTC(2026, 2, 26, 12)
/** Returns the time that is this many seconds after noon. */
const at = (seconds: number): string => new Date(t0 + 1000 * seconds).toISOString()

describe('the ledger, when a value is uncertain', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  const sendCallback = async (command: string, seconds: number | undefined, body: object) => {
    const name = `Live.CallbackAfter${command}`
    const time = seconds === undefined ? {} : { EventTime: t0 + 1000 * seconds }
    await world.callback({ CallbackCommand: name, Operator_Account: 'agnes', ...time, ...body }).expect(200)
  }
  const sendCreate = (RoomId: string, seconds: number | undefined, Owner_Account: string | undefined, overrides: object = {}) =>
    sendCallback('CreateRoom', seconds, {
      RoomInfo: { RoomId, RoomName: 'First', RoomType: 'Live', ...(Owner_Account && { Owner_Account }), ...overrides },
    })
  const sendOwnerChange = (RoomId: string, seconds: number, from: string, to: string) =>
    sendCallback('ChangeOwner', seconds, { RoomId, OriginalOwner_Account: from, CurrentOwner_Account: to })
  const sendDestroy = (RoomId: string, seconds: number, RoomInfo?: object) =>
    sendCallback('DestroyRoom', seconds, { RoomId, EventType: 'DestroyByUser', ...(RoomInfo && { RoomInfo }) })

  const get = async (path: string, query: object = {}) => (await world.api('get', path).query(query)).body
  const getRoom = (id: string, query: object = {}) => get(`/v1/rooms/${id}`, query)
  const getOwners = (id: string, query: object = {}) => get(`/v1/rooms/${id}/owners`, query)
  const getOwnerships = async (account: string, query: object = {}) => (await get(`/v1/accounts/${account}/ownerships`, query)).items

  it('reports the owner as uncertain during the interval in which an owner change was lost', async () => {
    await sendCreate('unknown-gap', 0, 'gap-anna')
    await sendOwnerChange('unknown-gap', 10, 'gap-ben', 'gap-carla')
    const bounds = { after: at(0), by: at(10) }
    expect(await getRoom('unknown-gap', { at: at(5) })).toMatchObject({
      owner: null,
      status: 'active',
      uncertain: [{ field: 'owner', candidates: ['gap-anna', 'gap-ben'], ...bounds }],
    })
    const trail = await getOwners('unknown-gap', { at: at(5) })
    expect(trail).toMatchObject({ continuous: false, gaps: [{ life: 1, expected: 'gap-anna', found: 'gap-ben' }] })
    expect(trail.items).toMatchObject([
      { to: 'gap-anna', since: at(0), until: null, untilWithin: bounds },
      { to: 'gap-ben', link: 'inferred', since: null, sinceWithin: bounds, until: null },
    ])
    expect(trail.notes).toEqual([
      `Life 1: owner unknown between ${at(0)} and ${at(10)}: gap-anna or gap-ben, or somebody in between whom nobody reported.`,
    ])
    expect(await getOwnerships('gap-ben', { at: at(5) })).toMatchObject([{ roomId: 'unknown-gap', certain: false, sinceWithin: bounds }])
    expect(await getOwnerships('gap-anna', { at: at(5) })).toMatchObject([{ roomId: 'unknown-gap', certain: false, untilWithin: bounds }])
    expect(await getOwnerships('gap-ben')).toMatchObject([{ link: 'inferred', since: null, until: at(10) }])
  })

  it('reports a known owner at the exact start and end of the interval that contains a lost owner change', async () => {
    const roomAtStart = await getRoom('unknown-gap', { at: at(0) })
    expect([roomAtStart.owner, roomAtStart.uncertain]).toEqual(['gap-anna', undefined])
    const roomAtEnd = await getRoom('unknown-gap', { at: at(10) })
    expect([roomAtEnd.owner, roomAtEnd.uncertain]).toEqual(['gap-carla', undefined])
    expect(await getOwnerships('gap-anna', { at: at(0) })).toMatchObject([{ certain: true }])
    expect(await getOwnerships('gap-carla', { at: at(10) })).toMatchObject([{ certain: true }])
    expect(await getOwnerships('gap-anna', { at: at(10) })).toEqual([])
  })

  it('removes the gap from the owner trail when the missing owner change arrives', async () => {
    await sendCreate('unknown-closed', 0, 'anna')
    await sendOwnerChange('unknown-closed', 10, 'ben', 'carla')
    await sendOwnerChange('unknown-closed', 4, 'anna', 'ben')
    expect((await getRoom('unknown-closed', { at: at(5) })).owner).toBe('ben')
    expect((await getOwners('unknown-closed')).continuous).toBe(true)
  })

  it('shows an owner who appears only in the destroy callback, even if the account ID is sent as a JSON number', async () => {
    const body = `{"CallbackCommand":"Live.CallbackAfterDestroyRoom","Operator_Account":"admin","RoomId":"unknown-last","EventType":"DestroyByUser","EventTime":${t0},"RoomInfo":{"RoomName":"n","Owner_Account":144115216631667826}}`
    await world.callback(body, { command: 'Live.CallbackAfterDestroyRoom' }).expect(200)
    expect(await getRoom('unknown-last')).toMatchObject({ owner: '144115216631667826', status: 'destroyed' })
    expect(await getOwners('unknown-last')).toMatchObject({
      continuous: true,
      items: [{ to: '144115216631667826', link: 'inferred', since: null, sinceWithin: { after: null, by: at(0) }, until: at(0) }],
    })
  })

  it('reports a gap when the owner in the destroy callback differs from the last owner in the owner trail', async () => {
    await sendCreate('unknown-other', 0, 'anna')
    await sendDestroy('unknown-other', 9, { Owner_Account: 'ben', RoomName: 'Last' })
    expect(await getRoom('unknown-other')).toMatchObject({ owner: 'ben', info: { roomName: 'Last' } })
    expect(await getOwners('unknown-other')).toMatchObject({
      continuous: false,
      gaps: [{ life: 1, expected: 'anna', found: 'ben' }],
      items: [
        { to: 'anna', until: null, untilWithin: { after: at(0), by: at(9) } },
        { to: 'ben', link: 'inferred', until: at(9) },
      ],
    })
    expect(await getRoom('unknown-other', { at: at(5) })).toMatchObject({
      owner: null,
      info: { roomName: null },
      uncertain: [
        { field: 'owner', candidates: ['anna', 'ben'] },
        { field: 'roomName', candidates: ['First', 'Last'], after: at(0), by: at(9) },
      ],
    })
  })

  it('marks a field as uncertain for the period in which it may have changed if reconciliation corrected its value', async () => {
    await steps.create('unknown-look').set('Prefer', 'wait=10').expect(200)
    const before = new Date().toISOString()
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('transferOwner', 'unknown-look', { newOwner: 'ben' })
    await steps.actAtVendor('rename', 'unknown-look', { account: 'ben', roomName: 'Second' })
    const afterChanges = new Date(Date.now() + 1).toISOString()
    await new Promise((resolve) => setTimeout(resolve, 10))
    const { body } = await steps.reconcile('unknown-look')
    expect(body).toMatchObject({ owner: 'ben', info: { roomName: 'Second' } })
    const historicalRoom = await getRoom('unknown-look', { at: afterChanges })
    expect(historicalRoom).toMatchObject({ owner: null, info: { roomName: null } })
    expect(historicalRoom.uncertain.map(({ field, candidates }: { field: string; candidates: unknown }) => [field, candidates])).toEqual([
      ['owner', ['anna', 'ben']],
      ['roomName', ['First', 'Second']],
    ])
    for (const { after, by } of historicalRoom.uncertain) {
      expect(after < before && by > afterChanges).toBe(true)
    }
    expect((await getOwners('unknown-look')).items).toMatchObject([
      { to: 'anna', until: null, untilWithin: {} },
      { from: null, to: 'ben', link: 'gap', since: null, sinceWithin: {}, until: null },
    ])

    await steps.actAtVendor('dissolve', 'unknown-look', { account: 'ben' })
    const afterDissolve = new Date(Date.now() + 1).toISOString()
    await new Promise((resolve) => setTimeout(resolve, 10))
    await steps.reconcile('unknown-look').expect(200)
    await steps.setFaults()
    expect(await getRoom('unknown-look', { at: afterDissolve })).toMatchObject({
      status: null,
      uncertain: [{ field: 'status', candidates: ['active', 'destroyed'] }],
    })
    const finalTrail = await getOwners('unknown-look')
    expect(finalTrail.items.at(-1)).toMatchObject({ to: 'ben', until: null, untilWithin: {} })
    expect(finalTrail.notes.at(-1)).toMatch(/^Life 1: end of the room unknown between /)
  })

  it.each(['012', '021', '102', '120', '201', '210'])(
    'correctly orders two or three owner changes in the same millisecond when they arrive in the order %s',
    async (arrivalOrder) => {
      const links: readonly (readonly [from: string, to: string])[] = [
        ['a', 'b'],
        ['b', 'c'],
        ['c', 'd'],
      ]
      const order = arrivalOrder.split('').map(Number)
      for (const [id, count] of [
        [`unknown-tie-${arrivalOrder}-2`, 2],
        [`unknown-tie-${arrivalOrder}-3`, 3],
      ] as const) {
        await sendCreate(id, 0, 'a')
        for (const linkIndex of order.filter((link) => link < count)) {
          const [from, to] = links[linkIndex]!
          await sendOwnerChange(id, 5, from, to)
          await sendCallback('UpdateRoomInfo', 5, { RoomInfo: { RoomId: id, RoomName: `Name ${linkIndex}` } })
        }
        expect((await getRoom(id)).owner).toBe(count === 2 ? 'c' : 'd')
        expect(await getOwners(id)).toMatchObject({ continuous: true, gaps: [] })
      }
    },
  )

  it('starts the second broadcast at the end time of the first if the room is destroyed and re-created within the same second', async () => {
    await sendCreate('unknown-second', 0, 'anna')
    await sendDestroy('unknown-second', 5.3)
    await sendCreate('unknown-second', undefined, 'ben', { CreateTime: (t0 + 5000) / 1000 })
    expect(await getRoom('unknown-second', { at: at(5.1) })).toMatchObject({ life: 1, status: 'active', owner: 'anna' })
    expect(await getRoom('unknown-second')).toMatchObject({ life: 2, owner: 'ben', createdAt: at(5.3) })
    expect((await getOwners('unknown-second')).items).toMatchObject([{ until: at(5.3) }, { life: 2, since: at(5.3) }])
    const bensOwnerships = await getOwnerships('ben', { at: at(5.1) })
    expect(bensOwnerships.map(({ roomId }: { roomId: string }) => roomId)).not.toContain('unknown-second')
    const history = await eventually(
      () => steps.getHistory('unknown-second'),
      (items) => items.length === 3,
    )
    expect(history[2]).toMatchObject({ type: 'RoomCreated', occurredAt: at(5.3), life: 2 })
  })

  it('shows the requester, On-Behalf-Of user, and reason in the history only for commands sent through this service', async () => {
    await steps.create('unknown-asked').set('Prefer', 'wait=10').expect(200)
    const requester = { kind: 'apiKey', id: 'all', onBehalfOf: 'mia' }
    const change = world.api('put', '/v1/rooms/unknown-asked/owner').set('Prefer', 'wait=10').set('On-Behalf-Of', 'mia')
    await change.send({ newOwner: 'ben', reason: 'holiday' }).expect(200)
    await steps.actAtVendor('rename', 'unknown-asked', { account: 'ben', roomName: 'Other' })
    await world.sandbox.idle()
    const entries = await eventually(
      async () => (await get('/v1/rooms/unknown-asked/history', { include: 'operations' })).items,
      (items) => items.some(({ type }: { type: string }) => type === 'RoomUpdated'),
    )
    const findLastEntry = (type: string) => entries.findLast((entry: { type: string }) => entry.type === type)
    expect(findLastEntry('OwnerChanged')).toMatchObject({ requestedBy: requester, reason: 'holiday' })
    expect(findLastEntry('OwnerChangeRequested')).toMatchObject({ requestedBy: requester, reason: 'holiday' })
    expect(findLastEntry('RequestAccepted')).toMatchObject({ requestedBy: requester })
    expect(findLastEntry('RoomCreated').requestedBy).toEqual({ kind: 'apiKey', id: 'all' })
    expect(findLastEntry('RoomUpdated')).not.toHaveProperty('requestedBy')
    expect(findLastEntry('RoomUpdated')).not.toHaveProperty('reason')
  })

  it('marks the owner as unknown in the printable report and the export after a callback is lost', async () => {
    const report = await world.api('get', '/v1/audit/report').query({ roomId: 'unknown-gap' }).expect(200)
    const unknownPeriod = `unknown between ${at(0)} and ${at(10)}`
    expect(report.text).toContain(`Broadcast 1: owner ${unknownPeriod}: gap-anna or gap-ben, or somebody in between whom nobody reported.`)
    expect(report.text.replaceAll(/<.?time>/g, '').split(unknownPeriod).length - 1).toBeGreaterThanOrEqual(3)
    const ndjson = await fetch(`${world.url}/v1/audit/export?roomId=unknown-gap`, { headers: { Authorization: `Bearer ${world.secret}` } })
    expect(JSON.parse((await ndjson.text()).split('\n')[0]!).notes.filter((note) => !note.startsWith('Coverage'))).toEqual([
      `Life 1: owner ${unknownPeriod}: gap-anna or gap-ben, or somebody in between whom nobody reported.`,
    ])
    const csv = await world.api('get', '/v1/audit/export').query({ roomId: 'unknown-gap', format: 'csv' }).expect(200)
    expect(csv.text).toContain(unknownPeriod)
  })
})
