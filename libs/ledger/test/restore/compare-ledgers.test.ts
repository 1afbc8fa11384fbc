import { expect, it } from 'vitest'
import { createNonRoomEvent } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { compareLedgers } from '../../src/restore/compare-ledgers.js'

it('finds the shared events of two ledgers although a scavenge and other streams have shifted their positions', async () => {
  const [backup, replaced] = [createMemoryStore(), createMemoryStore()]
  const storesByStream = {
    ledger: [backup, replaced],
    writeCheck: [replaced],
    instances: [backup],
    'room-scavenged': [backup],
    'room-kept': [backup, replaced],
  }
  for (const [index, [stream, stores]] of Object.entries(storesByStream).entries()) {
    const event = createNonRoomEvent('Recorded', {}, new Date(index).toISOString())
    await Promise.all(stores.map((store) => store.append(stream, [event], 'noStream')))
  }

  const { sharedUpTo, unsharedStreams } = await compareLedgers(backup, replaced, new Set())

  expect(sharedUpTo).toEqual({ backup: await backup.head(), replaced: await replaced.head() })
  expect([...unsharedStreams]).toEqual(['room-scavenged'])
})
