import { once } from 'node:events'
import { request as httpRequest } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import type { StoredEvent } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

type Backend = Awaited<ReturnType<typeof startReceiver>>
type Respond = NonNullable<Parameters<typeof startReceiver>[0]>

const giftCommand = 'Live.CallbackBeforeSendGift'
const approval = '{"ActionStatus":"OK","ErrorInfo":"","ErrorCode":0}'
const decline = '{"ActionStatus":"OK","ErrorInfo":"balance too low","ErrorCode":102100}'
const buildGiftCallback = (roomId: string) => ({ CallbackCommand: giftCommand, RoomId: roomId, GiftWater: { GiftId: 'rose', Count: 1 } })

/** Uses fetch, because a relayed response does not have to match the OpenAPI document. */
const send = async (world: World, body: object | string, command = giftCommand): Promise<{ status: number; body: string }> => {
  const { url } = world.callback('', { command })
  const response = await fetch(url, { method: 'POST', body: typeof body === 'string' ? body : JSON.stringify(body) })
  return { status: response.status, body: await response.text() }
}

const readStored = async (world: World, marker: string): Promise<StoredEvent[]> => {
  const events = await world.store.events('callback')
  return events.filter(({ metadata }) => JSON.stringify(metadata['callback'] ?? '').includes(marker))
}
const waitForStored = (world: World, marker: string, count: number): Promise<StoredEvent[]> =>
  eventually(
    () => readStored(world, marker),
    ({ length }) => length >= count,
  )
const countRequests = ({ deliveries }: Backend, marker: string): number => deliveries.filter(({ body }) => body.includes(marker)).length

/**
 * Extends the relay's timeout to a minute until the result is disposed, because a busy machine can take longer than 1.9 s. Only a timeout
 * of exactly 1.9 s is extended, so the tests still fail if the relay gives up sooner.
 */
const extendRelayTimeout = (): Disposable => {
  const realSetTimeout = setTimeout
  return vi
    .spyOn(globalThis, 'setTimeout')
    .mockImplementation((run, delayMs, ...args) => realSetTimeout(run, delayMs === 1_900 ? 60_000 : delayMs, ...args))
}

describe('a service that forwards before-hooks to a backend', () => {
  let world: World
  let firstBackend: Backend
  let secondBackend: Backend
  let respond: Respond
  let extendedTimeout: Disposable
  beforeAll(async () => {
    firstBackend = await startReceiver((...request) => respond(...request))
    secondBackend = await startReceiver(({ body }) => (body.includes('CallbackBefore') ? 500 : 204))
    world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: `${firstBackend.url},${secondBackend.url}`, LIVE_CALLBACK_KEEP: giftCommand })
  })
  beforeEach(() => {
    respond = () => ({ status: 200, body: decline })
    extendedTimeout = extendRelayTimeout()
  })
  afterEach(() => extendedTimeout[Symbol.dispose]())
  afterAll(async () => {
    await world.close()
    await firstBackend.close()
    await secondBackend.close()
  })

  it.each([
    [200, decline],
    [200, ''],
    [204, ''],
    [403, 'Forbidden'],
    [500, approval],
    [503, '<html>down</html>'],
  ])("returns the backend's response (status %i, body %j) to the vendor and stores it", async (status, body) => {
    const roomId = `relay-${status}-${body.length}`
    respond = () => ({ status, body })
    expect(await send(world, buildGiftCallback(roomId))).toEqual({ status, body })
    const [event] = await waitForStored(world, roomId, 1)
    expect(event!.data).toEqual({ command: giftCommand, response: { status, body } })
  })

  it("returns the backend's rejection to the vendor even if the backend takes 1.6 s to respond", async () => {
    respond = () => sleep(1_600, { status: 200, body: decline })
    expect(await send(world, buildGiftCallback('slow'))).toEqual({ status: 200, body: decline })
  })

  it('responds with 504 when the target does not respond in time', async () => {
    extendedTimeout[Symbol.dispose]()
    respond = () => new Promise(() => undefined)
    const { body, text } = await world.callback(buildGiftCallback('hanging')).expect(504)
    expect(body.type).toBe('/problems/forward-target-timeout')
    const [event] = await waitForStored(world, 'hanging', 1)
    expect(event!.data['response']).toEqual({ status: 504, body: text })
  })

  it('responds with 502 when the target is down', async () => {
    await firstBackend.stopListening()
    const response = await Promise.resolve(world.callback(buildGiftCallback('down'))).finally(firstBackend.resumeListening)
    expect(response.body).toMatchObject({ status: 502, type: '/problems/forward-target-unreachable' })
  })

  it('does not depend on an idle connection, which the backend may be closing', async () => {
    respond = ({ isConnectionReused }) => (isConnectionReused ? 'reset' : { status: 200, body: approval })
    const responses = await Array.fromAsync([1, 2, 3], () => send(world, buildGiftCallback('idle')))
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 200])
  })

  it('records that the vendor had left before the backend approved the gift', async () => {
    const vendorRequest = httpRequest(world.callback('', { command: giftCommand }).url, { method: 'POST' }).on('error', () => undefined)
    respond = async () => {
      await new Promise((resolve) => vendorRequest.once('close', resolve).destroy())
      return { status: 200, body: approval }
    }
    vendorRequest.end(JSON.stringify(buildGiftCallback('abandoned')))

    const [event] = await waitForStored(world, 'abandoned', 1)
    expect(event!.data['response']).toEqual({ status: 200, body: approval, senderGone: true })
  })

  it('does not resend a hook when its connection is reset', async () => {
    respond = () => 'reset'
    expect((await send(world, buildGiftCallback('reset'))).status).toBe(502)
    expect(countRequests(firstBackend, '"reset"')).toBe(1)
  })

  it('sends concurrent hooks without queueing them behind each other', async () => {
    const count = 50
    const allArrived = Promise.withResolvers<void>()
    respond = async () => {
      if (countRequests(firstBackend, 'concurrent') === count) {
        allArrived.resolve()
      }
      await allArrived.promise
      return { status: 200, body: decline }
    }
    const responses = await Promise.all(Array.from({ length: count }, () => send(world, buildGiftCallback('concurrent'))))
    expect(responses).toEqual(Array.from({ length: count }, () => ({ status: 200, body: decline })))
  })

  it('sends every kind of before-hook to each target exactly once', async () => {
    const hooks: [marker: string, queryCommand: string, body: string][] = [
      ['once-kept', giftCommand, JSON.stringify(buildGiftCallback('once-kept'))],
      ['once-message', 'Group.CallbackBeforeSendMsg', '{"CallbackCommand":"Group.CallbackBeforeSendMsg","GroupId":"once-message"}'],
      ['once-unknown', 'Live.Pk-2.CallbackBeforeInvite', '{"CallbackCommand":"Live.Pk-2.CallbackBeforeInvite","RoomId":"once-unknown"}'],
      ['once-array', giftCommand, '["once-array","CallbackBefore"]'],
      ['once-body-only', '', JSON.stringify(buildGiftCallback('once-body-only'))],
      ['once-mismatch', 'Live.CallbackAfterDestroyRoom', JSON.stringify(buildGiftCallback('once-mismatch'))],
    ]
    for (const [, command, body] of hooks) {
      expect(await send(world, body, command)).toEqual({ status: 200, body: decline })
    }
    await waitForStored(world, 'once-', 5)
    // Other unrecorded callbacks are retried after 3 s.
    await sleep(3_500)
    for (const [marker] of hooks) {
      expect([marker, countRequests(firstBackend, marker), countRequests(secondBackend, marker)]).toEqual([marker, 1, 1])
    }
  })

  it('rejects a body that is not JSON without forwarding it', async () => {
    expect((await send(world, 'not-json')).status).toBe(400)
    expect(countRequests(firstBackend, 'not-json')).toBe(0)
  })

  it('relays a compressed response and stores it decompressed', async () => {
    respond = () => ({ status: 200, headers: { 'Content-Encoding': 'gzip' }, body: gzipSync(decline) })
    expect(await send(world, buildGiftCallback('compressed'))).toEqual({ status: 200, body: decline })
    const [event] = await waitForStored(world, 'compressed', 1)
    expect(event!.data['response']).toEqual({ status: 200, body: decline })
  })

  it('still relays hooks when regular callbacks have reached their concurrency limit', async () => {
    const otherCallback = { CallbackCommand: 'Live.CallbackAfterStartBattle' }
    const { url } = world.callback(otherCallback)
    // Each unfinished upload reserves 256 KiB of the 32 MiB limit.
    const uploads = Array.from({ length: 130 }, () => httpRequest(url, { method: 'POST', headers: { 'Content-Length': 256 * 1024 } }))
    try {
      for (const upload of uploads) {
        upload.on('error', () => undefined).flushHeaders()
      }
      // A rejected upload shows that the limit is reached. A callback sent earlier could keep the last upload from getting its slot.
      await Promise.any(uploads.map((upload) => once(upload, 'response')))
      expect((await send(world, otherCallback, otherCallback.CallbackCommand)).status).toBe(503)
      expect(await send(world, buildGiftCallback('overloaded'))).toEqual({ status: 200, body: decline })
    } finally {
      for (const upload of uploads) {
        upload.destroy()
      }
    }
  })

  it("erases an account that appears only in the backend's stored response", async () => {
    respond = () => ({ status: 200, body: String.raw`{"ErrorCode":102100,"ErrorInfo":"blocked by\nzelda"}` })
    await send(world, buildGiftCallback('erasure'))
    await waitForStored(world, 'erasure', 1)
    await world.api('post', '/v1/erasures').send({ account: 'zelda', mentions: 'replace', reason: 'requested by the user' }).expect(202)
    expect(JSON.stringify((await world.store.events('callback')).map(({ data }) => data))).not.toContain('zelda')
  })

  it('relays and stores a hook that is in flight at shutdown', async () => {
    respond = () => sleep(500, { status: 200, body: decline })
    const response = send(world, buildGiftCallback('shutdown'))
    await expect.poll(() => countRequests(firstBackend, 'shutdown'), { interval: 5 }).toBe(1)
    await world.restart()
    expect(await response).toEqual({ status: 200, body: decline })
    expect(await readStored(world, 'shutdown')).toMatchObject([{ data: { response: { status: 200, body: decline } } }])
  })
})

describe('a service that has no backend for before-hooks', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ LIVE_CALLBACK_KEEP: giftCommand })
  })
  afterAll(() => world.close())

  it('stores identical gift callbacks as separate events, each with the response that the vendor received', async () => {
    await Promise.all([1, 2, 3].map(() => world.callback(buildGiftCallback('identical')).expect(200, approval)))
    await world.restart()
    const events = await readStored(world, 'identical')
    expect(events.map(({ data }) => data['response'])).toEqual([1, 2, 3].map(() => ({ status: 200, body: approval })))
  })

  it('stores a quarantined hook once, with its original response, even if it is replayed twice', async () => {
    const command = 'Live.CallbackBeforeTakeSeat'
    const hook = { CallbackCommand: command, RoomId: 'replayed' }
    await world.callback(hook).expect(200)
    await world.callback(hook).expect(200)
    await world.restart({ LIVE_CALLBACK_KEEP: `${giftCommand},${command}` })
    const quarantined = await readStored(world, 'replayed')
    for (const { id } of [...quarantined, ...quarantined]) {
      await world.api('post', `/v1/quarantine/${id}/replay`).expect(200)
    }
    const storedEvents = await world.store.events(`callbackKept-${command}`)
    expect(storedEvents.map(({ data }) => data['response'])).toEqual([1, 2].map(() => ({ status: 200, body: approval })))
  })

  it('treats imported hooks as duplicates only if they have the same content and line number', async () => {
    const line = JSON.stringify({ body: buildGiftCallback('imported'), receivedAt: '2026-03-26T17:29:16.000Z' })
    const importLines = (body: object) => world.api('post', '/v1/callbacks/import').send(body)
    await importLines({ lines: [line, line] }).expect(200)
    await importLines({ lines: [line, line] }).expect(200)
    expect(await readStored(world, 'imported')).toHaveLength(2)
    await importLines({ lines: [line, line], lineNumbers: [2, 3] }).expect(200)
    expect(await readStored(world, 'imported')).toHaveLength(3)
    await importLines({ lines: [line, line], lineNumbers: [4] }).expect(400)
  })
})
