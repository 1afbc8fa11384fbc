// Measures how long it takes to build, open, and query an index of 100,000 rooms.
// node --conditions=source --import ./test/support/run-typescript.mjs libs/index/test/list-speed.ts [rooms]
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openSqliteEventStore } from '#store/sqlite'
import { openRoomIndex, type PageRequest, type RoomFilter } from '../src/index.js'
import { created, destroyed, ownerChanged, roomEvent, updateRequested } from './support/room-events.js'

const roomCount = Number(process.argv[2] ?? 100_000)
const tempDir = mkdtempSync(join(tmpdir(), 'room-ledger-list-speed-'))
const file = join(tempDir, 'directory.db')
const formatSecondsSince = (startedAt: number): string => ((performance.now() - startedAt) / 1000).toFixed(1)

const createRoomInfo = (n: number): object => ({
  roomName: `Evening song number ${n}`,
  category: [n % 50],
  activityStatus: n % 3,
  isPublicVisible: n % 2 === 0,
  coverUrl: `https://images.example/covers/${n}.jpg`,
  maxMemberCount: 500,
  takeSeatMode: 'ApplyToTake',
})

try {
  const store = await openSqliteEventStore(join(tempDir, 'store.db'))
  for (let start = 0; start < roomCount; start += 1000) {
    await Promise.all(
      Array.from({ length: 1000 }, (_, i) => {
        const n = start + i
        const roomId = `room-${((n * 7919) % roomCount).toString(36)}`
        const owner = `account-${n % 5000}`
        const second = (n * 31) % roomCount
        return store.append(
          `room-${roomId}`,
          [
            roomEvent(updateRequested(roomId, `operation-${n}`, { roomName: 'x' }), second),
            roomEvent(created(roomId, owner, createRoomInfo(n)), second),
            roomEvent(ownerChanged(roomId, owner, `account-${(n + 1) % 5000}`), second + 60),
            // One room in a hundred is still active.
            ...(n % 100 === 0 ? [] : [roomEvent(destroyed(roomId), second + 120)]),
          ],
          'noStream',
        )
      }),
    )
  }
  let startedAt = performance.now()
  const initialIndex = await openRoomIndex({ file, store })
  await initialIndex.start()
  await initialIndex.catchUp(600_000)
  console.log(`${roomCount} rooms, 4 events each: built in ${formatSecondsSince(startedAt)} s, ${Math.round(statSync(file).size / 1e6)} MB`)
  await initialIndex.stop()
  startedAt = performance.now()
  const roomIndex = await openRoomIndex({ file, store })
  console.log(`reopened in ${formatSecondsSince(startedAt)} s`)

  const measure = (name: string, query: () => unknown): void => {
    const firstStartedAt = performance.now()
    query()
    const coldMs = performance.now() - firstStartedAt
    const times = Array.from({ length: 20 }, () => {
      const queryStartedAt = performance.now()
      query()
      return performance.now() - queryStartedAt
    }).toSorted((a, b) => a - b)
    console.log(`${name.padEnd(52)} median ${times[10]!.toFixed(2)} ms, worst ${times[19]!.toFixed(2)} ms, first ${coldMs.toFixed(2)} ms`)
  }
  const measureList = (name: string, query: RoomFilter & Partial<PageRequest>): void =>
    measure(name, () => roomIndex.listRooms({ limit: 50, ...query }))
  measureList('newest', {})
  measureList('newest, 500', { limit: 500 })
  measureList('by creation', { sort: 'createdAt' })
  measureList('by id', { sort: 'roomId' })
  let cursor: string | undefined
  for (let page = 0; page < 100; page += 1) {
    const result = roomIndex.listRooms({ limit: 500, ...(cursor !== undefined && { cursor }) })
    cursor = ('nextCursor' in result && result.nextCursor) || undefined
  }
  measureList('page 101 of 500', { limit: 50, ...(cursor !== undefined && { cursor }) })
  measureList('active', { status: 'active' })
  measureList('active, by creation', { status: 'active', sort: '-createdAt' })
  measureList('by owner', { owner: 'account-77' })
  measureList('by owner, by id', { owner: 'account-77', sort: 'roomId' })
  measureList('category', { category: 7 })
  measureList('updated since, by creation', {
    updatedSince: new Date(Date.UTC(2026, 2, 26, 17) + (roomCount - 1000) * 1000).toISOString(),
    sort: 'createdAt',
  })
  measureList('q with many matches', { q: 'song' })
  measureList('q with one match', { q: 'NUMBER 54321' })
  measureList('q with no match', { q: 'nowhere' })
  measureList('q with no match, by creation', { q: 'nowhere', sort: 'createdAt' })
  measureList('q with no match, by id', { q: 'nowhere', sort: 'roomId' })
  measureList('q with no match, active', { q: 'nowhere', status: 'active' })
  measureList('category with no match, destroyed', { category: 77, status: 'destroyed' })
  measure('ownerships of an account', () => roomIndex.ownerships('account-77', { limit: 50 }))
  measure('operation by id', () => roomIndex.findOperation('operation-777'))
  measure('operations of a requester', () => roomIndex.listOperations({ limit: 50, requestedBy: 'dashboard' }))
  measure('open operations', () => roomIndex.openOperations({ limit: 500 }))

  await roomIndex.start()
  await roomIndex.catchUp(10_000)
  const lags: number[] = []
  for (let n = 0; n < 200; n += 1) {
    const roomId = `live-${n}`
    const appendResult = await store.append(`room-${roomId}`, [roomEvent(created(roomId, 'anna', createRoomInfo(n)), n)], 'noStream')
    const appendedAt = performance.now()
    if (appendResult.ok) {
      await roomIndex.waitFor(appendResult.position, 10_000)
    }
    lags.push(performance.now() - appendedAt)
  }
  const sortedLags = lags.toSorted((a, b) => a - b)
  console.log(`indexing lag: median ${sortedLags[100]!.toFixed(2)} ms, worst of 200 ${sortedLags[199]!.toFixed(2)} ms`)
  await roomIndex.stop()
  await store.close()
} finally {
  rmSync(tempDir, { recursive: true, force: true })
}
