import { randomUUID } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { createCategoryReader } from '../../../src/eventstoredb/reading/categories.js'
import { openEsdbConnection } from '../../../src/eventstoredb/client/connection.js'
import { fetchCategoryProgress } from '../../../src/eventstoredb/client/system-projections.js'
import { useEsdbDoubles } from '../support.js'

const doubles = useEsdbDoubles()

const idleDetails = {
  status: 'Running',
  position: 'C:900/P:900',
  lastCheckpoint: 'C:100/P:100',
  writesInProgress: 0,
  writePendingEventsBeforeCheckpoint: 0,
  writePendingEventsAfterCheckpoint: 0,
}

it.each([
  [{}, 900n],
  [{ writesInProgress: 1 }, 100n],
  [{ writePendingEventsBeforeCheckpoint: 1 }, 100n],
  [{ writePendingEventsAfterCheckpoint: 1 }, 100n],
  [{ status: 'Faulted' }, 100n],
  [{ position: 'C:900/P:850' }, 100n],
])('trusts the position of the category projection only if no link can be missing (%j)', async (change, linkedUpTo) => {
  expect(await fetchCategoryProgress({ status: async () => ({ ...idleDetails, ...change }) })).toMatchObject({ linkedUpTo })
})

it('counts a small backlog of the category projection, and reports a large one without scanning it', async () => {
  const double = await doubles.start()
  const store = await doubles.openStore(double)
  const connection = openEsdbConnection(double.url)
  onTestFinished(() => connection.close())
  const { countUnlinked } = createCategoryReader(connection, 10_000)
  const append = (stream, data = {}) => store.append(stream, [{ id: randomUUID(), type: 'Happened', data, metadata: {} }], 'any')
  await append('room-a')
  await expect.poll(() => countUnlinked('room')).toBe(0)
  await connection.client.disableProjection('$by_category')
  await append('room-a')
  expect(await countUnlinked('room')).toBe(1)

  for (let count = 0; count < 90; count += 1) {
    await append('emitted-a', { text: 'x'.repeat(200_000) })
  }
  const scannedBefore = double.scannedRecordCount

  expect(await countUnlinked('room')).toBe(500)
  expect(double.scannedRecordCount - scannedBefore).toBeLessThan(10)
  await connection.client.enableProjection('$by_category')
  await expect.poll(() => countUnlinked('room')).toBe(0)
})
