import { onTestFinished } from 'vitest'
import { KeyedMutex } from '#async'
import { createClock } from '#store'
import type { LiveEngineClient } from '#live-engine'
import { decideObservation, type GapSpan, type RecordedFact } from '#room'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createRoomLedger } from '../../src/rooms/room-ledger.js'
import { createMassDeletionGuard } from '../../src/reconciliation/mass-deletion-guard.js'
import { createMassDeletionHold } from '../../src/reconciliation/drift-hold.js'
import { GapEvidence } from '../../src/reconciliation/gap-evidence.js'
import { GracePeriod } from '../../src/reconciliation/grace-period.js'
import { createDriftScan, type DriftScanDeps } from '../../src/reconciliation/drift-scan.js'

type RoomInfoResult = Awaited<ReturnType<LiveEngineClient['getRoomInfo']>>
const createdAt = '2026-03-01T10:00:00.000Z'
export const ownedBy =
  (owner: string) =>
  (roomId: string): RoomInfoResult => ({ outcome: 'ok', vendor: {}, room: { roomId, owner, info: {}, createdAt } })
export const unreachable = (): RoomInfoResult => ({ outcome: 'unknown', cause: 'timeout' })
export const rejectedWith = (errorCode: number) => (): RoomInfoResult => ({ outcome: 'refused', vendor: { errorCode } })

export const createRoomIds = (count: number): string[] => Array.from({ length: count }, (_, n) => `room-${String(n).padStart(3, '0')}`)

/** Sets up a drift scan over rooms that anna owns according to the ledger. The index returns two rooms per page. */
export const setUpDriftScan = async (
  roomIds: readonly string[],
  { graceMs = 0, ...overrides }: Partial<DriftScanDeps> & { graceMs?: number } = {},
  store = createMemoryStore(),
) => {
  const now = createClock().timestamp
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  for (const roomId of roomIds) {
    const observation = {
      roomId,
      exists: true,
      owner: 'anna',
      createdAt,
      sentAt: now(),
      eventId: (name: string) => `${roomId} ${name}`,
    }
    await ledger.record(roomId, (state) => decideObservation(state, observation))
  }
  const vendor = { respond: ownedBy('anna') as (roomId: string) => RoomInfoResult | Promise<RoomInfoResult> }
  const checkedRoomIds: string[] = []
  const errors: unknown[] = []
  const foundChanges: (readonly [string, readonly RecordedFact[]])[] = []
  const hold = createMassDeletionHold(store, now)
  const holdAlerts: number[] = []
  const gaps: GapSpan[] = []
  const findGaps = () => gaps
  const live = {
    getRoomInfo: async ({ roomId }: { roomId: string }) => {
      checkedRoomIds.push(roomId)
      return vendor.respond(roomId)
    },
  } as LiveEngineClient
  const gracePeriod = new GracePeriod({ store, graceMs, onError: (error) => void errors.push(error) })
  const scan = createDriftScan({
    gracePeriod,
    deletionGuard: createMassDeletionGuard(
      hold,
      new GapEvidence({ ledger, live, findGaps }),
      ({ missing }) => void holdAlerts.push(missing),
    ),
    ledger,
    now,
    roomMutex: new KeyedMutex(),
    rate: 200,
    pauses: { first: 20, max: 40, round: 0, held: 20 },
    live,
    findGaps,
    onClockAhead: () => undefined,
    activeRooms: ({ after }) => roomIds.filter((roomId) => after === undefined || roomId > after).slice(0, 2),
    randomActiveRoom: () => undefined,
    isBeingReconciled: () => false,
    isImporting: async () => false,
    onCheck: (_result, roomId, facts) => void (facts.length > 0 && foundChanges.push([roomId, facts])),
    onError: (error) => void errors.push(error),
    ...overrides,
  })
  const drift = {
    ...scan,
    start: () => [gracePeriod, scan].forEach((job) => job.start()),
    stop: async () => void (await Promise.all([scan.stop(), gracePeriod.stop()])),
  }
  onTestFinished(() => drift.stop())
  return { drift, ledger, live, now, vendor, checkedRoomIds, errors, foundChanges, hold, holdAlerts, gaps }
}
export const countChecksPerRoom = (checkedRoomIds: readonly string[]) =>
  Object.values(Object.groupBy(checkedRoomIds, (roomId) => roomId)).map((checks) => checks!.length)
