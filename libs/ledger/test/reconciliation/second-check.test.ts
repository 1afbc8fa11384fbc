import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { KeyedMutex } from '#async'
import { createClock } from '#store'
import type { LiveEngineClient } from '#live-engine'
import {
  decideVendorEvent,
  decideOutcome,
  decideRequest,
  ledgerActor,
  type Fact,
  type OperationKind,
  type OperationParameters,
} from '#room'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { createOperationReconciler } from '../../src/reconciliation/operation-reconciler.js'
import { eventually } from '../../../../test/support/runner/eventually.js'

type RoomInfoResult = Awaited<ReturnType<LiveEngineClient['getRoomInfo']>>
const roomId = 'r'
const ownedBy = (owner: string, notice?: string): RoomInfoResult => ({
  outcome: 'ok',
  vendor: {},
  room: { roomId, owner, info: { ...(notice !== undefined && { notice }) } },
})
const timeout: RoomInfoResult = { outcome: 'unknown', cause: 'timeout' }
const secondCheckMs = 600
/** The reconciler polls for due operations only a few times a second. */
const tickMs = 300

/**
 * Runs reconcilers for a room owned by anna until the room's only accepted operation ends.
 * @param respond returns the vendor's response to the nth check, counting from 0
 */
const runScenario = async (
  kind: OperationKind,
  parameters: OperationParameters,
  respond: (n: number, ledger: ReturnType<typeof createRoomLedger>) => RoomInfoResult | Promise<RoomInfoResult>,
  { confirmationMs = 0, instances = 1 } = {},
) => {
  const now = createClock().timestamp
  const store = createMemoryStore()
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  const command = { operationId: 'op', requestId: 'request', kind, roomId, parameters, requestedBy: { kind: 'apiKey', id: 'k' } } as const
  await ledger.record(roomId, (state) => decideCallback(state, { type: 'RoomCreated', data: { roomId, owner: 'anna', info: {} } }, now()))
  await ledger.record(roomId, (state) => {
    const decision = decideRequest(state, command)
    return decision.ok ? decision.events : []
  })
  const accepted = { type: 'RequestAccepted', data: { operationId: 'op', vendor: { errorCode: 0, requestId: 'v' } } } as const
  await ledger.record(roomId, (state) => decideOutcome(state, 'accepted', accepted))
  const loadOperation = async () => (await ledger.load(roomId)).operations[0]!
  const openOperations = [await loadOperation()]
  const checks: number[] = []
  const errors: unknown[] = []
  const startedAt = performance.now()
  const reconcilers = Array.from({ length: instances }, () =>
    createOperationReconciler({
      ledger: createRoomLedger(store, { sdkAppId: 1, now }),
      now,
      roomMutex: new KeyedMutex(),
      graceMs: 0,
      lateExecutionMs: 0,
      confirmationMs,
      promptMs: 0,
      callMs: 0,
      isImporting: async () => false,
      mayRecordAsGone: async () => true,
      secondCheckMs,
      live: {
        getRoomInfo: async () => {
          checks.push(performance.now())
          return respond(checks.length - 1, ledger)
        },
      } as unknown as LiveEngineClient,
      openOperations: ({ after }) => (after ? [] : openOperations),
      roomsToReconcile: () => [],
      onError: (error) => void errors.push(error),
    }),
  )
  for (const reconciler of reconcilers) {
    reconciler.start()
  }
  const stop = () => Promise.all(reconcilers.map((reconciler) => reconciler.stop()))
  onTestFinished(() => void stop())
  const ended = await eventually(loadOperation, ({ status }) => status !== 'accepted')
  const tookMs = performance.now() - startedAt
  await stop()
  const { facts: sorted, calls } = await ledger.load(roomId)
  return { ended, checks, sorted, rejections: calls.filter(({ type }) => type === 'RequestRejected'), errors, tookMs }
}
const decideCallback = (state: Parameters<typeof decideVendorEvent>[0], fact: Fact, occurredAt: string) =>
  decideVendorEvent(state, {
    id: `told at ${occurredAt}`,
    fact,
    occurredAt,
    timeSource: 'eventTime',
    source: 'callback',
    actor: ledgerActor,
    ours: false,
  })

const notDoneRejection = {
  status: 'rejected',
  cause: 'accepted-but-not-done',
  vendor: { errorCode: 0, requestId: 'v' },
  confirmation: null,
}
const changeOwnerToBen = ['change-owner', { newOwner: 'ben' }] as const

describe("reconciling an accepted operation that the vendor's state does not reflect", () => {
  it('rejects the operation after exactly two reconciliation checks', async () => {
    vi.useFakeTimers().setTimerTickMode('nextTimerAsync')
    onTestFinished(() => void vi.useRealTimers())
    const { ended, checks, sorted } = await runScenario(...changeOwnerToBen, () => ownedBy('anna'))
    expect(ended).toMatchObject(notDoneRejection)
    expect(checks).toHaveLength(2)
    expect(checks[1]! - checks[0]!).toBeGreaterThanOrEqual(secondCheckMs - 1)
    expect(checks[1]! - checks[0]!).toBeLessThan(secondCheckMs + 2 * tickMs)
    // The OK and the read are stored, but no change is.
    expect(sorted.map(({ type }) => type)).toEqual(['RoomCreated', 'RoomObserved', 'RoomObserved'])
  })

  it('stores an unrelated change once, without attributing it to the operation', async () => {
    const { ended, sorted } = await runScenario(...changeOwnerToBen, () => ownedBy('eva'))
    expect(ended).toMatchObject(notDoneRejection)
    const reconciledFacts = sorted.slice(1).map(({ type, metadata: { source, operationId } }) => [type, source, operationId])
    expect(reconciledFacts).toEqual([
      ['RoomObserved', 'reconciliation', 'op'],
      ['OwnerChanged', 'reconciliation', undefined],
      ['RoomObserved', 'reconciliation', undefined],
    ])
  })

  it('rejects the operation only once when several instances reconcile it', async () => {
    const { ended, rejections, errors } = await runScenario(...changeOwnerToBen, () => ownedBy('anna'), { instances: 3 })
    expect(ended).toMatchObject(notDoneRejection)
    expect(rejections.map(({ data }) => data)).toEqual([
      { operationId: 'op', vendor: { errorCode: 0, requestId: 'v' }, cause: ended.cause },
    ])
    expect(errors).toEqual([])
  })

  it('confirms the operation if the second check shows that the change was applied', async () => {
    const { ended, checks } = await runScenario(...changeOwnerToBen, (n) => ownedBy(n === 0 ? 'anna' : 'ben'))
    expect([ended.status, ended.confirmation?.unverified, checks.length]).toEqual(['confirmed', undefined, 2])
  })

  it('checks the room a third time if the vendor does not respond to the second check', async () => {
    const { ended, checks } = await runScenario(...changeOwnerToBen, (n) => (n === 1 ? timeout : ownedBy('anna')))
    expect([ended.status, checks.length]).toEqual(['rejected', 3])
  })

  it('repeats the check if a callback arrives while the room is being fetched from the vendor', async () => {
    const { ended, checks } = await runScenario(...changeOwnerToBen, async (n, ledger) => {
      const info = { roomName: `at ${n}` }
      if (n < 2) {
        await ledger.record(roomId, (state) =>
          decideCallback(state, { type: 'RoomUpdated', data: { roomId, info } }, new Date().toISOString()),
        )
      }
      return ownedBy('anna')
    })
    expect([ended.status, checks.length]).toEqual(['rejected', 4])
  })

  it('does not reject the operation before the confirmation timeout, even if no callback is expected', async () => {
    const { ended, checks, tookMs } = await runScenario('update-room', { notice: 'n' }, () => ownedBy('anna', ''), { confirmationMs: 1500 })
    expect([ended.status, checks.length]).toEqual(['rejected', 2])
    expect(checks[1]! - checks[0]!).toBeGreaterThan(secondCheckMs + tickMs)
    expect(tookMs).toBeGreaterThanOrEqual(1400)
  })

  it('confirms the operation after one check, but marks the requested field as unverified if the vendor does not return it', async () => {
    const { ended, checks } = await runScenario('update-room', { notice: 'n' }, () => ownedBy('anna'))
    expect([ended.status, ended.confirmation?.unverified, checks.length]).toEqual(['confirmed', ['notice'], 1])
  })
})
