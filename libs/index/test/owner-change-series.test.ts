import { DatabaseSync } from 'node:sqlite'
import { expect, it, vi } from 'vitest'
import { getPageItems, openTempStore, startTestIndex, waitUntilCaughtUp } from './support/open.js'
import { at, created, observed, ownerChanged, record, roomEvent } from './support/room-events.js'

it('counts the owner changes that their list has, with one statement for each room', async () => {
  const store = await openTempStore()
  for (const roomId of ['r1', 'r2', 'r3']) {
    await record(
      store,
      roomId,
      roomEvent(created(roomId, 'anna'), 0),
      roomEvent(ownerChanged(roomId, 'anna', 'ben'), 100),
      roomEvent(observed(roomId, 'carla'), 200, { source: 'reconciliation', timeSource: 'observed' }),
      roomEvent(ownerChanged(roomId, 'carla', 'dora'), 300),
    )
  }
  const roomIndex = await startTestIndex(store)
  await waitUntilCaughtUp(roomIndex)
  const buckets = [{ key: '', from: Date.parse(at(0)), to: Date.parse(at(400)) }]
  const count = async (filter) => (await roomIndex.calculateBroadcastSeries(buckets, Date.parse(at(400)), filter))[0].ownerChanges
  const roomId = ['r1', 'r2']

  for (const account of ['anna', 'ben', 'carla', 'dora', 'nobody']) {
    const listed = getPageItems(roomIndex.listOwnerChanges({ account, limit: 100 })).filter((change) => roomId.includes(change.roomId))
    expect(await count({ owner: account, roomId }), account).toBe(listed.length)
  }
  expect(await count({ owner: 'ben', roomId })).toBe(4)
  expect(await count({ owner: ['anna', 'ben'] })).toBe(6)
  expect(await count({ roomId })).toBe(6)

  using prepare = vi.spyOn(DatabaseSync.prototype, 'prepare')
  const others = Array.from({ length: 98 }, (_, index) => `other-${index}`)
  expect(await count({ owner: ['anna', 'ben', ...others], roomId: [...roomId, ...others] })).toBe(4)
  expect(prepare.mock.calls.filter(([sql]) => sql.includes('owner_changes'))).toHaveLength(100)
})
