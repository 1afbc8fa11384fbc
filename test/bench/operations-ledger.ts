import { randomBytes, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { EventToAppend, RecordedEvent } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { createSandbox } from '../../apps/sandbox/src/index.js'
import { adminAccount, createApiCaller, sdkAppId, secretKey, token } from '../support/service/test-settings.js'
import { readStoreEvents } from '../support/service/test-store.js'
import type { Bench } from './bench.js'

const sampleRoomId = 'sample-room'
const sampleTitle = 'Sample title'
const uuidPattern = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g
const timePattern = /\d{4}-\d\d-\d\dT[\d:.]+Z/g
/** It is not a multiple of 100, so that the destroys hit different rooms. */
const concurrentRooms = 101
const operationsPerRoom = 10
const operationsPerCommit = 500
const operationIntervalMs = 10_000

type Samples = Readonly<Record<'create' | 'update' | 'destroy', readonly RecordedEvent[]>>

/** Records the events of a host's create, and of an update and a destroy through the real service. */
const recordSamples = async (bench: Bench): Promise<Samples> => {
  const directory = await bench.createDirectory('samples')
  await using cleanup = new AsyncDisposableStack()
  const sandbox = cleanup.adopt(createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] }), (started) => started.close())
  await sandbox.listen(0)
  const service = await bench.service(directory, { LIVE_BASE_URL: sandbox.url }, bench.release)
  sandbox.setCallback(`${service.url}/callbacks/live`, token)
  const call = createApiCaller(service.secret)
  const roomUrl = `${service.url}/v1/rooms/${sampleRoomId}`
  await call(`${sandbox.url}/_sandbox/act`, 'POST', { roomId: sampleRoomId, account: 'anna', action: 'create', roomName: 'Opening' })
  await call(roomUrl, 'PATCH', { roomName: sampleTitle, reason: 'Ticket 4711' }, { Prefer: 'wait=30' })
  await call(`${roomUrl}?reason=Ticket+4712`, 'DELETE', undefined, { Prefer: 'wait=30' })
  await service.stop()

  const events = await readStoreEvents(`sqlite:${join(directory, 'room-ledger.db')}`, 'room-')
  const commandEvents = events.filter(({ type }) => type !== 'RoomCreated')
  const destroyStart = commandEvents.findIndex(({ type }) => type === 'RoomDestructionRequested')
  return {
    create: events.filter(({ type }) => type === 'RoomCreated'),
    update: commandEvents.slice(0, destroyStart),
    destroy: commandEvents.slice(destroyStart),
  }
}

/** Copies the events of one step, with new IDs and the given room and time. */
const copyEvents = (samples: readonly RecordedEvent[], roomId: string, timeMs: number): EventToAppend[] => {
  const newIds = new Map<string, string>()
  const json = JSON.stringify(samples.map(({ id, type, data, metadata }) => ({ id, type, data, metadata })))
    .replaceAll(uuidPattern, (id) => newIds.get(id) ?? newIds.set(id, randomUUID()).get(id)!)
    .replaceAll(timePattern, new Date(timeMs).toISOString())
    .replaceAll(sampleRoomId, roomId)
    .replaceAll(sampleTitle, `Title ${timeMs}`)
  return (JSON.parse(json) as EventToAppend[]).map((event) => ({
    ...event,
    metadata: { ...event.metadata, salt: randomBytes(32).toString('base64') },
  }))
}

/**
 * Writes confirmed operations, of which one in a hundred is a destroy and the others are updates. Consecutive operations are about
 * different rooms, and a room ID is reused after its destroy.
 */
export const writeOperations = async (bench: Bench, directory: string, count: number): Promise<void> => {
  const samples = await recordSamples(bench)
  const startedAt = Date.now() - count * operationIntervalMs
  const openRoomIds = new Set<string>()
  await using cleanup = new AsyncDisposableStack()
  const store = cleanup.adopt(await openSqliteEventStore(join(directory, 'room-ledger.db')), (opened) => opened.close())
  const appends: Promise<unknown>[] = []
  for (let index = 0; index < count; index += 1) {
    const roomId = `moderated-${Math.floor(index / (concurrentRooms * operationsPerRoom))}-${index % concurrentRooms}`
    const timeMs = startedAt + index * operationIntervalMs
    const creation = openRoomIds.has(roomId) ? [] : copyEvents(samples.create, roomId, timeMs - 5_000)
    const isDestroy = index % 100 === 99
    if (isDestroy) {
      openRoomIds.delete(roomId)
    } else {
      openRoomIds.add(roomId)
    }
    appends.push(
      store.append(`room-${roomId}`, [...creation, ...copyEvents(isDestroy ? samples.destroy : samples.update, roomId, timeMs)], 'any'),
    )
    if (appends.length === operationsPerCommit) {
      await Promise.all(appends.splice(0))
    }
  }
  await Promise.all(appends)
}
