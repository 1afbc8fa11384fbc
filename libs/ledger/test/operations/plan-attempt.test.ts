import { describe, expect, it } from 'vitest'
import { createNonRoomEvent } from '#store'
import { at, requestedBy } from '../../../room/test/support/fixtures.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { markRestored } from '../../src/common/history-marks.js'
import { claimIdempotencyKey } from '../../src/operations/idempotency.js'
import { planAttempt } from '../../src/operations/plan-attempt.js'
import { erasureJournalStream } from '../../src/rewrite/rewrite-journal.js'

const command = { operationId: 'first', requestId: 'request', kind: 'destroy-room', roomId: 'hall', parameters: {}, requestedBy } as const
const throttled = { ...command, status: 'rejected', cause: null, vendor: { errorCode: 60007 } }

/** Claims the key at time 0, in a ledger that was restored before. */
const setUp = async (operation?: object) => {
  const store = createMemoryStore()
  const restore = () => markRestored(store, () => at(0))
  await restore()
  await claimIdempotencyKey(store, () => at(0), command)
  const ledger = { findOperation: async () => operation }
  return { store, restore, plan: (ms = 0) => planAttempt({ store, ledger, now: () => at(ms) }, command) }
}

describe('the key of a throttled operation', () => {
  it('is outdated by a later restore, but not by an earlier one', async () => {
    const { plan, restore } = await setUp(throttled)
    expect(await plan()).toMatchObject({ send: { retryOf: 'first' } })
    await restore()
    expect(await plan()).toEqual({ refused: 'retry-outdated' })
  })

  it('is outdated after exactly an hour', async () => {
    const { plan } = await setUp(throttled)
    expect([await plan(3_599_999), await plan(3_600_000)]).toMatchObject([{ send: { retryOf: 'first' } }, { refused: 'retry-outdated' }])
  })

  it.each([{ status: 'unresolved' }, { cause: 'not-as-requested' }, { vendor: { errorCode: 100006 } }])(
    'returns the operation instead if it has %j',
    async (change) => {
      const operation = { ...throttled, ...change }
      expect(await (await setUp(operation)).plan()).toBe(operation)
    },
  )
})

describe('a key whose request was never recorded', () => {
  const [send, removed] = [{ send: { operationId: 'first' } }, { refused: 'operation-removed' }]

  it('sends the command, unless the ledger was restored since', async () => {
    const { plan, restore } = await setUp()
    expect(await plan()).toEqual(send)
    await restore()
    expect(await plan()).toEqual(removed)
  })

  it.each([
    ['sends the command if retention emptied only older data', { before: at(0) }, send],
    ['calls nobody if retention may have emptied the request', { before: at(1) }, removed],
    ['calls nobody if retention ran with an unknown cutoff', {}, removed],
  ])('%s', async (_, batch, expected) => {
    const { plan, store } = await setUp()
    await store.append(erasureJournalStream, [createNonRoomEvent('RoomsEmptied', { erasureId: 'batch', ...batch }, at(5))], 'any')

    expect(await plan()).toEqual(expected)
  })
})
