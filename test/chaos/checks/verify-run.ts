import { setTimeout as delay } from 'node:timers/promises'
import type { RecordedEvent } from '#store'
import { isDeepStrictEqual } from 'node:util'
import { readStoreEvents } from '../../support/service/test-store.js'
import type { SentCommand, ChaosClients } from '../harness/clients.js'
import type { ChaosEnvironment } from '../harness/environment.js'
import { checkGuarantees } from './check-guarantees.js'
import { countLostAndDuplicated } from '../scenarios/lost-and-duplicated.js'

export interface ChaosResult {
  readonly violations: readonly string[]
  readonly figures: Readonly<Record<string, number>>
}

export interface VerifyRunOptions {
  readonly eventStoreUrl: string
  /** The timeout for all checks combined. */
  readonly timeoutMs?: number
  /** Reconciles every room. Use this when callbacks may have been lost before the relay saw them. */
  readonly reconcileAll?: boolean
  /** Starts a killed instance again, so that its inbox drains. It is called after the other instances have finished every operation. */
  readonly restartInstance?: () => Promise<unknown>
}

type Row = Readonly<Record<string, unknown>>

/** Waits for all work to finish, and then reports every guarantee that was violated. */
export const verifyRun = async (
  environment: ChaosEnvironment,
  clients: ChaosClients,
  commands: readonly SentCommand[],
  { eventStoreUrl, timeoutMs = 120_000, reconcileAll = false, restartInstance }: VerifyRunOptions,
): Promise<ChaosResult> => {
  const violations: string[] = []
  const deadline = Date.now() + timeoutMs
  const expectEventually = async <T>(expectation: string, probe: () => Promise<T>, predicate: (result: T) => boolean): Promise<void> => {
    for (; ; await delay(100)) {
      const result = await probe().catch((error: unknown) => String(error) as T)
      if (typeof result !== 'string' && predicate(result)) {
        return
      }
      if (Date.now() < deadline) {
        continue
      }
      return void violations.push(`timed out waiting until ${expectation}; last result: ${JSON.stringify(result)?.slice(0, 500)}`)
    }
  }

  await environment.sandbox.idle()
  await expectEventually('no callback is in flight', async () => environment.callbacks.isIdle(), Boolean)
  // Each request reaches one instance, so several are needed to cover them all.
  const readBacklogs = () => Array.fromAsync({ length: 10 }, async () => (await clients.get('/v1/callbacks')).body.inbox.waiting)
  const waitForInboxes = () =>
    expectEventually('the inboxes have drained', readBacklogs, (backlogs) => backlogs.every((waiting) => waiting === 0))
  await waitForInboxes()
  const outcomeCounts: Record<string, number> = { confirmed: 0, rejected: 0 }
  const operations = new Set(commands.flatMap(({ operationId }) => operationId ?? []))
  // Clients never learned the IDs of some operations, because the connection dropped and they had no idempotency key to retry with.
  for (const { type, data } of await readStoreEvents(eventStoreUrl, `room-${environment.runId}`)) {
    if (type.endsWith('Requested')) {
      operations.add(String(data['operationId']))
    }
  }
  for (const operationId of operations) {
    let status = ''
    const fetchStatus = async () => (status = String((await clients.get(`/v1/operations/${operationId}`)).body.status))
    await expectEventually(
      `operation ${operationId} has ended`,
      async () => ({ status: await fetchStatus() }),
      (operation) => operation.status in outcomeCounts,
    )
    if (status in outcomeCounts) {
      outcomeCounts[status]! += 1
    }
  }

  if (restartInstance) {
    await restartInstance()
    await waitForInboxes()
  }

  const vendorRooms = await fetchVendorRooms(environment)
  // The ledger cannot detect a callback that never arrived, so reconcile the affected rooms as an operator would.
  const roomsToReconcile = new Set([...findRoomsWithLostCallbacks(environment), ...(reconcileAll ? vendorRooms.keys() : [])])
  for (const roomId of roomsToReconcile) {
    await expectEventually(
      `${roomId} is reconciled`,
      () => clients.reconcile(roomId),
      (status) => status < 300 || status === 404,
    )
  }
  for (const [roomId, room] of vendorRooms) {
    await expectEventually(
      `${roomId} matches the vendor's state`,
      async () => findDifferences((await clients.get(`/v1/rooms/${roomId}`)).body, room, roomsToReconcile.has(roomId)),
      (differences) => differences.length === 0,
    )
  }

  const log = await readStoreEvents(eventStoreUrl, `room-${environment.runId}`)
  for (const [roomId, ids] of groupFactIdsByRoom(log)) {
    await expectEventually(
      `the history of ${roomId} has each fact once`,
      () => fetchHistoryIds(clients, roomId),
      (entries) => isDeepStrictEqual(entries, ids),
    )
  }
  violations.push(
    ...checkGuarantees({
      log,
      commands,
      vendorActions: clients.vendorActions,
      callbacks: environment.callbacks.exchanges,
      vendorCalls: environment.vendorCalls.exchanges,
    }),
  )
  const statuses = commands.flatMap((command) => command.statuses)
  return {
    violations,
    figures: {
      commands: commands.length,
      'commands retried': commands.filter((command) => command.statuses.length > 1).length,
      'command responses with 503': statuses.filter((status) => status === 503).length,
      'connection failures': statuses.filter((status) => status === 0).length,
      ...outcomeCounts,
      'callbacks sent': environment.callbacks.exchanges.length,
      'callbacks acknowledged': environment.callbacks.exchanges.filter(({ status }) => status === 200).length,
      'callback responses with 503': environment.callbacks.exchanges.filter(({ status }) => status === 503).length,
      'rooms reconciled': roomsToReconcile.size,
      'vendor calls': environment.vendorCalls.exchanges.length,
      rooms: groupFactIdsByRoom(log).size,
      ...countLostAndDuplicated({ log, commands, callbacks: environment.callbacks.exchanges }),
      events: log.length,
    },
  }
}

/** Returns the vendor's view of the latest life of each room in this run. */
export const fetchVendorRooms = async ({ sandbox, runId }: ChaosEnvironment): Promise<Map<string, Row>> => {
  const { items } = (await (await fetch(`${sandbox.url}/_sandbox/rooms`)).json()) as { items: Row[] }
  const runRooms = items.filter(({ roomId }) => String(roomId).startsWith(runId)).toSorted((a, b) => Number(a['life']) - Number(b['life']))
  return new Map(runRooms.map((room) => [String(room['roomId']), room]))
}

/**
 * Lists the fields in which the ledger contradicts the vendor. Room info that the ledger does not know is ignored.
 * @param hasLostCallback whether one of the room's callbacks was lost. If so, its final state cannot be recovered after it is destroyed.
 */
const findDifferences = (ledger: Row, vendor: Row, hasLostCallback: boolean): unknown[] => {
  const info = vendor['info'] as Row
  const knownInfo = Object.entries((ledger['info'] ?? {}) as Row).filter(([name]) => name !== 'roomType')
  const isRecoverable = !(hasLostCallback && vendor['status'] === 'destroyed')
  const comparisons: readonly (readonly [string, unknown, unknown])[] = [
    ['status', ledger['status'], vendor['status']],
    ['pendingOperations', ledger['pendingOperations'], []],
    ...(isRecoverable ? [['owner', ledger['owner'], vendor['owner']] as const] : []),
    ...(isRecoverable ? knownInfo.map(([name, value]) => [name, value, info[name]] as const) : []),
  ]
  return comparisons.filter(([, ledgerValue, vendorValue]) => !isDeepStrictEqual(ledgerValue, vendorValue))
}

const extractRoomId = (body: string): string | undefined => /"RoomId":"([^"]+)"/.exec(body)?.[1]

/** Returns the IDs of the rooms with a callback that was never acknowledged. */
const findRoomsWithLostCallbacks = ({ callbacks }: ChaosEnvironment): Set<string> => {
  const acknowledgedBodies = new Set(callbacks.exchanges.filter(({ status }) => status === 200).map(({ body }) => body))
  return new Set(callbacks.exchanges.flatMap(({ body }) => (acknowledgedBodies.has(body) ? [] : (extractRoomId(body) ?? []))))
}

/** Returns the IDs of each room's facts, in recorded order. */
const groupFactIdsByRoom = (log: readonly RecordedEvent[]): Map<string, string[]> => {
  const rooms = new Map<string, string[]>()
  for (const { id, type, data } of log) {
    if (type.startsWith('Request') || type.endsWith('Requested')) {
      continue
    }
    const roomId = String(data['roomId'])
    rooms.set(roomId, [...(rooms.get(roomId) ?? []), id])
  }
  return rooms
}

const fetchHistoryIds = async ({ get }: ChaosClients, roomId: string): Promise<string[]> => {
  const ids: string[] = []
  for (let cursor = ''; ;) {
    const { status, body } = await get(`/v1/rooms/${roomId}/history?limit=500${cursor}`)
    if (status !== 200) {
      throw new Error(`The history request failed: ${status} ${JSON.stringify(body)}`)
    }
    ids.push(...body.items.map(({ eventId }: { eventId: string }) => eventId))
    if (body.nextCursor === null) {
      return ids
    }
    cursor = `&cursor=${body.nextCursor}`
  }
}
