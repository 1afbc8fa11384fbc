import { expect, it, onTestFinished } from 'vitest'
import { openStore } from '#ledger/open'
import { loadSettings } from '#platform/settings'
import { createNonRoomEvent } from '#store'
import { startDouble } from '../double/index.js'
import { buildTestSettings } from '../support/service/test-settings.js'

// The release fixtures are SQLite ledgers, and only a restore on EventStoreDB writes this mark.
it('refuses a ledger that release ca70b80 marked as replaced, and names the new setting', async () => {
  const server = await startDouble()
  onTestFinished(() => server.close())
  const { eventStore } = loadSettings({ ...buildTestSettings('unused'), EVENT_STORE_URL: server.url })
  const { store } = await openStore(eventStore)
  const mark = createNonRoomEvent('LedgerReplaced', { settings: ['EVENT_STORE_PREFIX=restored1'], isFinal: true }, new Date().toISOString())
  await store.append('restoreProgress', [mark], 'any').finally(store.close)

  await expect(openStore(eventStore)).rejects.toThrow('A restore has replaced this ledger. Set EVENT_STORE_PREFIX=restored1')
})
