import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createConsumerStore, createFeed } from '#feed'
import { forwardingStreamNames, getDeliveryState, updateDeliveryState } from '#feed/deliveries'
import { createTestLogger } from '../../../../../test/support/service/test-logger.js'
import { createMemoryStore } from '../../../../store/test/support/memory-store.js'
import { createCallbackSource } from '../../../src/deliveries/forwarding/callback-source.js'
import { createStreamRetryState } from '../../../src/deliveries/engine/delivery-state.js'
import { getTargetSettings, registerTargets } from '../../../src/deliveries/forwarding/register-targets.js'
import { appendEvents, buildEvent } from '../../fixtures.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }))
afterEach(() => void vi.useRealTimers())

const now = () => {
  vi.advanceTimersByTime(1)
  return new Date().toISOString()
}

const setUp = () => {
  const store = createMemoryStore()
  const { locate, locateTime: since } = createFeed({ store })
  const openConsumers = () => createConsumerStore({ store, locate, now, streams: forwardingStreamNames })
  const consumers = openConsumers()
  const warnings = []
  const logger = createTestLogger(({ msg, target }) => /waiting|Too many/.test(msg) && warnings.push(target))
  const deps = { store, since, prefixes: ['room-'], logger }
  return {
    store,
    consumers,
    warnings,
    /** Each letter is a target. */
    start: (names: Iterable<string>, history = {}) => registerTargets({ ...deps, ...history, consumers: openConsumers() }, [...names]),
    registerAsOlderRelease: (name: string) => consumers.register({ name, from: 'now', cursor: 'start', types: undefined, createdBy: null }),
    record: (body: string, forwardedTo = []) => {
      const event = buildEvent('RoomUpdated', { id: randomUUID() })
      const callback = { command: 'Update', body, receivedAt: now(), request: { query: '', headers: {}, forwardedTo } }
      return appendEvents(store, 'room-a', { ...event, metadata: { ...event.metadata, callback } })
    },
    readPending: async (name: string) => {
      const { registration, progress } = await consumers.find(name)
      const source = createCallbackSource(deps, { name, ...getTargetSettings(registration) })
      const { items } = await source.read({ after: progress.acked, limit: 100, waitMs: 0 })
      return items.map(({ payload }) => payload.body).join('')
    },
  }
}

// One callback, numbered from 0, is recorded after each start. None is delivered.
it.each([
  [['a', 'b'], { b: '01' }, ''],
  [['a', 'b', 'b', 'c'], { c: '0123' }, ''],
  [['a', 'ab', 'ca'], { a: '012', c: '12' }, ''],
  [['a', 'b', 'a'], { a: '012' }, ''],
  [['a', 'b', 'ab'], { a: '2', b: '012' }, ''],
  [['ab', 'ba'], { a: '01', b: '01' }, ''],
  [['a', '', '', 'b'], { b: '3' }, 'a'],
  [['ab', 'a', 'ac'], { c: '2' }, 'b'],
  [['a', 'bc'], { b: '1', c: '1' }, 'a'],
  [['ab', 'c'], { c: '1' }, 'ab'],
  [['a', '', 'a'], { a: '012' }, 'a'],
  [['a', '', 'b', 'c'], { c: '23' }, 'a'],
  [['ab', 'cd', 'ad'], { a: '012', d: '12' }, 'ab'],
  [['ab', 'cd', 'ad', 'cd', 'cb', 'cd'], { c: '012345', d: '012345' }, 'ab'],
  [['ab', 'cd', 'ab', 'cb', 'cd'], { c: '01234', d: '01234' }, 'abcd'],
  [['a', '', 'b', 'a', 'b'], { b: '01234' }, 'a'],
  [['a', 'bc', 'abc', 'bcd'], { d: '0123' }, 'a'],
  [['b', 'ab', 'b', 'a'], { a: '0123' }, 'a'],
])('after the starts %j, has %j pending, and has warned of %j', async (starts, pending, warned) => {
  const { start, record, readPending, warnings } = setUp()
  for (const [index, names] of starts.entries()) {
    await start(names)
    await record(String(index))
  }

  for (const [name, bodies] of Object.entries(pending)) {
    expect(await readPending(name)).toBe(bodies)
  }
  expect(warnings.join('')).toBe(warned)
})

it('warns of a backlog in the inbox, but not of a target that has accepted everything', async () => {
  const { start, record, warnings } = setUp()
  await start('ab')
  await record('0', ['a', 'b'])

  await start('', { hasInboxBacklog: (name) => name === 'b' })

  expect(warnings).toEqual(['b'])
})

it.each([
  ['nothing', [], false, '3'],
  ['a stored callback', ['0'], false, '0123'],
  ['a callback in the inbox', [], true, '123'],
])('lets a URL that left with %s waiting return in place of another', async (_, waiting, hasInboxBacklog, pending) => {
  const { start, record, readPending, consumers } = setUp()
  await start('ab')
  for (const body of waiting) {
    await record(body)
  }
  await start('b', { hasInboxBacklog: () => hasInboxBacklog })
  await record('1')
  await record('2')
  await updateDeliveryState(consumers, 'b', (state) => ({ ...state, place: `${waiting.length + 1}@room-a` }))
  await record('3')

  await start('a')

  expect(await readPending('a')).toBe(pending)
})

it('finds that a URL left with nothing waiting, although 0.9.0 recorded only its removal', async () => {
  const { start, record, readPending, consumers } = setUp()
  await start('ab')
  await consumers.updatePushSettings('a', { state: 'removed' })
  await record('0')
  await updateDeliveryState(consumers, 'b', (state) => ({ ...state, place: '0@room-a' }))

  await start('a')

  expect(await readPending('a')).toBe('')
})

it('hands over once if two instances start together, without the delays of the old URL', async () => {
  const { start, store, consumers } = setUp()
  const later = '2999-01-01T00:00:00.000Z'
  const lane = { ...createStreamRetryState('start', now()), upTo: 0, waiting: 1, failures: 9, retryAt: later }
  await start('a')
  await updateDeliveryState(consumers, 'a', (state) => ({ ...state, by: 'other', restsUntil: later, lanes: { 'room-a': lane } }))

  await Promise.all([start('b'), start('b')])

  const state = getDeliveryState(await consumers.find('b'))
  expect(state).toEqual({ place: 'start', by: null, lanes: { 'room-a': { ...lane, failures: 1, retryAt: expect.any(String) } } })
  expect(Date.parse(state.lanes['room-a'].retryAt)).toBeLessThanOrEqual(Date.now())
  expect(await Array.fromAsync(store.readStream('forwards'), ({ data }) => data.name)).toEqual(['a', 'a', 'b'])
})

it('leaves out what the old URL accepted from the inbox, but only before its replacement', async () => {
  const { start, record, readPending } = setUp()
  await start('a')
  await record('0', ['a'])
  await start('b')
  await start('c')
  await start('ac')
  await record('1', ['a'])

  expect(await readPending('c')).toBe('1')
})

it.each([
  [true, '0'],
  [false, ''],
])("replaces an older release's target only if its last run used it (%s)", async (wasUsed, pending) => {
  const { start, record, readPending, consumers, registerAsOlderRelease } = setUp()
  await registerAsOlderRelease('a')
  await registerAsOlderRelease('b')
  await record('0')
  const previousStart = Date.parse(now())
  await updateDeliveryState(consumers, 'b', (state) => (wasUsed ? { ...state } : state))

  await start('c', { readPreviousStart: async () => previousStart })

  expect(await readPending('c')).toBe(pending)
})

it('hands a backlog to a replaced URL that returns, although that URL saved its progress last', async () => {
  const { start, record, readPending, consumers } = setUp()
  await start('ab')
  await record('0')
  await updateDeliveryState(consumers, 'a', (state) => ({ ...state, place: '0@room-a' }))
  await start('cb')

  await start('ca')

  expect(await readPending('a')).toBe('0')
})

it('warns of a target beyond the limit', async () => {
  const { start, warnings } = setUp()

  await start(Array.from({ length: 101 }, (_, index) => String(index)))

  expect(warnings).toEqual(['100'])
})
