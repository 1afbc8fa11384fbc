import { expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { getPageItems, startTestIndex, waitUntilCaughtUp } from '../support/open.js'
import { created, destroyed, ownerChanged, record, roomEvent } from '../support/room-events.js'

it("sorts by an owner's own time, and keeps a live broadcast in its place between pages", async () => {
  const store = createMemoryStore()
  const roomIndex = await startTestIndex(store)
  await record(
    store,
    'handed-over',
    roomEvent(created('handed-over', 'anna'), 0),
    roomEvent(ownerChanged('handed-over', 'anna', 'ben'), 100),
  )
  await record(store, 'ended', roomEvent(created('ended', 'anna'), 0), roomEvent(destroyed('ended'), 500))
  await record(store, 'live', roomEvent(created('live', 'anna'), 600))
  await waitUntilCaughtUp(roomIndex)
  const [ended, live] = ['ended', 'live'].map((roomId) => getPageItems(roomIndex.listBroadcasts({ limit: 1, roomId }))[0])
  const now = Date.parse(live.startedAt) + ended.seconds * 500
  const request = { owner: 'anna', sort: '-countedSeconds' }

  const first = roomIndex.listBroadcasts({ ...request, limit: 1 }, now)
  const rest = roomIndex.listBroadcasts({ ...request, limit: 9, cursor: first.nextCursor }, now + 86_400_000)

  expect([first, rest].flatMap(getPageItems).map(({ roomId }) => roomId)).toEqual(['ended', 'live', 'handed-over'])
})

it.for([
  ['ends', destroyed('live'), '-countedSeconds', ['long', 'live', 'short']],
  ['changes hands', ownerChanged('live', 'anna', 'ben'), '-countedSeconds', ['long', 'live', 'short']],
  ['ends', destroyed('live'), 'countedSeconds', ['short', 'live', 'long']],
])('lists a broadcast once if it %s between two pages (%#)', async ([, change, sort, roomIds]) => {
  const store = createMemoryStore()
  const roomIndex = await startTestIndex(store)
  await record(store, 'short', roomEvent(created('short', 'anna'), 0), roomEvent(destroyed('short'), 100))
  await record(store, 'long', roomEvent(created('long', 'anna'), 0), roomEvent(destroyed('long'), 500))
  await record(store, 'live', roomEvent(created('live', 'anna'), 600))
  await waitUntilCaughtUp(roomIndex)
  const [long, live] = ['long', 'live'].map((roomId) => getPageItems(roomIndex.listBroadcasts({ limit: 1, roomId }))[0])
  const now = Date.parse(live.startedAt) + long.seconds * 500
  const first = roomIndex.listBroadcasts({ owner: 'anna', sort, limit: sort === 'countedSeconds' ? 2 : 1 }, now)

  await record(store, 'live', roomEvent(change, 2_000))
  await waitUntilCaughtUp(roomIndex)

  const rest = roomIndex.listBroadcasts({ owner: 'anna', sort, limit: 9, cursor: first.nextCursor }, now + 86_400_000)
  expect([first, rest].flatMap(getPageItems).map(({ roomId }) => roomId)).toEqual(roomIds)
})
