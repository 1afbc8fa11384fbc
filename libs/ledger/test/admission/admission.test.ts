import { randomUUID } from 'node:crypto'
import { expect, it, vi } from 'vitest'
import { createNonRoomEvent } from '#store'
import { openErasureFixture, serializeEvents } from '../../../../test/support/fixtures/erasure-fixture.js'
import { buildCreateCallback, buildDestroyCallback } from '../../../../test/support/steps/on-air-steps.js'
import { createInstance, request } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createTestReceiver } from '../callbacks/receiver.js'
import { withRawView } from '../../../../test/support/fixtures/raw-view.js'

const now = '2026-03-26T18:00:00.000Z'
const command = 'Live.CallbackAfterCreateRoom'
const eventTime = 1774546156000

const buildCreate = (RoomId: string, EventTime: number) => {
  const body = JSON.stringify({ CallbackCommand: command, RoomInfo: { RoomId, Owner_Account: 'ann' }, EventTime })
  return { command, receivedFrom: 'import', body }
}

it('recognizes an erased callback even if it was stored in the quarantine', async () => {
  const store = createMemoryStore()
  const callback = { command, body: '', roomId: 'live_erased:1', eventTime: String(eventTime) }
  const metadata = { schema: 1, recordedAt: now, source: 'callback', callback, erasure: { id: 'e1' } }
  const quarantined = { id: randomUUID(), type: 'CallbackQuarantined', data: { command, why: 'access denied' }, metadata }
  await store.append(`callbackQuarantine-${command}`, [quarantined], 'any')
  await store.append('erasing', [createNonRoomEvent('ErasureBegun', { erasureId: 'e1' }, now)], 'any')

  const callbacks = [buildCreate('live_ann', eventTime), buildCreate('live_ann', eventTime + 1), buildCreate('stage', eventTime)]
  expect(await createTestReceiver(store).receiveAll(callbacks)).toMatchObject([
    { cause: 'erased' },
    { kind: 'recorded' },
    { kind: 'recorded' },
  ])
})

it('reads nothing for a new room on a ledger without erasures', async () => {
  const store = createMemoryStore()
  const { receive } = createTestReceiver(store)
  await receive(buildCreate('first', eventTime))
  const reads = [vi.spyOn(store, 'readStream'), vi.spyOn(store, 'readAll')]

  await receive(buildCreate('second', eventTime))

  expect(reads.flatMap(({ mock }) => mock.calls)).toEqual([])
})

it('does not add to an expired room that an interrupted retention run has half moved', async () => {
  const store = createMemoryStore()
  const createdAt = Date.UTC(2020, 0, 1)
  const destroy = buildDestroyCallback('hall', createdAt + 1000)
  const create = buildCreate('hall', createdAt)
  await createTestReceiver(store).receiveAll([create, { ...create, command: destroy.CallbackCommand, body: JSON.stringify(destroy) }])
  await store.append('erasing', [createNonRoomEvent('RoomsEmptied', { erasureId: 'b1', before: now }, now)], 'any')
  const readStream = (stream, options) =>
    store.readStream(stream, stream === 'room-hall' ? { ...options, from: options?.from || 1 } : options)

  expect(await createTestReceiver(withRawView({ ...store, readStream }), { days: 30 }).receive(create)).toEqual({
    kind: 'ignored',
    cause: 'expired',
  })
})

/** Records broadcasts in a room that is named after its owner. */
const recordBroadcasts = async (count: number) => {
  const fixture = await openErasureFixture()
  const roomId = `live_${fixture.account}`
  const callbacks = Array.from({ length: count }, (_, index) => eventTime - index * 1000)
    .flatMap((time) => [buildCreateCallback(roomId, fixture.account, time), buildDestroyCallback(roomId, time + 500)])
    .map((body) => ({ command: body.CallbackCommand, receivedFrom: 'import', body: JSON.stringify(body) }))
  await createTestReceiver(fixture.store).receiveAll(callbacks)
  const erase = (store = fixture.store) => createInstance(fixture, store).erasures.erase({ ...request, account: fixture.account })
  return { ...fixture, callbacks, erase }
}

it("skips duplicates between any two writes of the ledger's first erasure", async () => {
  const { store, callbacks, erase } = await recordBroadcasts(130)
  const { receiveAll } = createTestReceiver(store)
  const kinds = new Set<string>()

  await erase({
    ...store,
    rewrite: async (replacements) => {
      const isRewritten = await store.rewrite(replacements)
      for (const { kind } of await receiveAll(callbacks)) {
        kinds.add(kind)
      }
      return isRewritten
    },
  })

  expect([...kinds]).toEqual(['duplicate'])
})

it('skips a duplicate whose event is erased between the admission check and the append', async () => {
  const { store, account, callbacks, erase, events } = await recordBroadcasts(1)
  let erasure: Promise<unknown> | undefined
  const { receive } = createTestReceiver(
    withRawView({
      ...store,
      async *readStream(stream, options) {
        if (stream.includes(account)) {
          await (erasure ??= erase())
        }
        yield* store.readStream(stream, options)
      },
    }),
  )

  expect(await receive(callbacks[1]!)).toEqual({ kind: 'duplicate', cause: 'erased' })
  expect(serializeEvents(await events())).not.toContain(account)
})

it('skips an erased callback that the index still lists under the ID that an earlier release gave it', async () => {
  const { store, callbacks, erase } = await recordBroadcasts(1)
  await erase()
  const erasedCreate = (await Array.fromAsync(store.readAll())).find(({ type }) => type === 'RoomCreated')
  const formerId = createTestReceiver(store).read(callbacks[0], now).fact.formerId()
  const readEvents = ([{ eventIds }]) => (eventIds.includes(formerId) ? [erasedCreate] : [])
  const eventIndex = { readEvents, position: () => 0n, status: () => ({ caughtUp: true }) }

  expect(await createTestReceiver(store, { eventIndex }).receive(callbacks[0])).toMatchObject({ cause: 'erased' })
})
