import { gzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

type Backend = Awaited<ReturnType<typeof startReceiver>>
const buildRenameCallback = (room: string, n: number) => ({
  CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
  EventTime: Date.now(),
  RoomInfo: { RoomId: room, RoomName: `name ${n}` },
})
const buildMemberCallback = (room: string) => ({
  CallbackCommand: 'Live.CallbackAfterMemberStateChanged',
  RoomId: room,
  EventType: 'Online',
})
const getDeliveredRoomNames = ({ deliveries }: Backend, room: string) =>
  deliveries.filter(({ body }) => body.includes(`"${room}"`)).map(({ body }) => JSON.parse(body).RoomInfo.RoomName as string)
const waitForDeliveries = (backend: Backend, text: string, times = 1) =>
  eventually(
    () => backend.deliveries.filter(({ body }) => body.includes(text)),
    ({ length }) => length >= times,
  )

describe('callback forwarding', () => {
  let world: World
  let backend: Backend
  let isDown = false
  beforeAll(async () => {
    backend = await startReceiver(() => (isDown ? 500 : 204))
    world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: `${backend.url}?app=ours`, LIVE_CALLBACK_KEEP: 'Live.CallbackAfterStartBattle' })
  })
  afterEach(() => void (isDown = false))
  afterAll(async () => {
    await world.close()
    await backend.close()
  })

  it.each([
    ['recorded', 'Live.CallbackAfterDestroyRoom'],
    ['not recorded', 'Live.CallbackAfterMemberStateChanged'],
    ['not recognized', 'Live.CallbackAfterNews'],
  ])('forwards the original query string, headers, and body of a callback that is %s', async (_, command) => {
    const body = `\uFEFF{"CallbackCommand":"${command}",  "RoomId":"as \\u0061\u2028 \u{1F600}","EventTime":${Date.now()} }\r\n`
    const response = await world
      .callback(body, { command, query: { OptPlatform: 'a b+c%' } })
      .set({ 'Content-Type': 'text/plain; charset=x', 'X-Trace': 'abc' })
      .expect(200)
    const [delivery] = await waitForDeliveries(backend, command)
    expect(delivery!.bytes).toEqual(Buffer.from(body))
    expect(delivery!.url).toBe(`/events?app=ours&${response.request.url.split('?')[1]}`)
    expect(delivery!.url).toMatch(/&Sign=\w{64}/)
    expect(delivery!.headers).toMatchObject({ 'content-type': 'text/plain; charset=x', 'x-trace': 'abc' })
  })

  it("records a mirror's copy with no-forward without forwarding it, and forwards one with another value", async () => {
    const hook = { CallbackCommand: 'Live.CallbackBeforeSendGift', RoomId: 'mirrored' }
    for (const callback of [hook, buildMemberCallback('mirrored'), buildRenameCallback('mirrored', 71)]) {
      await world.callback(callback).set('Room-Ledger-Mirror', 'no-forward').expect(200)
    }
    expect((await world.api('get', '/v1/rooms/mirrored')).body.info.roomName).toBe('name 71')

    await world.callback(buildRenameCallback('mirrored', 72)).set('Room-Ledger-Mirror', '1').expect(200)

    await waitForDeliveries(backend, '"mirrored","RoomName":"name 72"')
    expect(backend.deliveries.filter(({ body }) => body.includes('"mirrored"'))).toHaveLength(1)
  })

  it.each(['Live.CallbackAfterDestroyRoom', 'Live.CallbackAfterMemberStateChanged'])(
    'forwards a compressed %s callback without decompressing it',
    async (command) => {
      const compressedBody = gzipSync(JSON.stringify({ CallbackCommand: command, RoomId: 'packed', EventTime: Date.now() }), { level: 1 })
      const { url } = world.callback('', { command })
      const headers = { 'Content-Encoding': 'gzip', 'Content-Type': 'application/json' }
      expect((await fetch(url, { method: 'POST', body: compressedBody, headers })).status).toBe(200)
      const [delivery] = await eventually(
        () => backend.deliveries.filter(({ bytes }) => bytes.equals(compressedBody)),
        ({ length }) => length > 0,
      )
      expect(delivery!.headers['content-encoding']).toBe('gzip')
    },
  )

  it('forwards a duplicate callback only once', async () => {
    const first = buildRenameCallback('again', 1)
    for (const body of [first, first, buildRenameCallback('again', 2)]) {
      await world.callback(body).expect(200)
    }
    await waitForDeliveries(backend, 'name 2')
    expect(getDeliveredRoomNames(backend, 'again')).toEqual(['name 1', 'name 2'])
  })

  it("delivers each room's stored callbacks in order once the backend recovers, even if the service restarted during the outage", async () => {
    isDown = true
    const rooms = ['down-1', 'down-2']
    for (let n = 0; n < 5; n += 1) {
      for (const room of rooms) {
        await world.callback(buildRenameCallback(room, n)).expect(200)
      }
    }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterStartBattle', RoomId: 'down-kept' }).expect(200)
    await world.callback({ CallbackCommand: 'Live.CallbackAfterNobodyKnows', RoomId: 'down-unknown' }).expect(200)
    await waitForDeliveries(backend, 'down-')
    await world.restart()
    backend.deliveries.length = 0
    isDown = false
    for (const text of ['down-kept', 'down-unknown', 'down-1', 'down-2']) {
      await waitForDeliveries(backend, text)
    }
    for (const room of rooms) {
      const names = await eventually(
        () => [...new Set(getDeliveredRoomNames(backend, room))],
        ({ length }) => length === 5,
      )
      expect(names).toEqual([0, 1, 2, 3, 4].map((n) => `name ${n}`))
    }
  })
})

describe('the forwarder, when a backend keeps rejecting a callback', () => {
  it('blocks only the affected room, and resumes once an administrator skips the callback', async () => {
    const backend = await startReceiver(({ body }) => (body.includes('poison') ? 500 : 204))
    const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: `${backend.url}?key=hidden` })
    const getForwardStatus = async () => (await world.api('get', '/v1/forwards').expect(200)).body.items[0]
    await world.callback(buildRenameCallback('other', 1)).expect(200)
    await world.callback({ ...buildRenameCallback('bad', 1), Note: 'poison' }).expect(200)
    await world.callback(buildRenameCallback('bad', 2)).expect(200)
    await world.callback(buildRenameCallback('other', 2)).expect(200)
    await eventually(
      () => getDeliveredRoomNames(backend, 'other'),
      ({ length }) => length === 2,
    )
    const { name, url, waiting } = await eventually(getForwardStatus, (status) => status.waiting.length > 0)
    expect(url).toBe(backend.url)
    expect(waiting).toMatchObject([{ stream: 'room-bad', next: '0@room-bad', answer: '500' }])
    expect((await world.anonymous.get('/health/ready').expect(200)).text).toContain('"forwards"')
    // On a busy machine, a gauge may time out and be omitted.
    await eventually(
      async () => (await world.anonymous.get('/metrics').expect(200)).text,
      (text) => /^room_ledger_forward_waiting_seconds\{target="127\S+ [\d.]+$/m.test(text),
    )

    const skip = (target: string, callback: string) => world.api('post', `/v1/forwards/${target}/skip`).send({ callback })
    await skip(name, '7@room-nowhere').expect(400)
    await skip('nobody', 'now').expect(404)
    await world.reader('get', '/v1/forwards').expect(403)
    await skip(name, waiting[0].next).expect(200)
    await eventually(() => getDeliveredRoomNames(backend, 'bad').includes('name 2'))
    expect(await eventually(getForwardStatus, (status) => status.waiting.length === 0)).toMatchObject({ next: null })
    await world.close()
    await backend.close()
  })

  it('lets an administrator skip rejected callbacks one by one or all at once', async () => {
    const backend = await startReceiver(({ body }) => (body.includes('well') ? 204 : 500))
    const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: backend.url })
    const getForwardStatus = async () => (await world.api('get', '/v1/forwards').expect(200)).body.items[0]
    for (let room = 0; room < 40; room += 1) {
      await world.callback(buildRenameCallback(`refused-${room}`, 1)).expect(200)
    }
    const { name, waiting } = await eventually(getForwardStatus, (status) => status.waiting.length === 40)
    const skip = (callback: string) => world.api('post', `/v1/forwards/${name}/skip`).send({ callback }).expect(200)
    expect((await skip(waiting[0].next)).body.items[0].waiting).toHaveLength(39)
    await skip('now')
    backend.deliveries.length = 0
    await world.callback(buildRenameCallback('well', 1)).expect(200)
    await waitForDeliveries(backend, 'well')
    expect(await eventually(getForwardStatus, (status) => status.next === null)).toMatchObject({ waiting: [] })
    await world.close()
    await backend.close()
  })
})

describe('the forwarder, with several backends', () => {
  it("keeps delivering to other backends when one hangs or a new one is added, and tracks each backend's position separately", async () => {
    let isHanging = true
    const neverResolves = new Promise<number>(() => undefined)
    const slowBackend = await startReceiver(() => (isHanging ? neverResolves : 200))
    const [healthyBackend, addedBackend] = [await startReceiver(), await startReceiver()]
    const world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: `${slowBackend.url},${healthyBackend.url}` })
    await world.callback(buildRenameCallback('several', 1)).expect(200)
    await world.callback(buildMemberCallback('several-guests')).expect(200)
    await waitForDeliveries(healthyBackend, 'name 1')
    await waitForDeliveries(healthyBackend, 'several-guests')
    await waitForDeliveries(slowBackend, 'name 1')
    await world.restart({ LIVE_CALLBACK_FORWARD_URL: `${slowBackend.url},${healthyBackend.url},${addedBackend.url}` })
    isHanging = false
    await world.callback(buildRenameCallback('several', 2)).expect(200)
    for (const backend of [slowBackend, healthyBackend, addedBackend]) {
      await waitForDeliveries(backend, 'name 2')
    }
    expect([...new Set(getDeliveredRoomNames(slowBackend, 'several'))]).toEqual(['name 1', 'name 2'])
    expect(getDeliveredRoomNames(healthyBackend, 'several')).toEqual(['name 1', 'name 2'])
    expect(getDeliveredRoomNames(addedBackend, 'several')).toEqual(['name 2'])
    await world.close()
    for (const backend of [slowBackend, healthyBackend, addedBackend]) {
      await backend.close()
    }
  })
})
