import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { createClock } from '#store'
import { createConsumerStore, createFeed } from '#feed'
import { createMemoryStore } from '../../../../store/test/support/memory-store.js'
import { buildEvent, appendEvents } from '../../fixtures.js'
import { createCallbackForwarder, forwardingStreamNames } from '../../../src/deliveries/index.js'
import { silentLogger } from '../../../../../test/support/service/test-logger.js'

const cleanups: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of cleanups.splice(0).toReversed()) {
    await close()
  }
})

/**
 * Starts a backend and a forwarder that sends callbacks to it.
 * @param getStatus Returns the response status for a request body. A 503 response asks for a delay of two seconds.
 */
const createFixture = async (getStatus: (body: string) => number, { isStarted = true } = {}) => {
  const delivered: string[] = []
  const requestTimes: number[] = []
  const server = createServer(async (request, response) => {
    const body = Buffer.concat((await Array.fromAsync(request)) as Buffer[]).toString()
    requestTimes.push(performance.now())
    response.statusCode = getStatus(body)
    if (response.statusCode === 503) {
      response.setHeader('Retry-After', '2')
    }
    if (response.statusCode === 200) {
      delivered.push(`${request.url} ${body}`)
    }
    response.end('{"ErrorCode":7}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanups.push(async () => {
    server.closeAllConnections()
    await once(server.close(), 'close')
  })
  const store = createMemoryStore()
  const { timestamp: now } = createClock()
  const { locate, locateTime: since } = createFeed({ store })
  const consumers = createConsumerStore({ store, locate, now, streams: forwardingStreamNames })
  const dependencies = { store, consumers, prefixes: ['room-'], since }
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/im?app=ours`
  const forwarding = createCallbackForwarder({ ...dependencies, urls: [url], instanceId: undefined, logger: silentLogger })
  await forwarding.register()
  if (isStarted) {
    forwarding.start()
  }
  cleanups.push(forwarding.stop)
  const record = async (room: string, body: string, id: number) => {
    const callback = {
      command: 'Live.CallbackAfterUpdateRoomInfo',
      receivedFrom: '::1',
      bodySha256: '',
      body,
      request: { query: 'Sign=a', headers: {} },
    }
    const event = buildEvent('RoomUpdated', { id: `00000000-0000-4000-8000-00000000000${id}` })
    await appendEvents(store, `room-${room}`, { ...event, metadata: { ...event.metadata, callback } })
  }
  return { delivered, requestTimes, consumers, forwarding, record, name: forwarding.targets[0]! }
}

describe('callback forwarding', () => {
  it('forwards stored callbacks in order, with their original query string', async () => {
    const { delivered, forwarding, record } = await createFixture(() => 200)
    await record('a', 'one', 1)
    await record('a', 'two', 2)
    await expect.poll(() => delivered).toEqual(['/im?app=ours&Sign=a one', '/im?app=ours&Sign=a two'])
    await expect.poll(forwarding.measureLag).toMatchObject([{ seconds: 0 }])
  })

  it('catches up with the stored callbacks without waiting for a failing room', async () => {
    const { delivered, forwarding, record } = await createFixture((body) => (body === 'bad' ? 500 : 200))
    await record('a', 'bad', 1)
    await record('b', 'one', 2)
    await record('b', 'two', 3)
    await forwarding.catchUp()
    expect(delivered).toHaveLength(2)
  })

  it('blocks only the room with a failing callback, and resumes when that callback is skipped', async () => {
    const { delivered, forwarding, record, name } = await createFixture((body) => (body === 'bad' ? 500 : 200))
    await record('a', 'bad', 1)
    await record('b', 'good', 2)
    await record('a', 'after', 3)
    await expect.poll(() => delivered.length).toBe(1)
    const listWaiting = async () => (await forwarding.list())[0]!.waiting
    await expect.poll(listWaiting).toMatchObject([{ stream: 'room-a', next: '0@room-a', answer: '500' }])
    expect(await forwarding.skip('nobody', 'now')).toBe('target')
    expect(await forwarding.skip(name, '9@room-a')).toBe('callback')
    expect(await forwarding.skip(name, '0@room-a')).toBeUndefined()
    await expect.poll(() => delivered.at(-1)).toMatch('after')
    expect(await forwarding.skip(name, 'now')).toBeUndefined()
  })

  it('does not save the last attempts again with a skip', async () => {
    const { consumers, forwarding, record, name } = await createFixture(() => 500, { isStarted: false })
    const { registration, progress, revision } = await consumers.find(name)
    const attempts = [{ eventId: '0@room-a', answer: '500' }]
    await record('a', 'bad', 1)
    await consumers.saveProgress(registration, { ...progress, standing: { attempts } }, revision)

    await forwarding.skip(name, '0@room-a')

    expect((await consumers.readHistory(registration, 10)).map(({ standing }) => standing.attempts)).toEqual([undefined, attempts])
  })

  it('pauses requests for all rooms when the target sends Retry-After', async () => {
    let requestCount = 0
    const { delivered, requestTimes, forwarding, record } = await createFixture(() => ((requestCount += 1) === 1 ? 503 : 200))
    await record('a', 'one', 1)
    // Wait until the forwarder has processed the 503 response.
    await expect.poll(async () => (await forwarding.list())[0]!.waiting).toHaveLength(1)
    await record('b', 'two', 2)
    await expect.poll(() => delivered.length).toBe(2)
    expect(requestTimes[1]! - requestTimes[0]!).toBeGreaterThanOrEqual(1_990)
  })

  it("resumes from the saved cursor's timestamp if the retention policy has removed the room that the cursor points to", async () => {
    const { delivered, consumers, forwarding, record, name } = await createFixture(() => 200)
    await record('a', 'one', 1)
    await expect.poll(() => delivered).toHaveLength(1)
    const cursor = `${Date.parse('2026-03-26T17:29:16.100Z')}.7@room-gone`
    expect(await consumers.seek(name, { position: 0n, cursor })).toMatchObject({ ok: true })
    await expect.poll(() => delivered).toEqual(['/im?app=ours&Sign=a one', '/im?app=ours&Sign=a one'])
    await record('a', 'two', 2)
    await expect.poll(() => delivered.at(-1)).toMatch('two')
    await expect.poll(async () => (await forwarding.list())[0]!.lastAnswers[0]?.callback).toBe('1@room-a')
  })

  it('never forwards a stored approval request (before-hook), even if only its body identifies the callback type', async () => {
    const { delivered, record } = await createFixture(() => 200)
    await record('a', '{"CallbackCommand":"Live.CallbackBeforeSendGift"}', 1)
    await record('a', '{"CallbackCommand":"Live.Pk.Callback\\u0042eforeInvite"}', 2)
    await record('a', '{"RoomName":"Live.CallbackBeforeSendGift"}', 3)
    await expect.poll(() => delivered.at(-1)).toMatch('RoomName')
    expect(delivered).toHaveLength(1)
  })
})

describe('forwarding, when paused', () => {
  const noop = async (): Promise<void> => undefined
  /** A delivery loop reads its target's progress as soon as it starts, so these reads count the loops that were started. */
  const setUp = async (options?: { readonly isStarted: boolean }) => {
    const { forwarding, consumers, record, delivered } = await createFixture(() => 200, options)
    return { forwarding, record, delivered, loopStarts: vi.spyOn(consumers, 'find') }
  }

  it('resumes only when the outermost nested pause ends', async () => {
    const { forwarding, loopStarts, record, delivered } = await setUp()
    await forwarding.pauseDuring(async () => {
      loopStarts.mockClear()
      await forwarding.pauseDuring(noop)
      expect(loopStarts).not.toHaveBeenCalled()
      await record('a', 'one', 1)
    })
    expect(loopStarts).toHaveBeenCalledOnce()
    await expect.poll(() => delivered).toEqual(['/im?app=ours&Sign=a one'])
  })

  it('resumes only when all overlapping pauses end, even if a task fails', async () => {
    const { forwarding, loopStarts } = await setUp()
    const secondTask = Promise.withResolvers<void>()
    const first = forwarding.pauseDuring(async () => {
      loopStarts.mockClear()
      throw new Error('failed')
    })
    const second = forwarding.pauseDuring(() => secondTask.promise)
    await expect(first).rejects.toThrow('failed')
    expect(loopStarts).not.toHaveBeenCalled()
    secondTask.resolve()
    await second
    expect(loopStarts).toHaveBeenCalledOnce()
  })

  it('defers starting the delivery loop until the pause ends', async () => {
    const { forwarding, loopStarts } = await setUp({ isStarted: false })
    await forwarding.pauseDuring(noop)
    await forwarding.pauseDuring(async () => {
      forwarding.start()
      expect(loopStarts).not.toHaveBeenCalled()
    })
    expect(loopStarts).toHaveBeenCalledOnce()
  })
})
