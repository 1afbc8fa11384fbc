import { expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createImportTracker } from '../../src/index.js'

it('reports on all instances that an import is in progress, until the import has been idle for more than ten seconds', async () => {
  const store = createMemoryStore()
  let time = Date.parse('2026-03-26T12:00:00.000Z')
  const createTracker = () => createImportTracker(store, () => new Date(time).toISOString())
  const other = createTracker()
  expect(await other.isImporting()).toBe(false)
  expect(await createTracker().runImport(() => other.isImporting())).toBe(true)
  time += 10_000
  expect(await other.isImporting()).toBe(true)
  time += 2_000
  expect(await other.isImporting()).toBe(false)
})
