import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { getInboxPath } from '#ledger/inbox'
import { createNonRoomEvent, StoreUnavailableError, StreamAccessDeniedError, StreamDeleted, type EventStore } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { buildCreateCallback, buildMemberCallback, buildSeatsCallback } from '../../../../test/support/steps/on-air-steps.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createDataDir, giftHook, now, openIntake } from './intake-fixture.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const time = Date.now() - 3_600_000
const create = (roomId: string) => buildCreateCallback(roomId, 'anna', time)
const listStreams = (store: EventStore) => Array.fromAsync(store.readAll(), ({ stream }) => stream)

type Append = () => ReturnType<EventStore['append']>
const createStore = (options: object, intercept: (append: Append, stream: string) => ReturnType<Append>): EventStore => {
  const store = createMemoryStore(options)
  return { ...store, append: (stream, ...rest) => intercept(() => store.append(stream, ...rest), stream) }
}

describe('the callback intake', () => {
  it('does not create the inbox file while the store is healthy, even if the process pauses for over a second', async () => {
    const dataDir = createDataDir()
    const { send, start } = openIntake(dataDir)
    start(
      createStore({}, async (append) => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_200)
        await new Promise((resolve) => setTimeout(resolve, 1))
        return append()
      }),
    )

    expect(await send(create('a'))).toMatchObject({ kind: 'recorded' })
    expect(existsSync(getInboxPath(dataDir))).toBe(false)
  })

  it('has no timer that fires while no callback is pending', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'setTimeout', 'clearTimeout', 'performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const { send, start } = openIntake(createDataDir())
    start(createMemoryStore())
    await send(create('a'))
    await vi.advanceTimersByTimeAsync(1_000)

    await vi.advanceTimersToNextTimerAsync()

    expect(performance.now()).toBeGreaterThan(5_000)
  })

  it('begins to drain 200 ms after a callback has entered an empty inbox', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => void vi.useRealTimers())
    const { send, start, inbox } = openIntake(createDataDir())
    const readOldest = vi.spyOn(inbox, 'readOldest')
    start(createStore({}, () => Promise.reject(new StoreUnavailableError('down'))))
    await vi.advanceTimersByTimeAsync(1_000)

    expect(await send(create('a'))).toMatchObject({ kind: 'inbox' })
    await vi.advanceTimersByTimeAsync(200)

    expect(readOldest).toHaveBeenCalled()
  })

  it('moves callbacks to the inbox after 200 ms while an erasure locks a stream', async () => {
    const store = withRawView(await openSqliteEventStore(join(createDataDir(), 'store.db')))
    onTestFinished(() => store.close())
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const { send, start, intake, inbox } = openIntake(createDataDir())
    const [add, readOldest] = [vi.spyOn(inbox, 'add'), vi.spyOn(inbox, 'readOldest')]
    start(store)

    {
      using _lock = store.lockStream('room-a')
      // The second callback arrives while the drain waits for the lock.
      for (const [index, roomId] of ['a', 'b'].entries()) {
        const receipt = send(create(roomId))
        vi.advanceTimersByTime(250)
        expect(add).toHaveBeenCalledTimes(index + 1)
        expect(await receipt).toMatchObject({ kind: 'inbox' })
        await expect.poll(() => readOldest).toHaveBeenCalled()
      }
    }
    await intake.flush()

    expect(await listStreams(store)).toEqual(['room-a', 'room-b'])
  })

  it.each([
    ['the room index is catching up', false, 6_000, 'inbox'],
    ['a room was just rewritten', true, 1_000, 'inbox'],
    ['the room index has caught up', true, 6_000, 'recorded'],
  ])('limits the wait for SQLite to 200 ms only during maintenance (%s)', async (_state, caughtUp, msSinceRewrite, kind) => {
    const store = withRawView(await openSqliteEventStore(join(createDataDir(), 'store.db')))
    onTestFinished(() => store.close())
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const { send, start, intake } = openIntake(createDataDir())
    start(store, { recordOnAir: false, roomIndex: { status: () => ({ caughtUp }) } })
    store.invalidation.invalidate(['room-a'])
    vi.advanceTimersByTime(msSinceRewrite)

    const receipt = send(create('a'))
    vi.advanceTimersByTime(250)

    expect(await receipt).toMatchObject({ kind })
    await intake.flush()
    expect(await listStreams(store)).toEqual(['room-a'])
  })

  it('quarantines a backlog that was received for another application, even with the inbox disabled', async () => {
    const [dataDir, store] = [createDataDir(), createMemoryStore()]
    const mistaken = openIntake(dataDir, { sdkAppId: 2 })
    await mistaken.send(create('a'))
    await mistaken.close()

    const { start, intake, send } = openIntake(dataDir, { maxBytes: 0 })
    await expect(send(create('b'))).rejects.toThrow('the inbox is disabled')
    start(store)
    await intake.flush()

    expect(await listStreams(store)).toEqual(['callbackQuarantine-Live.CallbackAfterCreateRoom'])
  })
})

describe.each([{ alwaysDeduplicates: true }, { alwaysDeduplicates: false }])('the callback intake on a store with %j', (storeOptions) => {
  it('records a gift once if its append succeeded without a response, and the process restarted', async () => {
    const [dataDir, store] = [createDataDir(), createMemoryStore(storeOptions)]
    const first = openIntake(dataDir)
    first.start({ ...store, append: (...args) => store.append(...args).then(() => new Promise(() => undefined)) })
    void first.send({ CallbackCommand: giftHook }, { occurrence: 'first', isNew: true })
    await expect.poll(() => listStreams(store)).toHaveLength(1)
    await first.close()
    await store.append(`callbackKept-${giftHook}`, [createNonRoomEvent('CallbackKept', {}, now())], 'any')

    const { start, intake, inbox } = openIntake(dataDir)
    expect(inbox.backlog.waiting).toBe(1)
    start(store)
    await intake.flush()

    expect(await listStreams(store)).toHaveLength(2)
  })

  it('records a callback once if its slow append succeeds after it went to the inbox', async () => {
    const thaw = Promise.withResolvers<void>()
    const store = createStore(storeOptions, (append) => thaw.promise.then(append))
    const { send, start, intake } = openIntake(createDataDir())
    start(store)

    const receipts = await Promise.all([send(create('a')), send({ CallbackCommand: giftHook }, { occurrence: 'first', isNew: true })])
    thaw.resolve()
    await intake.flush()

    expect(receipts).toMatchObject([{ kind: 'inbox' }, { kind: 'inbox' }])
    expect((await listStreams(store)).toSorted()).toEqual([`callbackKept-${giftHook}`, 'room-a'])
  })

  it('records every callback once and in order, whichever appends fail and wherever the process restarts', async () => {
    const step = fc.record({ room: fc.constantFrom('a', 'b', 'c'), restarts: fc.boolean(), repeats: fc.boolean() })
    const faults = fc.array(fc.constantFrom('none', 'before', 'after'), { maxLength: 6 })
    const property = fc.property(fc.array(step, { minLength: 1, maxLength: 8 }), faults, async (steps, [...remainingFaults]) => {
      const store = createStore(storeOptions, async (append) => {
        const fault = remainingFaults.shift() ?? 'none'
        const result = fault === 'before' ? undefined : await append()
        return fault === 'none' ? result! : Promise.reject(new StoreUnavailableError('down'))
      })
      const dataDir = createDataDir()
      let instance = openIntake(dataDir)
      const restart = async (): Promise<void> => {
        await instance.close()
        instance = openIntake(dataDir)
        instance.start(store)
      }
      for (const [index, { room, restarts, repeats }] of steps.entries()) {
        await (restarts ? restart() : undefined)
        const body = buildSeatsCallback(room, { 0: 'anna' }, time + index)
        await Promise.all([instance.send(body), repeats && instance.send(body)])
      }
      while (instance.inbox.hasBacklog) {
        await restart()
        await new Promise((resolve) => setImmediate(resolve))
      }

      const times = await Array.fromAsync(store.readAll(), ({ metadata }) => Date.parse(String(metadata['occurredAt'])) - time)
      expect(times).toEqual([...steps.keys()])
    })
    await fc.assert(property, { numRuns: 25 })
  })

  it("keeps each room's order in a long backlog, and returns to the store under steady traffic", async () => {
    const store = createMemoryStore(storeOptions)
    const { send, start } = openIntake(createDataDir())
    let count = 0
    const sendNext = () => send(buildSeatsCallback(`room${count % 3}`, { 0: 'anna' }, time + count++))
    await Promise.all(Array.from({ length: 1_000 }, sendNext))

    start(store)
    while ((await sendNext()).kind === 'inbox') {
      expect(count).toBeLessThan(5_000)
    }

    const times = await Array.fromAsync(store.readStream('onAir-room0'), ({ metadata }) => String(metadata['occurredAt']))
    expect(times).toEqual(times.toSorted())
    expect(await listStreams(store)).toHaveLength(count)
  })

  it.each([
    ['rejects its event', /^room-bad/, new TypeError('invalid'), 'Live.CallbackAfterCreateRoom'],
    ['has lost its stream and its quarantine', /^room-bad|CreateRoom$/, new StreamDeleted('bad'), 'unwritable'],
  ])('quarantines a callback and drains the rest if the store %s', async (_, badStreams, error, quarantine) => {
    const store = createStore(storeOptions, (append, stream) => (badStreams.test(stream) ? Promise.reject(error) : append()))
    const { send, start, intake } = openIntake(createDataDir())
    await Promise.all(['a', 'bad', 'b'].map((roomId) => send(create(roomId))))

    start(store)
    await intake.flush()

    expect(await listStreams(store)).toEqual(['room-a', `callbackQuarantine-${quarantine}`, 'room-b'])
  })

  it('quarantines a member callback without its body, and drains the rest, if an ACL denies access to its room', async () => {
    const store = createMemoryStore(storeOptions)
    const { send, start, intake } = openIntake(createDataDir())
    await Promise.all([send(buildMemberCallback('denied', 'Enter', ['passer-by'], time)), send(create('b'))])

    start(
      withRawView({
        ...store,
        readStream: (stream, options) => {
          if (stream === 'room-denied') {
            throw new StreamAccessDeniedError(stream, 'Access denied')
          }
          return store.readStream(stream, options)
        },
      }),
    )
    await intake.flush()

    expect(await listStreams(store)).toEqual([expect.stringMatching(/^callbackQuarantine-/), 'room-b'])
    expect(JSON.stringify(await Array.fromAsync(store.readAll(), ({ data, metadata }) => [data, metadata]))).not.toContain('passer-by')
  })

  it('drops the callbacks that are erased during a drain, and scans the log only once', async () => {
    const erase = async (roomId: string): Promise<void> => {
      const metadata = { source: 'callback', occurredAt: new Date(time).toISOString(), actor: { id: 'erased:1' }, erasure: { id: roomId } }
      await store.append(`room-${roomId}`, [{ id: randomUUID(), type: 'RoomCreated', data: { roomId }, metadata }], 'any')
      await store.append('erasing', [createNonRoomEvent('ErasureBegun', { erasureId: roomId }, now())], 'any')
      store.invalidation.invalidate([`room-${roomId}`])
    }
    // Rooms 0 and 20 begin the first two pages.
    const store = createStore(storeOptions, async (append, stream) => {
      if (stream === 'room-0' || stream === 'room-20') {
        await erase(stream === 'room-0' ? 'a_erased:1' : 'b_erased:2')
      }
      return append()
    })
    const readAll = vi.spyOn(store, 'readAll')
    const { send, start, intake } = openIntake(createDataDir())
    const roomIds = [...Array.from({ length: 40 }, (_, index) => String(index)), 'a_anna', 'b_anna']
    await Promise.all(roomIds.map((roomId) => send(create(roomId))))

    start(store)
    await intake.flush()

    const scanCount = readAll.mock.calls.length
    expect((await listStreams(store)).filter((stream) => stream.includes('anna'))).toEqual([])
    expect(scanCount).toBe(1)
  })
})
