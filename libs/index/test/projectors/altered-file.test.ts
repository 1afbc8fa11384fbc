import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { waitUntilCaughtUp, createTempDirectory, startTestIndex, getPageItems, openTempStore } from '../support/open.js'
import { created, record, roomEvent } from '../support/room-events.js'

const roomIds = ['r1', 'r2', 'r3']

const buildIndex = async () => {
  const store = await openTempStore()
  for (const id of roomIds) {
    await record(store, id, roomEvent(created(id, 'anna', { roomName: `name of ${id}` }), 0))
  }
  const file = join(createTempDirectory(), 'directory.db')
  const roomIndex = await startTestIndex(store, { file })
  await waitUntilCaughtUp(roomIndex)
  const expectedRooms = getPageItems(roomIndex.listRooms({ limit: 10 }))
  await roomIndex.stop()
  return { store, file, expectedRooms }
}

it('logs a warning and rebuilds the index if even one bit of its file changed while the service was stopped', async () => {
  const { store, file, expectedRooms } = await buildIndex()
  const original = readFileSync(file)
  const shutdownMarker = readFileSync(`${file}-seal`)
  for (let step = 0; step < 25; step += 1) {
    const altered = Buffer.from(original)
    altered[Math.floor((step / 25) * original.length)]! ^= 1 << (step % 8)
    writeFileSync(file, altered)
    writeFileSync(`${file}-seal`, shutdownMarker)
    const roomIndex = await startTestIndex(store, { file })
    await waitUntilCaughtUp(roomIndex)
    expect(getPageItems(roomIndex.listRooms({ limit: 10 }))).toEqual(expectedRooms)
    expect(roomIndex.messages).toEqual([expect.stringMatching(/directory\.db .*Rebuilding it from the event log/)])
    await roomIndex.stop()
  }
})

it('removes the clean shutdown marker while the index is open, and restores it on close', async () => {
  const { store, file } = await buildIndex()
  const roomIndex = await startTestIndex(store, { file })
  expect(existsSync(`${file}-seal`)).toBe(false)
  await roomIndex.stop()
  expect(existsSync(`${file}-seal`)).toBe(true)
  expect(roomIndex.messages).toEqual([])
})

it('keeps using an intact index file when the clean shutdown marker is missing, for example after a crash', async () => {
  const { store, file, expectedRooms } = await buildIndex()
  rmSync(`${file}-seal`)
  const roomIndex = await startTestIndex(store, { file })
  expect(getPageItems(roomIndex.listRooms({ limit: 10 }))).toEqual(expectedRooms)
  expect(roomIndex.messages).toEqual([])
})
