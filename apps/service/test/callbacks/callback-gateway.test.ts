import { expect, it } from 'vitest'
import { loadSettings } from '#platform'
import { addUnevenEntries, findOldestTrace } from '../../../../libs/ledger/test/inbox/inbox-traces.js'
import { createDataDir, openIntake } from '../../../../libs/ledger/test/inbox/intake-fixture.js'
import { collectMessages } from '../../../../test/support/service/test-logger.js'
import { buildTestSettings } from '../../../../test/support/service/test-settings.js'
import { CallbackGateway } from '../../src/callbacks/callback-gateway.js'

it('leaves no trace of a drained callback when an erasure flushes it, even while a long backlog waits', async () => {
  const dataDir = createDataDir()
  const { inbox } = openIntake(dataDir)
  const gateway = new CallbackGateway(loadSettings(buildTestSettings(dataDir)), inbox, collectMessages([]))
  await addUnevenEntries(inbox, 5_000, 38)
  inbox.removeThrough(20)

  await gateway.flush()

  expect(findOldestTrace(dataDir)).toBe(20)
  expect(inbox.backlog.waiting).toBe(4_980)
})
