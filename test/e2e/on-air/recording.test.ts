import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildCreateCallback,
  describePeriods,
  buildDestroyCallback,
  buildMemberCallback,
  memberCommand,
  buildSeatsCallback,
  seatsCommand,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const start = Date.now() - 3_600_000
const minute = (minutes: number): number => start + minutes * 60_000

describe('on-air recording', () => {
  let world: World
  let backend: Awaited<ReturnType<typeof startReceiver>>
  const send = (...bodies: readonly object[]) => sendCallbacks(world, ...bodies)
  const readEvents = (roomId: string) => world.store.events(`onAir-${roomId}`)
  const readData = async (roomId: string) => (await readEvents(roomId)).map(({ data }) => data)
  const countForwarded = (body: object): number => backend.deliveries.filter((delivery) => delivery.body === JSON.stringify(body)).length

  beforeAll(async () => {
    backend = await startReceiver()
    world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0', LIVE_CALLBACK_FORWARD_URL: backend.url })
  })
  afterAll(async () => {
    await world.close()
    await backend.close()
  })

  it("shows an on-air period as soon as its callback arrives, without changing the room's ETag", async () => {
    await send(buildCreateCallback('show', 'anna', minute(0)))
    const { headers } = await world.api('get', '/v1/rooms/show').expect(200)

    await send(buildSeatsCallback('show', { 0: 'anna', 1: null }, minute(1)), buildMemberCallback('show', 'Leave', ['anna'], minute(31)))

    expect(await describePeriods(world, 'show', start)).toEqual(['anna 1-31 offline'])
    await world.api('get', '/v1/rooms/show').set('If-None-Match', headers['etag']!).expect(304)
  })

  it('never creates a room', async () => {
    await send(buildSeatsCallback('conference', { 0: 'anna' }, minute(1)))

    expect(await readEvents('conference')).toHaveLength(1)
    await world.api('get', '/v1/rooms/conference').expect(404)
  })

  it("does not store viewers' accounts or the raw body of a member callback", async () => {
    await send(buildCreateCallback('mixed', 'anna', minute(0)), buildMemberCallback('mixed', 'Enter', ['viewer-1', 'anna'], minute(1)))

    const [event] = await readEvents('mixed')
    expect(event!.data).toEqual({ roomId: 'mixed', accounts: ['anna'], online: true, cause: 'Enter' })
    expect(event!.metadata).not.toHaveProperty('callback')
    expect(JSON.stringify((await world.store.events('')).map(({ data, metadata }) => [data, metadata]))).not.toContain('viewer-1')
  })

  it('records a buffered member callback once a late seat callback shows that the account had a seat', async () => {
    await send(buildCreateCallback('late', 'anna', minute(0)), buildMemberCallback('late', 'Leave', ['ben', 'viewer-2'], minute(9)))
    await send(buildSeatsCallback('late', { 1: 'ben' }, minute(2)))

    expect(await describePeriods(world, 'late', start)).toEqual(['ben 2-9 offline'])
  })

  it('detects duplicates per account, and recognizes participants after a restart', async () => {
    const seats = buildSeatsCallback('twice', { 1: 'ben' }, minute(1))
    await send(buildCreateCallback('twice', 'anna', minute(0)), seats, buildMemberCallback('twice', 'Leave', ['anna'], minute(5)))
    await world.restart()

    await world.callback(JSON.stringify(seats, null, 2), { command: seatsCommand }).expect(200)
    await send(buildMemberCallback('twice', 'Leave', ['ben', 'anna'], minute(5)), buildMemberCallback('twice', 'Leave', ['ben'], minute(5)))

    expect((await readData('twice')).map((data) => data['accounts'])).toEqual([undefined, ['anna'], ['ben']])
  })

  it('preserves every digit of a numeric account ID, and accepts integers that are sent as strings', async () => {
    const body = `{"RoomId":42,"SeatList":[{"Index":"3","Member_Account":144115188075855873},{"Index":4,"Member_Account":""}],"EventTime":"${minute(1)}"}`
    await world.callback(body, { command: seatsCommand }).expect(200)

    const seats = [
      { index: 3, account: '144115188075855873' },
      { index: 4, account: null },
    ]
    expect(await readData('42')).toEqual([{ roomId: '42', seats }])
  })

  it('uses the receipt time for a member callback with an implausible timestamp, and still detects duplicates', async () => {
    const report = buildMemberCallback('future', 'Leave', ['anna'], minute(600))
    await send(buildCreateCallback('future', 'anna', minute(0)), report, report)

    const metadata = (await readEvents('future')).map((event) => event.metadata)
    expect(metadata).toMatchObject([{ timeSource: 'received', claimedAt: new Date(minute(600)).toISOString() }])
  })

  it("quarantines invalid callbacks, but omits any body that may contain a viewer's account", async () => {
    const badSeats = { ...buildSeatsCallback('invalid', {}, minute(1)), SeatList: [{ Index: 0, Member_Account: {} }] }
    const aboutOwner = { ...buildMemberCallback('invalid', 'Leave', ['anna'], minute(2)), EventType: 'Away' }
    const aboutViewer = { ...buildMemberCallback('invalid', 'Leave', ['viewer-3'], minute(2)), EventType: 'Away' }
    await send(buildCreateCallback('invalid', 'anna', minute(0)), badSeats, aboutOwner, aboutViewer)

    const { body } = await world.api('get', '/v1/quarantine').expect(200)
    expect(body.items).toMatchObject([
      { command: seatsCommand, callback: { body: JSON.stringify(badSeats) } },
      { command: memberCommand, callback: { body: JSON.stringify(aboutOwner) } },
      { command: memberCommand, why: 'EventType must be Online or Offline', callback: { body: '' } },
    ])
    expect(await readEvents('invalid')).toEqual([])
    await eventually(() => [badSeats, aboutOwner, aboutViewer].every((invalid) => countForwarded(invalid) === 1))
  })

  it('quarantines a member callback and discards its body if the accounts in it cannot be identified', async () => {
    const valid = buildMemberCallback('unclear', 'Leave', ['anna'], minute(2))
    const aboutViewer = buildMemberCallback('unclear', 'Leave', ['viewer-6'], minute(2))
    const bodies = [
      JSON.stringify({ ...valid, MemberList: 'viewer-6' }),
      JSON.stringify({ ...valid, MemberList: undefined, Members: ['viewer-6'] }),
      JSON.stringify({ ...valid, EventType: 'Away', Operator_Account: 'viewer-6' }),
      JSON.stringify({ ...aboutViewer, CallbackCommand: seatsCommand }),
      JSON.stringify([aboutViewer]),
      JSON.stringify(aboutViewer).replace('{', '{"RoomId":"unclear",'),
    ]
    await send(buildCreateCallback('unclear', 'anna', minute(0)))
    for (const body of bodies) {
      await world.callback(body, { command: memberCommand }).expect(200)
    }
    await world.callback({ ...aboutViewer, EventTime: minute(3) }, { command: seatsCommand }).expect(200)

    const { body } = await world.api('get', '/v1/quarantine').expect(200)
    expect(body.items.map(({ why }: { why: string }) => why)).toEqual(
      expect.arrayContaining(['MemberList is required', 'not a JSON object']),
    )
    expect(JSON.stringify((await world.store.events('')).map(({ data, metadata }) => [data, metadata]))).not.toContain('viewer-6')
    await eventually(() => bodies.every((sent) => backend.deliveries.some((delivery) => delivery.body === sent)))

    const replay = await world.api('post', `/v1/quarantine/${body.items.at(-1).eventId}/replay`).expect(422)
    expect(replay.body.detail).toContain('its body is not stored')
  })

  it('forwards a duplicate seat callback only once, but forwards every copy of a member callback', async () => {
    const seats = buildSeatsCallback('forwarded', { 0: 'anna' }, minute(1))
    const member = buildMemberCallback('forwarded', 'Leave', ['anna'], minute(2))
    const end = buildDestroyCallback('forwarded', minute(3))
    await send(buildCreateCallback('forwarded', 'anna', minute(0)), seats, seats, member, member, end)

    await eventually(() => countForwarded(end) === 1 && countForwarded(seats) > 0 && countForwarded(member) === 2)
    expect(countForwarded(seats)).toBe(1)
  })

  it('also stores the raw callbacks listed in LIVE_CALLBACK_KEEP, and forwards each of them once', async () => {
    await world.restart({ LIVE_CALLBACK_KEEP: `${seatsCommand},${memberCommand}` })
    const seats = buildSeatsCallback('kept', { 0: 'anna' }, minute(1))
    const member = buildMemberCallback('kept', 'Leave', ['anna', 'viewer-4'], minute(2))
    const last = buildMemberCallback('kept', 'Leave', ['viewer-5'], minute(3))
    await send(buildCreateCallback('kept', 'anna', minute(0)), seats, member, member, last)

    expect(await describePeriods(world, 'kept', start)).toEqual(['anna 1-2 offline'])
    expect((await world.store.events('callbackKept-')).map(({ data }) => data)).toEqual(
      [seatsCommand, memberCommand, memberCommand].map((command) => ({ command })),
    )
    await eventually(() => countForwarded(last) === 1 && countForwarded(seats) > 0)
    expect([countForwarded(seats), countForwarded(member)]).toEqual([1, 1])
  })

  it('records nothing if LIVE_RECORD_ON_AIR is off', async () => {
    await world.restart({ LIVE_RECORD_ON_AIR: '' })
    await send(
      buildCreateCallback('off', 'anna', minute(0)),
      buildSeatsCallback('off', { 0: 'anna' }, minute(1)),
      buildMemberCallback('off', 'Leave', ['anna'], minute(2)),
    )

    expect(await readEvents('off')).toEqual([])
  })
})
