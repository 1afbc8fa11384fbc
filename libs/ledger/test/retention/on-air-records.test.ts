import { expect, it, onTestFinished, vi } from 'vitest'
import { expectErasuresRecorded, now, openErasureFixture } from '../../../../test/support/fixtures/erasure-fixture.js'
import { appendDrafts, runRetention } from '../../../../test/support/fixtures/rewrite-fixture.js'

it("keeps the record of emptied seat events until they leave the room's on-air stream", async () => {
  const fixture = await openErasureFixture()
  const roomId = `hall${fixture.uniqueSuffix}`
  const appendSeats = (second: number, metadata = {}) =>
    appendDrafts(fixture.store, `onAir-${roomId}`, [['SeatsChanged', { roomId, seats: [] }, second, metadata]])
  const listTypesWithData = async () =>
    (await fixture.events()).filter(({ stream, type }) => stream.endsWith(roomId) && type !== 'Emptied').map(({ type }) => type)
  await appendSeats(1)
  await appendDrafts(fixture.store, `room-${roomId}`, [
    ['RoomCreated', { roomId, owner: 'anna', info: {} }, 0],
    ['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 100],
    ['RoomCreated', { roomId, owner: 'ben', info: {} }, 500],
  ])
  await runRetention(fixture, [])
  await appendDrafts(fixture.store, `room-${roomId}`, [['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 600]])
  await appendSeats(2, { occurredAt: now() })

  await runRetention(fixture, [roomId])

  expectErasuresRecorded(await fixture.events(), 5)
  expect(await listTypesWithData()).toEqual(['LivesEmptied', 'SeatsChanged', 'LivesEmptied'])

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 60 * 86_400_000, shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  await runRetention(fixture, [])

  expectErasuresRecorded(await fixture.events(), 8)
  expect(await listTypesWithData()).toEqual([])
})
