import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createConsumerStore, createFeed } from '#feed'
import { forwardingStreamNames } from '#feed/deliveries'
import { scaleCaseCount } from '../../../../../test/support/runner/random-cases.js'
import { createTestLogger, silentLogger } from '../../../../../test/support/service/test-logger.js'
import { createMemoryStore } from '../../../../store/test/support/memory-store.js'
import { createCallbackSource } from '../../../src/deliveries/forwarding/callback-source.js'
import { runDeliveryLoop } from '../../../src/deliveries/engine/delivery-loop.js'
import { getTargetSettings, registerTargets } from '../../../src/deliveries/forwarding/register-targets.js'
import { appendEvents, buildEvent } from '../../fixtures.js'
import { ForwardingModel } from './forwarding-model.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], fakeNodeBuiltins: true }))
afterEach(() => void vi.useRealTimers())

const urls = ['a', 'b', 'c']
const rooms = ['hall', 'stage']

/** The time from one start of the service to the next. */
const runArbitrary = fc.record({
  names: fc.shuffledSubarray(urls),
  /** The room of each callback. */
  callbackRooms: fc.array(fc.constantFrom(...rooms), { maxLength: 3 }),
  /** What each backend rejects throughout the run. */
  outages: fc.record(Object.fromEntries(urls.map((name) => [name, fc.constantFrom([], [], ['hall'], rooms)]))),
  /** The store fails at the end of the run, so the last callback stays in the inbox until the next start. */
  endsWithoutStore: fc.constantFrom(false, false, true),
  isKilled: fc.boolean(),
})

const now = () => {
  vi.setSystemTime(Date.now() + 1)
  return new Date().toISOString()
}

/** Runs the registration and the delivery loops of a real start, with backends in memory. */
const createService = () => {
  const store = createMemoryStore()
  const { locate, locateTime: since } = createFeed({ store })
  const deps = { store, since, prefixes: ['room-'] }
  const openConsumers = () => createConsumerStore({ store, locate, now, streams: forwardingStreamNames })
  const record = ({ number, room, receivedAt, acceptedBy }) => {
    const event = buildEvent('RoomUpdated')
    const callback = { command: 'Update', body: String(number), receivedAt, request: { query: '', headers: {}, forwardedTo: acceptedBy } }
    return appendEvents(store, `room-${room}`, { ...event, metadata: { ...event.metadata, recordedAt: now(), callback } })
  }

  const start = async (names, outages, hasInboxBacklog) => {
    const warned = []
    const logger = createTestLogger(({ msg, target }) => /waiting/.test(msg) && warned.push(target))
    const consumers = openConsumers()
    await registerTargets({ ...deps, consumers, logger, hasInboxBacklog }, names)

    const shutdown = new AbortController()
    const received = Object.fromEntries(names.map((name) => [name, []]))
    const loops = names.map(async (name) =>
      runDeliveryLoop(shutdown.signal, {
        consumers,
        registration: { name },
        source: createCallbackSource(deps, { name, ...getTargetSettings((await consumers.find(name)).registration) }),
        send: async ([{ lane, payload }]) => {
          const isRejected = outages[name].includes(lane.replace('room-', ''))
          received[name].push(...(isRejected ? [] : [Number(payload.body)]))
          return { status: isRejected ? 500 : 200 }
        },
        retryDelays: { first: 1_000, max: 1_000 },
        maxStoredAttempts: 5,
        idOf: ({ cursor }) => cursor,
        onAttempt: () => undefined,
        logger: silentLogger,
      }),
    )
    const stop = async (isKilled) => {
      await vi.advanceTimersByTimeAsync(3_000)
      if (isKilled) {
        consumers.saveProgress = async () => undefined
      }
      shutdown.abort()
      await Promise.all(loops)
    }
    return { warned, received, stop }
  }
  return { record, start }
}

const healthyRun = { callbackRooms: ['hall'], outages: { a: [], b: [], c: [] }, endsWithoutStore: false, isKilled: false }
const switchAndReturn = ['a', 'ab', 'b', 'a'].map((names) => ({ ...healthyRun, names: Array.from(names) }))

it('sends each backend what the rules for changed URLs promise, through outages and restarts', async () => {
  const property = fc.property(fc.array(runArbitrary, { minLength: 4, maxLength: 10 }), async (runs) => {
    const service = createService()
    const model = new ForwardingModel()
    let inboxCallback

    for (const [index, { names, callbackRooms, outages, endsWithoutStore, isKilled }] of runs.entries()) {
      const hasInboxBacklog = (name) => inboxCallback !== undefined && !inboxCallback.acceptedBy.includes(name)
      const { warned, received, stop } = await service.start(names, outages, hasInboxBacklog)
      expect(warned.toSorted(), `The warnings of start ${index}`).toEqual(model.start(names).toSorted())

      for (const callback of [inboxCallback ?? [], callbackRooms.map((room) => model.receive(room))].flat()) {
        await service.record({ receivedAt: now(), ...callback })
      }
      await stop(isKilled)
      if (model.mayRepeat) {
        return
      }
      for (const name of names) {
        const groupByRoom = (numbers) => Object.groupBy(numbers, (number) => model.callbacks[number].room)
        expect(groupByRoom(received[name]), `What ${name} received in run ${index}`).toEqual(
          groupByRoom(model.deliver(name, outages[name])),
        )
      }
      inboxCallback = endsWithoutStore ? { ...model.receiveInInbox('hall', outages), receivedAt: now() } : undefined
    }
  })
  await fc.assert(property, { examples: [[switchAndReturn]], numRuns: scaleCaseCount(1_000) })
})
