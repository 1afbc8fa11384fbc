import { describe, expect, it, onTestFinished } from 'vitest'
import { KeyedMutex } from '#async'
import { createClock } from '#store'
import type { LiveEngine } from '#live-engine'
import { decideFact, decideOutcome, decideRequest, ledgerActor, type Fact, type OperationKind, type OperationParameters } from '#room'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { createRoomLedger } from '../src/room-ledger.js'
import { createOperationReconciler } from '../src/reconciliation/operation-reconciler.js'
import { eventually } from '../../../test/support/eventually.js'

type Answer = Awaited<ReturnType<LiveEngine['getRoomInfo']>>
const roomId = 'r'
const thereWith = (owner: string, notice?: string): Answer => ({
  outcome: 'ok',
  vendor: {},
  room: { roomId, owner, info: { ...(notice !== undefined && { notice }) } },
})
const noAnswer: Answer = { outcome: 'unknown', cause: 'timeout' }
const secondLookMs = 600
/** The settlement looks for what is due only a few times a second. */
const tickMs = 300

/**
 * Settlers beside a room of anna's with one accepted operation.
 * @param look what the vendor says the nth time, from 0
 */
const given = async (
  kind: OperationKind,
  parameters: OperationParameters,
  look: (n: number, ledger: ReturnType<typeof createRoomLedger>) => Answer | Promise<Answer>,
  { confirmationMs = 0, instances = 1 } = {},
) => {
  const now = createClock().timestamp
  const store = createMemoryStore()
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  const command = { operationId: 'op', requestId: 'request', kind, roomId, parameters, requestedBy: { kind: 'apiKey', id: 'k' } } as const
  await ledger.record(roomId, (state) => tell(state, { type: 'RoomCreated', data: { roomId, owner: 'anna', info: {} } }, now()))
  await ledger.record(roomId, (state) => {
    const decision = decideRequest(state, command)
    return decision.ok ? decision.events : []
  })
  const accepted = { type: 'RequestAccepted', data: { operationId: 'op', vendor: { errorCode: 0, requestId: 'v' } } } as const
  await ledger.record(roomId, (state) => decideOutcome(state, 'accepted', accepted))
  const operation = async () => (await ledger.load(roomId)).operations[0]!
  const open = [await operation()]
  const looks: number[] = []
  const errors: unknown[] = []
  const began = performance.now()
  const settlers = Array.from({ length: instances }, () =>
    createOperationReconciler({
      ledger: createRoomLedger(store, { sdkAppId: 1, now }),
      now,
      roomMutex: new KeyedMutex(),
      graceMs: 0,
      confirmationMs,
      promptMs: 0,
      callMs: 0,
      isImporting: async () => false,
      mayRecordAsGone: async () => true,
      secondCheckMs: secondLookMs,
      live: {
        getRoomInfo: async () => {
          looks.push(performance.now())
          return look(looks.length - 1, ledger)
        },
      } as unknown as LiveEngine,
      openOperations: ({ after }) => (after ? [] : open),
      roomsToReconcile: () => [],
      onError: (error) => void errors.push(error),
    }),
  )
  for (const settler of settlers) {
    settler.start()
  }
  const stop = () => Promise.all(settlers.map((settler) => settler.stop()))
  onTestFinished(() => void stop())
  const ended = await eventually(operation, ({ status }) => status !== 'accepted')
  const tookMs = performance.now() - began
  await stop()
  const { facts: sorted, calls } = await ledger.load(roomId)
  return { ended, looks, sorted, rejections: calls.filter(({ type }) => type === 'RequestRejected'), errors, tookMs }
}
const tell = (state: Parameters<typeof decideFact>[0], fact: Fact, occurredAt: string) =>
  decideFact(state, {
    id: `told at ${occurredAt}`,
    fact,
    occurredAt,
    timeSource: 'eventTime',
    source: 'callback',
    actor: ledgerActor,
    ours: false,
  })

const notDone = { status: 'rejected', cause: 'accepted-but-not-done', vendor: { errorCode: 0, requestId: 'v' }, confirmation: null }
const toBen = ['change-owner', { newOwner: 'ben' }] as const

describe('an accepted operation that a look contradicts', () => {
  it('given that a second look does too, then it is rejected, after two looks and no more', async () => {
    const { ended, looks, sorted } = await given(...toBen, () => thereWith('anna'))
    expect(ended).toMatchObject(notDone)
    expect(looks).toHaveLength(2)
    expect(looks[1]! - looks[0]!).toBeGreaterThanOrEqual(secondLookMs - 1)
    expect(looks[1]! - looks[0]!).toBeLessThan(secondLookMs + 2 * tickMs)
    // The room is as the ledger had it: there was nothing to be found.
    expect(sorted.map(({ type }) => type)).toEqual(['RoomCreated'])
  })

  it('given that the looks find it otherwise than the ledger has it, then that is recorded once, and not as its doing', async () => {
    const { ended, sorted } = await given(...toBen, () => thereWith('eva'))
    expect(ended).toMatchObject(notDone)
    const found = sorted.slice(1).map(({ type, metadata: { source, operationId } }) => [type, source, operationId])
    expect(found).toEqual([
      ['OwnerChanged', 'reconciliation', undefined],
      ['RoomObserved', 'reconciliation', undefined],
    ])
  })

  it('given several instances side by side, then it is rejected once', async () => {
    const { ended, rejections, errors } = await given(...toBen, () => thereWith('anna'), { instances: 3 })
    expect(ended).toMatchObject(notDone)
    expect(rejections.map(({ data }) => data)).toEqual([
      { operationId: 'op', vendor: { errorCode: 0, requestId: 'v' }, cause: ended.cause },
    ])
    expect(errors).toEqual([])
  })

  it('given that the second look shows it done, then it is confirmed', async () => {
    const { ended, looks } = await given(...toBen, (n) => thereWith(n === 0 ? 'anna' : 'ben'))
    expect([ended.status, ended.confirmation?.unverified, looks.length]).toEqual(['confirmed', undefined, 2])
  })

  it('given no answer the second time, then another one decides', async () => {
    const { ended, looks } = await given(...toBen, (n) => (n === 1 ? noAnswer : thereWith('anna')))
    expect([ended.status, looks.length]).toEqual(['rejected', 3])
  })

  it('given that something is told while the vendor is asked, then that look counts for nothing', async () => {
    const { ended, looks } = await given(...toBen, async (n, ledger) => {
      const info = { roomName: `at ${n}` }
      if (n < 2) {
        await ledger.record(roomId, (state) => tell(state, { type: 'RoomUpdated', data: { roomId, info } }, new Date().toISOString()))
      }
      return thereWith('anna')
    })
    expect([ended.status, looks.length]).toEqual(['rejected', 4])
  })

  it('given a look that no callback can replace, then it is not given up before its time for a callback is over', async () => {
    const { ended, looks, tookMs } = await given('update-room', { notice: 'n' }, () => thereWith('anna', ''), { confirmationMs: 1500 })
    expect([ended.status, looks.length]).toEqual(['rejected', 2])
    expect(looks[1]! - looks[0]!).toBeGreaterThan(secondLookMs + tickMs)
    expect(tookMs).toBeGreaterThanOrEqual(1400)
  })

  it('given a look that says nothing of what was asked, then one is enough, and that is named', async () => {
    const { ended, looks } = await given('update-room', { notice: 'n' }, () => thereWith('anna'))
    expect([ended.status, ended.confirmation?.unverified, looks.length]).toEqual(['confirmed', ['notice'], 1])
  })
})
