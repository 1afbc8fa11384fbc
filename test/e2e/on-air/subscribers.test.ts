import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { startReceiver, type Delivery } from '../../support/servers/receiver.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const start = Date.now() - 3_600_000
const minute = (minutes: number): number => start + minutes * 60_000
const types = ['RoomCreated', 'SeatsChanged', 'PresenceChanged', 'RoomDestroyed']
const typesInOrder = ['RoomCreated', 'SeatsChanged', 'SeatsChanged', 'PresenceChanged', 'RoomDestroyed']

const buildBroadcast = (roomId: string) => [
  buildCreateCallback(roomId, 'anna', minute(0)),
  buildSeatsCallback(roomId, { 0: 'anna' }, minute(1)),
  buildSeatsCallback(roomId, { 1: 'ben' }, minute(2)),
  buildMemberCallback(roomId, 'Leave', ['ben'], minute(3)),
  buildDestroyCallback(roomId, minute(4)),
]
const toShortType = ({ type }: { type: string }): string => type.replace('room-ledger.', '')

describe('event delivery with on-air recording enabled', () => {
  let world: World
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  const accepted: Delivery[] = []
  /** The receiver rejects every delivery whose body contains this text. */
  let rejectedText: string | undefined
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  const readTypes = async (path: string): Promise<string[]> => (await get(path)).events.map(toShortType)
  const listAccepted = (target: string, roomId: string) =>
    accepted.filter(({ url, body }) => url.includes(target) && body.includes(`"${roomId}"`)).map(({ body }) => JSON.parse(body))

  beforeAll(async () => {
    receiver = await startReceiver((delivery) => {
      if (rejectedText !== undefined && delivery.body.includes(rejectedText)) {
        return 500
      }
      accepted.push(delivery)
      return 204
    })
    world = await createWorld({
      LIVE_RECORD_ON_AIR: 'true',
      RECONCILE_RATE: '0',
      DELIVERY_ALLOW: '127.0.0.1',
      LIVE_CALLBACK_FORWARD_URL: `${receiver.url}/forward`,
    })
    await sendCallbacks(world, ...buildBroadcast('show'))
  })
  afterAll(async () => {
    await world.close()
    await receiver.close()
  })

  it.each(['', '&roomId=show'])('includes on-air events in the feed only if the "types" parameter lists them (%s)', async (filter) => {
    expect(await readTypes(`/v1/events?after=start${filter}`)).toEqual(['RoomCreated', 'RoomDestroyed'])
    expect(await readTypes(`/v1/events?types=${types.join()}${filter}`)).toEqual(typesInOrder)
  })

  it.each(['', '&roomId=show'])('resumes from the cursor of any event, even after a restart (%s)', async (filter) => {
    const { events } = await get(`/v1/events?types=${types.join()}`)
    await world.restart()

    for (const [index, { cursor }] of events.entries()) {
      expect(await readTypes(`/v1/events?after=${cursor}&limit=1&types=${types.join()}${filter}`)).toEqual(
        typesInOrder.slice(index + 1, index + 2),
      )
    }
    expect(await readTypes(`/v1/events?after=${events[2].cursor}${filter}`)).toEqual(['RoomDestroyed'])
  })

  it('publishes on-air events with their room ID and schema', async () => {
    const { events } = await get('/v1/events?types=PresenceChanged')

    expect(events).toMatchObject([{ subject: 'show', origin: 'callback', data: { accounts: ['ben'], online: false, cause: 'Leave' } }])
    expect((await get(new URL(events[0].dataschema).pathname)).title).toBe('PresenceChanged')
  })

  it('delivers on-air events only to consumers that subscribe to their types', async () => {
    await world.api('put', '/v1/consumers/rooms').send({ from: 'start' }).expect(201)
    await world
      .api('put', '/v1/consumers/seats')
      .send({ from: 'start', types: ['SeatsChanged'] })
      .expect(201)

    expect(await readTypes('/v1/consumers/rooms/events')).toEqual(['RoomCreated', 'RoomDestroyed'])
    expect(await readTypes('/v1/consumers/seats/events')).toEqual(['SeatsChanged', 'SeatsChanged'])
  })

  it('sends no on-air events to a webhook that does not list their types', async () => {
    await world
      .api('put', '/v1/webhooks/rooms')
      .send({ url: `${receiver.url}/default`, from: 'start' })
      .expect(201)

    await eventually(() => listAccepted('/default', 'show').some(({ type }) => type.endsWith('RoomDestroyed')))
    expect(listAccepted('/default', 'show').map(toShortType)).toEqual(['RoomCreated', 'RoomDestroyed'])
    await world.api('delete', '/v1/webhooks/rooms').expect(204)
  })

  it('includes on-air events in a room\'s export only if the "types" parameter lists them, and the export passes verification', async () => {
    expect(await downloadAndVerifyExport(world, '?roomId=show')).toMatchObject({ ok: true, events: 2 })
    expect(await downloadAndVerifyExport(world, `?roomId=show&types=${types.join()}`)).toMatchObject({ ok: true, events: 5 })
  })

  it("forwards a room's lifecycle and seat callbacks in order, even if one of them fails at first", async () => {
    rejectedText = '"Index":0'
    await sendCallbacks(world, ...buildBroadcast('forwarded'))
    await eventually(async () => (await get('/v1/forwards')).items[0].waiting.length === 1)
    rejectedText = undefined

    const listStored = () => listAccepted('/forward', 'forwarded').filter((body) => !body.MemberList)
    await eventually(() => listStored().length === 4)
    expect(listStored()).toEqual(buildBroadcast('forwarded').filter((body) => !('MemberList' in body)))
  })

  it("holds back a room's later events when a webhook rejects an on-air event, and resumes in order once that event is skipped", async () => {
    rejectedText = '"index":0'
    await world
      .api('put', '/v1/webhooks/all')
      .send({ url: `${receiver.url}/hook`, types, roomId: 'show', from: 'start' })
      .expect(201)
    await eventually(() => receiver.deliveries.some(({ body }) => body.includes('"index":0')))
    expect(listAccepted('/hook', 'show').map(toShortType)).toEqual(['RoomCreated'])

    const { events } = await get('/v1/events?roomId=show&types=SeatsChanged')
    expect((await world.api('post', '/v1/webhooks/all/skip').send({ cursor: events[0].cursor })).ok).toBe(true)

    await eventually(() => listAccepted('/hook', 'show').some(({ type }) => type.endsWith('RoomDestroyed')))
    const uniqueEvents = new Map(listAccepted('/hook', 'show').map((event) => [event.id, event]))
    expect([...uniqueEvents.values()].map(toShortType)).toEqual(typesInOrder.toSpliced(1, 1))
  })
})
