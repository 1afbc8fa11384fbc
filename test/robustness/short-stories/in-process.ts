/**
 * Plays stories against the ledger's real decisions and its operation reconciler, without HTTP, a disk, or the room index. Time is simulated,
 * and the ledger never learns that the vendor's clock differs. A story takes a few milliseconds.
 */
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { vi } from 'vitest'
import { KeyedMutex } from '#async'
import { createCallbackReader } from '#live-engine'
import * as domain from '#room'
import { presentOperation } from '../../../apps/service/src/rooms/operation.presenter.js'
import { appendFacts } from '../../../libs/ledger/src/callbacks/append-facts.js'
import { callVendorAndRecordOutcome } from '../../../libs/ledger/src/operations/call-vendor.js'
import { createOperationReconciler } from '../../../libs/ledger/src/reconciliation/operation-reconciler.js'
import { reconcileRoom } from '../../../libs/ledger/src/reconciliation/reconcile-room.js'
import { readRoomAsOf } from '../../../libs/ledger/src/rooms/room-as-of.js'
import { readRoomsBeforeOperations } from '../../../libs/ledger/src/rooms/room-before-operation.js'
import { createRoomLedger, type RoomLedger } from '../../../libs/ledger/src/rooms/room-ledger.js'
import { parseVendorResponse } from '../../../libs/live-engine/src/client/vendor-response.js'
import { readVendorRoom } from '../../../libs/live-engine/src/room-info.js'
import { createMemoryStore } from '../../../libs/store/test/support/memory-store.js'
import { adminAccount } from '../../support/service/test-settings.js'
import { UntidyVendor } from '../true-record/untidy-vendor.js'
import { playOnStage, type PlayedStory, type Stage, type StoryConditions } from './play.js'
import { newRoom, type Step, type Story } from './stories.js'

/** The reconciler checks no more rooms than this at once, so the stories of a batch never wait for each other. */
const storiesPerBatch = 32
const quirks = { maxDelayMs: 0, readLagMs: 0, hasDate: false, isTerse: false }

const sleep = (ms = 0) => new Promise((resolve) => setTimeout(resolve, ms))
const now = (): string => new Date().toISOString()

const toCommand = ({ kind, value }: Step) =>
  ({
    transfer: ['change-owner', { newOwner: value }, 'change_room_owner', { NewOwner_Account: value }],
    rename: ['update-room', { roomName: value }, 'update_room_info', { RoomName: value }],
    end: ['destroy-room', {}, 'destroy_room', {}],
    open: [
      'create-room',
      { seatTemplate: 'Karaoke', owner: newRoom.owner, roomName: newRoom.roomName },
      'create_room',
      { Owner_Account: newRoom.owner, RoomName: newRoom.roomName },
    ],
  })[kind]

const readRecord = async (ledger: RoomLedger, roomId: string, times: readonly number[]) => {
  const state = await ledger.load(roomId)
  const readRoomAt = async (time: number) => {
    const past = await ledger.queryTimeline(roomId, (timeline) => readRoomAsOf(timeline, { at: new Date(time).toISOString() }))
    return { ...domain.toRoomView(roomId, past.state), uncertain: past.uncertain }
  }
  const entries = state.facts.map((fact) => ({ ...domain.toOwnerTrailEntry(fact), values: domain.getReportedValues(fact) }))
  const trail = domain.readOwnerTrail(entries)
  const withReason = (item) => ({ ...item, reason: state.operations.find(({ operationId }) => operationId === item.operationId)?.reason })
  const roomsBefore = await readRoomsBeforeOperations(ledger, state.operations)
  return {
    roomsAfterSteps: await Array.fromAsync(times, readRoomAt),
    room: domain.toRoomView(roomId, state),
    history: domain.readHistory(entries),
    trail: { ...trail, items: trail.items.map(withReason) },
    operations: state.operations.map((operation, index) => ({ ...presentOperation(operation), ...roomsBefore[index] })),
    broadcasts: domain.buildBroadcasts(roomId, state),
    anomalies: domain.findRoomAnomalies(roomId, state, { lateMs: domain.defaultLateCallbackMs }).filter(({ routine }) => !routine),
    events: [...state.facts, ...state.calls].toSorted((a, b) => a.revision - b.revision),
  }
}

const createStage = ({ vendorClockLeadMs = 0, confirmationTimeoutMs = 30_000 }: StoryConditions, onError: (error: unknown) => void) => {
  const vendor = new UntidyVendor(quirks, () => () => 0, { now: () => Date.now() + vendorClockLeadMs, sleep })
  const callVendor = async (api: string, request: object) => {
    const body = await vendor.respond(api, request)
    return parseVendorResponse(body === undefined ? { ok: false, cause: 'http-502' } : { ok: true, body: Buffer.from(body) }, [])
  }
  const getRoomInfo = async ({ roomId }) => {
    const result = await callVendor('get_room_info', { RoomId: roomId })
    return result.outcome === 'ok' ? { ...result, room: readVendorRoom(result.response.object('RoomInfo'), roomId) } : result
  }
  const store = createMemoryStore()
  const ledger = createRoomLedger(store, { sdkAppId: 1, now })
  const openOperations = new Map<string, readonly domain.Operation[]>()
  const { record } = ledger
  ledger.record = async (roomId, ...rest) => {
    const result = await record(roomId, ...rest)
    openOperations.set(roomId, domain.getOpenOperations(result.state))
    return result
  }
  const deps = {
    store,
    ledger,
    now,
    live: { getRoomInfo },
    roomMutex: new KeyedMutex(),
    graceMs: Math.min(10_000, confirmationTimeoutMs),
    scheduleReconcile: (roomId: string) => reconciler.scheduleReconcile(roomId),
  }
  const reconciler = createOperationReconciler({
    ...deps,
    openOperations: ({ after }) => (after ? [] : [...openOperations.values()].flat()),
    roomsToReconcile: () => [],
    isImporting: async () => false,
    mayRecordAsGone: async () => true,
    confirmationMs: confirmationTimeoutMs,
    lateExecutionMs: 3_000,
    promptMs: 200,
    callMs: 10_000,
    onError,
  })
  const readCallback = createCallbackReader({ sdkAppId: 1, adminAccount, isPlausible: domain.isPlausibleTime })
  vendor.deliver = async (body) => {
    const optPlatform = body.Operator_Account === adminAccount ? 'RESTAPI' : 'Android'
    const { fact } = readCallback({ command: body.CallbackCommand, optPlatform, receivedFrom: '::1', body: JSON.stringify(body) }, now())
    await appendFacts(deps, [fact], () => undefined).catch(onError)
  }
  const stage: Stage = {
    vendor,
    sendCommand: async (roomId, step, reason) => {
      const [kind, parameters, api, fields] = toCommand(step)
      const operationId = `${roomId} ${reason}`
      const command = {
        kind,
        roomId,
        operationId,
        requestId: operationId,
        parameters,
        reason,
        requestedBy: { kind: 'apiKey', id: 'staff' },
      }
      await deps.roomMutex.runExclusive(roomId, async () => {
        const { state } = await ledger.record(roomId, (room) => domain.decideRequest(room, command).events)
        await callVendorAndRecordOutcome(deps, state.operations.at(-1), () => callVendor(api, { RoomId: roomId, ...fields }))
      })
      return operationId
    },
    hasOpenOperations: async (roomId) => openOperations.get(roomId).length > 0,
    checkRoom: async (roomId) => void (await reconcileRoom(deps, roomId)),
    readRecord: (roomId, times) => readRecord(ledger, roomId, times),
  }
  return { stage, reconciler }
}

const playBatch = async (stories: readonly Story[], conditions: StoryConditions): Promise<PlayedStory[]> => {
  const { promise, resolve, reject } = Promise.withResolvers<PlayedStory[]>()
  vi.setSystemTime('2026-03-01T10:00:00.000Z')
  const { stage, reconciler } = createStage(conditions, reject)
  reconciler.start()
  const playing = { isDone: false }
  playOnStage(stage, stories, conditions).then(resolve, reject)
  const finished = promise.finally(() => (playing.isDone = true))
  while (!playing.isDone) {
    await vi.advanceTimersToNextTimerAsync()
  }
  vi.clearAllTimers()
  return finished
}

export async function* playInProcess(stories: readonly Story[], conditions: StoryConditions = {}): AsyncGenerator<PlayedStory> {
  using cleanup = new DisposableStack()
  cleanup.defer(syncBuiltinESMExports)
  cleanup.defer(vi.useRealTimers)
  vi.useFakeTimers({ toFake: ['Date', 'performance', 'setTimeout', 'clearTimeout'] })
  cleanup.use(vi.spyOn(timers, 'setTimeout').mockImplementation(sleep))
  syncBuiltinESMExports()
  for (let start = 0; start < stories.length; start += storiesPerBatch) {
    yield* await playBatch(stories.slice(start, start + storiesPerBatch), conditions)
  }
}
