import { describe, expect, it } from 'vitest'
import { createCallbackReader } from '#live-engine'
import { createNonRoomEvent, type EventStore } from '#store'
import { buildCreateCallback, buildMemberCallback, buildSeatsCallback } from '../../../../test/support/steps/on-air-steps.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createDataDir, giftHook, now, openIntake } from './intake-fixture.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const time = Date.now() - 3_600_000
const gift = { CallbackCommand: giftHook }

describe('a drain by a process that neither keeps callbacks nor records who is on air', () => {
  const bodies = [
    gift,
    buildMemberCallback('a', 'Enter', ['anna', 'passer-by'], time),
    { ...buildCreateCallback('a', 'anna', time), Operator_Account: 'admin' },
    buildSeatsCallback('a', { 0: 'ben' }, time),
  ]
  const drain = async ({ start, intake }: ReturnType<typeof openIntake>) => {
    const store = createMemoryStore()
    start(store, { recordOnAir: false, read: createCallbackReader({ sdkAppId: 1, adminAccount: 'other', isPlausible: () => true }) })
    await intake.flush()
    return Array.fromAsync(store.readAll())
  }
  const expected = [{ type: 'CallbackKept' }, { type: 'RoomCreated' }, { data: { accounts: ['anna'] } }, { type: 'SeatsChanged' }]

  it('uses the settings under which each callback was accepted', async () => {
    const instance = openIntake(createDataDir())
    await Promise.all(bodies.map((body) => instance.send(body)))

    const events = await drain(instance)

    expect(events).toMatchObject(expected)
    expect(events[1]!.metadata['actor']).toEqual({ kind: 'apiClient', id: 'admin' })
  })

  it('records the entries of 0.3.0, which have no settings', async () => {
    const instance = openIntake(createDataDir())
    const callbacks = bodies.map((body) => ({
      command: body.CallbackCommand,
      body: JSON.stringify(body),
      receivedFrom: '::1',
      receivedAt: now(),
    }))
    await Promise.all(callbacks.map((callback) => instance.inbox.add({ sdkAppId: 1, callback })))

    expect(await drain(instance)).toMatchObject(expected)
  })
})

describe('a drain into a long stream of gifts, on a store that does not always deduplicate', () => {
  const stream = `callbackKept-${giftHook}`
  const storedCount = 2_000
  const eventIndex = { position: () => BigInt(storedCount), indexOf: () => undefined }

  it.each([
    ['were recorded long before the backlog', new Date(time).toISOString(), undefined],
    ['the event index has', now(), eventIndex],
  ])('does not read the gifts that %s', async (_, recordedAt, index) => {
    const store = createMemoryStore({ alwaysDeduplicates: false })
    await store.append(
      stream,
      Array.from({ length: storedCount }, () => createNonRoomEvent('CallbackKept', {}, recordedAt)),
      'any',
    )
    let readCount = 0
    const readStream: EventStore['readStream'] = async function* (...args) {
      for await (const event of store.readStream(...args)) {
        readCount += 1
        yield event
      }
    }
    const { send, start, intake } = openIntake(createDataDir())
    await Promise.all(['a', 'b', 'c'].flatMap((id) => [send(gift, { occurrence: id }), send(buildCreateCallback(id, 'anna', time))]))

    start(withRawView({ ...store, readStream }), { eventIndex: index })
    await intake.flush()

    expect(store.peekRevision(stream) + 1).toBe(storedCount + 3)
    expect(readCount).toBeLessThan(10)
  })
})
