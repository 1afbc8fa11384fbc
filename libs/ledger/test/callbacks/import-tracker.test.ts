import { expect, it } from 'vitest'
import { createMemoryStore } from '../../../store/test/memory-store.js'
import { createImportTracker } from '../../src/index.js'

it('given lines of an import, then every instance knows of it until none has come for ten seconds', async () => {
  const store = createMemoryStore()
  let time = Date.parse('2026-03-26T12:00:00.000Z')
  const markOf = () => createImportTracker(store, () => new Date(time).toISOString())
  const other = markOf()
  expect(await other.isImporting()).toBe(false)
  expect(await markOf().runImport(() => other.isImporting())).toBe(true)
  time += 10_000
  expect(await other.isImporting()).toBe(true)
  time += 2_000
  expect(await other.isImporting()).toBe(false)
})
