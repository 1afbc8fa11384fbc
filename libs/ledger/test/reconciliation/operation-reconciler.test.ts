import { describe, expect, it, onTestFinished } from 'vitest'
import { KeyedMutex } from '#async'
import { createClock } from '#store'
import type { LiveEngineClient } from '#live-engine'
import { decideRequest, isOperationOpen, type Operation } from '#room'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { createOperationReconciler } from '../../src/reconciliation/operation-reconciler.js'
import { eventually } from '../../../../test/support/runner/eventually.js'

type GetRoomInfo = LiveEngineClient['getRoomInfo']
const timeOut: GetRoomInfo = async () => ({ outcome: 'unknown', cause: 'timeout' })
const hang: GetRoomInfo = () => new Promise(() => {})
const ownedBy =
  (owner: string): GetRoomInfo =>
  async ({ roomId }) => ({ outcome: 'ok', vendor: {}, room: { roomId, owner, info: {} } })

/** Starts a reconciler for rooms that each have an open owner change, in the given order. The index returns short pages. */
const setUp = async (roomIds: readonly string[], getVendorStub: (roomId: string) => GetRoomInfo) => {
  const now = createClock().timestamp
  const ledger = createRoomLedger(createMemoryStore(), { sdkAppId: 1, now })
  const openOperations = new Map<string, Operation>()
  for (const roomId of roomIds) {
    const command = { operationId: `op-${roomId}`, requestId: `id-${roomId}`, kind: 'change-owner', roomId } as const
    const { state } = await ledger.record(roomId, (current) => {
      const decision = decideRequest(current, { ...command, parameters: { newOwner: 'ben' }, requestedBy: { kind: 'apiKey', id: 'k' } })
      return decision.ok ? decision.events : []
    })
    openOperations.set(roomId, state.operations[0]!)
  }
  const checked: string[] = []
  const roomsNeedingCheck = new Set<string>()
  const errors: unknown[] = []
  const reconciler = createOperationReconciler({
    ledger,
    now,
    roomMutex: new KeyedMutex(),
    graceMs: 0,
    lateExecutionMs: 0,
    confirmationMs: 0,
    promptMs: 0,
    callMs: 0,
    isImporting: async () => false,
    mayRecordAsGone: async () => true,
    live: {
      getRoomInfo: (room: { roomId: string }) => {
        checked.push(room.roomId)
        return getVendorStub(room.roomId)(room)
      },
    } as LiveEngineClient,
    openOperations: ({ after }) => {
      const operations = [...openOperations.values()]
      return operations.slice(operations.findIndex(({ operationId }) => operationId === after?.operationId) + 1).slice(0, 500)
    },
    roomsToReconcile: ({ after }) => [...roomsNeedingCheck].filter((roomId) => after === undefined || roomId > after).slice(0, 2),
    onError: (error) => void errors.push(error),
  })
  reconciler.start()
  onTestFinished(() => void reconciler.stop())
  const ended = async (roomId: string): Promise<boolean> =>
    (await ledger.load(roomId)).operations.every((operation) => !isOperationOpen(operation))
  return { reconciler, checked, roomsNeedingCheck, errors, ended }
}

const createOldRoomIds = (count: number): string[] => Array.from({ length: count }, (_, n) => `old-${String(n).padStart(4, '0')}`)

describe('the operation reconciler', () => {
  it('resolves a new operation even if more than a page of older operations are stuck', async () => {
    const { ended, errors } = await setUp([...createOldRoomIds(1100), 'young'], (roomId) => (roomId === 'young' ? ownedBy('ben') : timeOut))
    await eventually(
      () => ended('young'),
      (done) => done,
    )
    expect(await ended('old-0000')).toBe(false)
    expect(errors).toEqual([])
  })

  it('resolves an operation while vendor requests for other rooms hang', async () => {
    const { ended } = await setUp([...createOldRoomIds(20), 'young'], (roomId) => (roomId === 'young' ? ownedBy('ben') : hang))
    await eventually(
      () => ended('young'),
      (done) => done,
    )
  })

  it('checks every room that needs reconciliation when the list spans several pages', async () => {
    const { checked, roomsNeedingCheck } = await setUp([], () => ownedBy('anna'))
    for (const roomId of ['a', 'b', 'c', 'd', 'e']) {
      roomsNeedingCheck.add(roomId)
    }
    await eventually(
      async () => checked.toSorted(),
      (rooms) => rooms.length >= 5,
    )
    expect(checked.toSorted()).toEqual(['a', 'b', 'c', 'd', 'e'])
  })
})
