import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { erasureRequester, now, openErasureFixture } from '../../../test/support/erasure-fixture.js'
import { appendDrafts, beforeAppendTo, createInstance, request, runRetention } from '../../../test/support/rewrite-fixture.js'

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
