import { setTimeout as delay } from 'node:timers/promises'
import type { RecordedEvent } from '#store'
import { isDeepStrictEqual } from 'node:util'
import { readLogOf } from '../test-store.js'
import type { SentCommand, ChaosClients } from './clients.js'
import type { ChaosEnvironment } from './environment.js'
import { checkGuarantees } from './check-guarantees.js'
import { countLostAndDuplicated } from './lost-and-duplicated.js'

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
}

type Row = Readonly<Record<string, unknown>>

/** Waits for all work to finish, and then reports every guarantee that was violated. */
export const verifyRun = async (
  field: ChaosEnvironment,
  clients: ChaosClients,
  asked: readonly SentCommand[],
  { eventStoreUrl, timeoutMs = 120_000, reconcileAll = false }: VerifyRunOptions,
): Promise<ChaosResult> => {
  const violations: string[] = []
  const deadline = Date.now() + timeoutMs
  const until = async <T>(what: string, ask: () => Promise<T>, pleases: (answer: T) => boolean): Promise<void> => {
    for (; ; await delay(100)) {
      const answer = await ask().catch((error: unknown) => String(error) as T)
      if (typeof answer !== 'string' && pleases(answer)) {
        return
      }
      if (Date.now() < deadline) {
        continue
      }
      return void violations.push(`${what} is not so in time: ${JSON.stringify(answer)?.slice(0, 500)}`)
    }
  }

  await field.sandbox.idle()
  await until('no callback is under way', async () => field.callbacks.idle(), Boolean)
  const ended: Record<string, number> = { confirmed: 0, rejected: 0 }
  const operations = new Set(asked.flatMap(({ operationId }) => operationId ?? []))
  // Clients never learned the IDs of some operations, because the connection dropped and they had no idempotency key to retry with.
  for (const { type, data } of await readLogOf(eventStoreUrl, `room-${field.run}`)) {
    if (type.endsWith('Requested')) {
      operations.add(String(data['operationId']))
    }
  }
  for (const operationId of operations) {
    let status = ''
    const ask = async () => (status = String((await clients.get(`/v1/operations/${operationId}`)).body.status))
    await until(
      `operation ${operationId} has ended`,
      async () => ({ status: await ask() }),
      (one) => one.status in ended,
    )
    if (status in ended) {
      ended[status]! += 1
    }
  }

  const truth = await fetchVendorRooms(field)
  // The ledger cannot detect a callback that never arrived, so reconcile the affected rooms as an operator would.
  const lost = new Set([...unheard(field), ...(reconcileAll ? truth.keys() : [])])
  for (const roomId of lost) {
    await until(
      `${roomId} is reconciled`,
      () => clients.reconcile(roomId),
      (status) => status < 300 || status === 404,
    )
  }
  for (const [roomId, room] of truth) {
    await until(
      `${roomId} is what the vendor has`,
      async () => differences((await clients.get(`/v1/rooms/${roomId}`)).body, room, lost.has(roomId)),
      (found) => found.length === 0,
    )
  }

  const log = await readLogOf(eventStoreUrl, `room-${field.run}`)
  for (const [roomId, ids] of factsOf(log)) {
    await until(
      `the history of ${roomId} has each fact once`,
      () => historyOf(clients, roomId),
      (entries) => isDeepStrictEqual(entries, ids),
    )
  }
  violations.push(
    ...checkGuarantees({ log, asked, acts: clients.acts, callbacks: field.callbacks.exchanges, vendorCalls: field.vendorCalls.exchanges }),
  )
  const statuses = asked.flatMap((one) => one.statuses)
  return {
    violations,
    figures: {
      commands: asked.length,
      'of them sent again': asked.filter((one) => one.statuses.length > 1).length,
      'answers 503': statuses.filter((status) => status === 503).length,
      'lines cut': statuses.filter((status) => status === 0).length,
      ...ended,
      'callbacks sent': field.callbacks.exchanges.length,
      'callbacks acknowledged': field.callbacks.exchanges.filter(({ status }) => status === 200).length,
      'callbacks answered 503': field.callbacks.exchanges.filter(({ status }) => status === 503).length,
      'rooms with a callback that reached nobody': lost.size,
      'vendor calls': field.vendorCalls.exchanges.length,
      rooms: factsOf(log).size,
      ...countLostAndDuplicated({ log, asked, callbacks: field.callbacks.exchanges }),
      events: log.length,
    },
  }
}

/** Returns the vendor's view of the latest life of each room in this run. */
export const fetchVendorRooms = async ({ sandbox, run }: ChaosEnvironment): Promise<Map<string, Row>> => {
  const { items } = (await (await fetch(`${sandbox.url}/_sandbox/rooms`)).json()) as { items: Row[] }
  const ofRun = items.filter(({ roomId }) => String(roomId).startsWith(run)).toSorted((a, b) => Number(a['life']) - Number(b['life']))
  return new Map(ofRun.map((room) => [String(room['roomId']), room]))
}

/**
 * Lists the fields in which the ledger contradicts the vendor. Room info that the ledger does not know is ignored.
 * @param unheard whether one of the room's callbacks was lost. If so, its final state cannot be recovered after it is destroyed.
 */
const differences = (ledger: Row, vendor: Row, unheard: boolean): unknown[] => {
  const info = vendor['info'] as Row
  const known = Object.entries((ledger['info'] ?? {}) as Row).filter(([name]) => name !== 'roomType')
  const askable = !(unheard && vendor['status'] === 'destroyed')
  const compared: readonly (readonly [string, unknown, unknown])[] = [
    ['status', ledger['status'], vendor['status']],
    ['pendingOperations', ledger['pendingOperations'], []],
    ...(askable ? [['owner', ledger['owner'], vendor['owner']] as const] : []),
    ...(askable ? known.map(([name, value]) => [name, value, info[name]] as const) : []),
  ]
  return compared.filter(([, here, there]) => !isDeepStrictEqual(here, there))
}

const roomIdOf = (body: string): string | undefined => /"RoomId":"([^"]+)"/.exec(body)?.[1]

/** Returns the IDs of the rooms with a callback that was never acknowledged. */
const unheard = ({ callbacks }: ChaosEnvironment): Set<string> => {
  const heard = new Set(callbacks.exchanges.filter(({ status }) => status === 200).map(({ body }) => body))
  return new Set(callbacks.exchanges.flatMap(({ body }) => (heard.has(body) ? [] : (roomIdOf(body) ?? []))))
}

/** Returns the IDs of each room's facts, in recorded order. */
const factsOf = (log: readonly RecordedEvent[]): Map<string, string[]> => {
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

const historyOf = async ({ get }: ChaosClients, roomId: string): Promise<string[]> => {
  const ids: string[] = []
  for (let cursor = ''; ;) {
    const { status, body } = await get(`/v1/rooms/${roomId}/history?limit=500${cursor}`)
    if (status !== 200) {
      throw new Error(`answered ${status} ${JSON.stringify(body)}`)
    }
    ids.push(...body.items.map(({ eventId }: { eventId: string }) => eventId))
    if (body.nextCursor === null) {
      return ids
    }
    cursor = `&cursor=${body.nextCursor}`
  }
}
