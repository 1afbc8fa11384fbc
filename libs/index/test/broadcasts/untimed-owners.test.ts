import { expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { getPageItems, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import { created, destroyed, ownerChanged, record, roomEvent } from '../support/room-events.js'

it('finds the broadcast of an owner who is known only as a predecessor, also after a late fact has renumbered it', async () => {
  const store = createMemoryStore()
  const roomIndex = await startTestIndex(store)
  const listLives = async (owner: string): Promise<readonly number[]> => {
    await waitUntilCaughtUp(roomIndex)
    return getPageItems(roomIndex.listBroadcasts({ limit: 9, owner })).map(({ life }) => life)
  }
  await record(store, 'show', roomEvent(ownerChanged('show', 'anna', 'staff'), 500), roomEvent(destroyed('show'), 600))
  expect(await listLives('anna')).toEqual([1])

  await record(store, 'show', roomEvent(created('show', 'ben'), 0), roomEvent(destroyed('show'), 100))

  expect(await listLives('anna')).toEqual([2])
  expect(await listLives('ben')).toEqual([1])
  expect(await listLives('carla')).toEqual([])
})
