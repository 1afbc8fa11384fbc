import { expect, it } from 'vitest'
import { createNonRoomEvent, filterForeignEvents } from '#store'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createMassDeletionHold } from '../../src/reconciliation/drift-hold.js'
import { findEventDefect } from '../../src/open/find-defect.js'

const now = (): string => '2026-01-01T00:00:00.000Z'

it.each([
  ['ends a hold with a decision that an earlier release replaced with the alias of an erased account', 'erased:12', 'running'],
  ['keeps a hold when the decision is unknown', 'postpone', 'held'],
])('%s', async (_title, decision, state) => {
  const store = filterForeignEvents(createMemoryStore(), findEventDefect)
  const hold = createMassDeletionHold(store, now)
  await hold.hold({ looked: 2, roomIds: ['first', 'second'] })

  await store.append('drift', [createNonRoomEvent('DriftDecided', { decision, by: { kind: 'apiKey', id: 'admin' } }, now())], 'any')

  expect(await hold.read()).toMatchObject({ state })
})
