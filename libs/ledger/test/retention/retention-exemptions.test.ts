import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { isRoomNotFound } from '#live-engine'
import { foldRoom, readRoomEvents } from '#room'
import { erasureRequester, now, openErasureFixture } from '../../../../test/support/fixtures/erasure-fixture.js'
import { appendDrafts, beforeAppendTo, createInstance, request, runRetention } from '../../../../test/support/fixtures/rewrite-fixture.js'

const setUp = async (...owners: readonly string[]) => {
  const fixture = await openErasureFixture()
  for (const owner of owners) {
    await fixture.recordLife('hall', owner)
  }
  return { fixture, readRoom: () => Array.fromAsync(fixture.store.readStream('room-hall')), ...createInstance(fixture, fixture.store) }
}

it.each([{ roomId: 'hall' }, { account: 'ben' }, { account: 'ben', scope: 'broadcasts' } as const])(
  'leaves a room unchanged if %j is held after retention has planned to empty it',
  async (subject) => {
    for (const isInUse of [false, true]) {
      const { fixture, readRoom, holds, erasures } = await setUp('ann', 'ben', 'carla')
      await appendDrafts(fixture.store, 'room-hall', isInUse ? [['RoomCreated', { roomId: 'hall', owner: 'dora', info: {} }, 99]] : [])
      const before = await readRoom()
      await runRetention({ ...fixture, store: beforeAppendTo(fixture.store, 'erasing', () => holds.place(subject, request)) }, ['hall'])
      expect(await erasures.erase({ ...request, account: 'ben' })).toMatchObject({ refused: 'legal-hold', roomIds: ['hall'] })
      expect(await readRoom()).toEqual(before)
    }
  },
)

it('keeps a recent request and erasure notice when their room expires', async () => {
  const { fixture, readRoom, erasures } = await setUp('ann')
  const operation = { roomId: 'hall', operationId: randomUUID() }
  await appendDrafts(fixture.store, 'room-hall', [
    ['RoomUpdateRequested', { ...operation, parameters: {}, requestedBy: erasureRequester }, 0, { occurredAt: now() }],
    ['RequestRejected', { ...operation, vendor: { errorCode: 100002 } }, 0, { occurredAt: now() }],
  ])
  await erasures.erase({ ...request, account: 'ann' })
  expect([await runRetention(fixture, ['hall']), await runRetention(fixture, [])]).toEqual([1, 0])
  expect((await readRoom()).map(({ type }) => type)).toEqual([
    'Emptied',
    'Emptied',
    'RoomUpdateRequested',
    'RequestRejected',
    'SubjectErased',
    'LivesEmptied',
  ])
})

it.each(['before', 'after'])('keeps the broadcast that decided a transfer which is held %s retention has made its plan', async (moment) => {
  const { fixture, readRoom, holds } = await setUp()
  const [roomId, operationId] = ['hall', randomUUID()]
  const drafts = [
    ['RoomCreated', { roomId, owner: 'dora', info: {} }, 0],
    ['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 5],
    ['RoomCreated', { roomId, owner: 'ann', info: {} }, 10],
    ['OwnerChangeRequested', { roomId, operationId, parameters: { newOwner: 'ben' }, requestedBy: erasureRequester }, 20],
    ['RequestAccepted', { operationId, vendor: { errorCode: 0 } }, 21],
    ['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 30],
    ['RoomObserved', { roomId, exists: true, owner: 'carla' }, 50, { source: 'reconciliation', timeSource: 'observed', operationId }],
  ] as const
  await appendDrafts(
    fixture.store,
    'room-hall',
    drafts.map(([type, data, second, metadata]) => [
      type,
      data,
      second,
      { ...metadata, recordedAt: new Date(Date.UTC(2020, 0, 1, 0, 0, second)).toISOString() },
    ]),
  )
  const before = await readRoom()
  const readStatus = async () => foldRoom(readRoomEvents(await readRoom(), isRoomNotFound)).operations[0]?.status
  expect(await readStatus()).toBe('confirmed')
  const placeHold = () => holds.place({ account: 'carla', scope: 'broadcasts' }, request)

  await (moment === 'before' ? placeHold() : runRetention({ ...fixture, store: beforeAppendTo(fixture.store, 'erasing', placeHold) }, []))
  await runRetention(fixture, [])

  expect(await readStatus()).toBe('confirmed')
  expect((await readRoom()).slice(0, before.length)).toMatchObject([{ type: 'Emptied' }, { type: 'Emptied' }, ...before.slice(2)])
})
