import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { createClock } from '#store'
import { createConsumerStore, createFeed } from '#feed'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import { buildEvent, appendEvents } from '../fixtures.js'
import { createCallbackForwarder, forwardStreams } from '../../src/deliveries/index.js'
import { silentLogger } from '../../../../test/support/test-logger.js'

const closing: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).toReversed()) {
    await close()
  }
})

/** A backend, and a ledger that passes callbacks on to it. @param answer the status for a body; 503 asks for two seconds */
const given = async (answer: (body: string) => number, { isStarted = true } = {}) => {
  const taken: string[] = []
  const asked: number[] = []
  const server = createServer(async (request, response) => {
    const body = Buffer.concat((await Array.fromAsync(request)) as Buffer[]).toString()
    asked.push(performance.now())
    response.statusCode = answer(body)
    if (response.statusCode === 503) {
      response.setHeader('Retry-After', '2')
    }
    if (response.statusCode === 200) {
      taken.push(`${request.url} ${body}`)
    }
    response.end('{"ErrorCode":7}')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  closing.push(async () => {
    server.closeAllConnections()
    await once(server.close(), 'close')
  })
  const store = createMemoryStore()
  const { timestamp: now } = createClock()
  const { locate, locateTime: since } = createFeed({ store })
  const consumers = createConsumerStore({ store, locate, now, streams: forwardStreams })
  const parts = { store, consumers, prefixes: ['room-'], since }
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/im?app=ours`
  const forwarding = createCallbackForwarder({ ...parts, urls: [url], instanceId: undefined, logger: silentLogger })
  await forwarding.register()
  if (isStarted) {
    forwarding.start()
  }
  closing.push(forwarding.stop)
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
  return { taken, asked, consumers, forwarding, record, name: forwarding.targets[0]! }
}

describe('callbacks that are passed on', () => {
  it('given some that are recorded, then they arrive in their order, with the query that they came with', async () => {
    const { taken, forwarding, record } = await given(() => 200)
    await record('a', 'one', 1)
    await record('a', 'two', 2)
    await expect.poll(() => taken).toEqual(['/im?app=ours&Sign=a one', '/im?app=ours&Sign=a two'])
    await expect.poll(forwarding.measureLag).toMatchObject([{ seconds: 0 }])
  })

  it('given one that is never taken, then others are; it is listed, and when it is skipped, its room goes on', async () => {
    const { taken, forwarding, record, name } = await given((body) => (body === 'bad' ? 500 : 200))
    await record('a', 'bad', 1)
    await record('b', 'good', 2)
    await record('a', 'after', 3)
    await expect.poll(() => taken.length).toBe(1)
    const waiting = async () => (await forwarding.list())[0]!.waiting
    await expect.poll(waiting).toMatchObject([{ stream: 'room-a', next: '0@room-a', answer: '500' }])
    expect(await forwarding.skip('nobody', 'now')).toBe('target')
    expect(await forwarding.skip(name, '9@room-a')).toBe('callback')
    expect(await forwarding.skip(name, '0@room-a')).toBeUndefined()
    await expect.poll(() => taken.at(-1)).toMatch('after')
    expect(await forwarding.skip(name, 'now')).toBeUndefined()
  })

  it('given a backend that asks for two seconds, then it gets no request before, of any room', async () => {
    let requests = 0
    const { taken, asked, forwarding, record } = await given(() => ((requests += 1) === 1 ? 503 : 200))
    await record('a', 'one', 1)
    // The answer has come, too.
    await expect.poll(async () => (await forwarding.list())[0]!.waiting).toHaveLength(1)
    await record('b', 'two', 2)
    await expect.poll(() => taken.length).toBe(2)
    expect(asked[1]! - asked[0]!).toBeGreaterThanOrEqual(1_990)
  })

  it('given a place in a room that is not kept any longer, then it goes on with what was recorded since', async () => {
    const { taken, consumers, forwarding, record, name } = await given(() => 200)
    await record('a', 'one', 1)
    await expect.poll(() => taken).toHaveLength(1)
    const cursor = `${Date.parse('2026-03-26T17:29:16.100Z')}.7@room-gone`
    expect(await consumers.seek(name, { position: 0n, cursor })).toMatchObject({ ok: true })
    await expect.poll(() => taken).toEqual(['/im?app=ours&Sign=a one', '/im?app=ours&Sign=a one'])
    await record('a', 'two', 2)
    await expect.poll(() => taken.at(-1)).toMatch('two')
    await expect.poll(async () => (await forwarding.list())[0]!.lastAnswers[0]?.callback).toBe('1@room-a')
  })

  it('forwards an unrecorded callback', async () => {
    const { forwarding, taken } = await given(() => 200)
    forwarding.forwardUnrecorded({ query: '', headers: {}, body: 'a member entered' })
    await expect.poll(() => taken.at(-1)).toMatch('a member entered')
  })

  it('never forwards a stored before-hook, even if only its body names the command', async () => {
    const { taken, record } = await given(() => 200)
    await record('a', '{"CallbackCommand":"Live.CallbackBeforeSendGift"}', 1)
    await record('a', '{"CallbackCommand":"Live.Pk.Callback\\u0042eforeInvite"}', 2)
    await record('a', '{"RoomName":"Live.CallbackBeforeSendGift"}', 3)
    await expect.poll(() => taken.at(-1)).toMatch('RoomName')
    expect(taken).toHaveLength(1)
  })
})

describe('pausing forwarding', () => {
  const noTask = async (): Promise<void> => undefined
  /** A delivery loop reads the progress of its backend as soon as it starts, so these reads count the loops that were started. */
  const setUp = async (options?: { readonly isStarted: boolean }) => {
    const { forwarding, consumers, record, taken } = await given(() => 200, options)
    return { forwarding, record, taken, loopStarts: vi.spyOn(consumers, 'find') }
  }

  it('resumes once, after the outer of two nested pauses', async () => {
    const { forwarding, loopStarts, record, taken } = await setUp()
    await forwarding.pauseDuring(async () => {
      loopStarts.mockClear()
      await forwarding.pauseDuring(noTask)
      expect(loopStarts).not.toHaveBeenCalled()
      await record('a', 'one', 1)
    })
    expect(loopStarts).toHaveBeenCalledOnce()
    await expect.poll(() => taken).toEqual(['/im?app=ours&Sign=a one'])
  })

  it('resumes once, after the last of two overlapping pauses, even if the first one fails', async () => {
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

  it('starts one loop if pauses come before and during the start', async () => {
    const { forwarding, loopStarts } = await setUp({ isStarted: false })
    await forwarding.pauseDuring(noTask)
    await forwarding.pauseDuring(async () => {
      forwarding.start()
      expect(loopStarts).not.toHaveBeenCalled()
    })
    expect(loopStarts).toHaveBeenCalledOnce()
  })
})
