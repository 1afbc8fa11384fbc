/** Measures work that could grow with what happened before. Each benchmark compares the usual size with ten times that. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import type { EventToAppend } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { createSandbox } from '../../../apps/sandbox/src/index.js'
import {
  accepted,
  at,
  created,
  ownerChanged,
  ownerChangeRequested,
  roomEvent,
  updated,
} from '../../../libs/index/test/support/room-events.js'
import { openWarehouse } from '../../support/checks/warehouse.js'
import { buildLostCallbacks } from '../../support/fixtures/lost-callbacks.js'
import { readCpuTimeMs } from '../../support/programs/process-stats.js'
import { startPostgres } from '../../support/servers/postgres.js'
import { adminAccount, sdkAppId, secretKey } from '../../support/service/test-settings.js'
import { createCallbackClient } from '../../support/vendors/vendor-load.js'
import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { checkout, type Service } from '../service.js'

const repetitions = 20

const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

const startWithRooms = async (bench: Bench, rooms: Record<string, EventToAppend[]>, env: Record<string, string> = {}): Promise<Service> => {
  const directory = await bench.createDirectory('lasting-costs')
  const store = await openSqliteEventStore(join(directory, 'room-ledger.db'))
  const complete = (event: EventToAppend) => ({
    ...event,
    metadata: { ...event.metadata, sdkAppId, salt: randomBytes(32).toString('base64') },
  })
  await Promise.all(Object.entries(rooms).map(([roomId, events]) => store.append(`room-${roomId}`, events.map(complete), 'any')))
  await store.close()
  const service = await bench.service(directory, { RECONCILE_RATE: '0', ...env })
  await service.caughtUp()
  return service
}

const measureCpuMs = async ({ pid }: Service, work: () => Promise<unknown>, count = 1): Promise<number> => {
  const cpuMsBefore = readCpuTimeMs(pid)
  for (let done = 0; done < count; done += 1) {
    await work()
  }
  return (readCpuTimeMs(pid) - cpuMsBefore) / count
}

const download = async (service: Service, path: string): Promise<void> => {
  const response = await service.get(path)
  const body = await response.text()
  if (!response.ok) {
    throw new Error(`${path} failed: ${body}`)
  }
}

const compareSizes = (what: string, { usual, tenfold }, unit: Measurement['unit'] = 'ms', atMost = 2): Measurement => ({
  what,
  unit,
  values: tenfold,
  baseline: { name: 'a tenth of that', values: usual },
  target: { atMost },
})

export async function* measureLostCallbacks(bench: Bench): AsyncGenerator<Measurement> {
  const service = await startWithRooms(bench, { usual: buildLostCallbacks('usual', 100), tenfold: buildLostCallbacks('tenfold', 1_000) })
  const { send, close } = createCallbackClient(service.url, 1)
  let time = Date.now() - 3_600_000
  const requests = {
    'ten commands with include=room': (roomId: string) => download(service, `/v1/operations?roomId=${roomId}&include=room&limit=10`),
    'a page of history': (roomId: string) => download(service, `/v1/rooms/${roomId}/history?limit=50`),
    'a callback and a list': async (RoomId: string) => {
      time += 1_000
      await send({ CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo: { RoomId, RoomName: `${time}` }, EventTime: time })
      await download(service, '/v1/rooms?limit=1')
    },
  }
  await waitUntilIdle(service.pid)
  for (const [label, request] of Object.entries(requests)) {
    const measure = (roomId: string) => () => measureCpuMs(service, () => request(roomId), repetitions)
    const cpuMs = await measureInRounds(bench.rounds, { usual: measure('usual'), tenfold: measure('tenfold') })
    yield compareSizes(`CPU time of ${label}, after 1,000 lost callbacks`, cpuMs)
  }
  await close()
}

export async function* measureLongRoomSync(bench: Bench): AsyncGenerator<Measurement> {
  await using cleanup = new AsyncDisposableStack()
  const postgres = cleanup.adopt(await startPostgres(), ({ close }) => close())
  const prepare = async (factCount: number) => {
    const titles = range(factCount).map((index) => roomEvent(updated('hall', { roomName: `${index}` }), 1 + index))
    const service = await startWithRooms(bench, { hall: [roomEvent(created('hall', 'owner-0'), 0), ...titles] })
    const warehouse = cleanup.use(await openWarehouse(postgres))
    const { send, close } = createCallbackClient(service.url, 1)
    cleanup.defer(close)
    await warehouse.sync(service, [], checkout)
    let number = 0
    return async () => {
      number += 1
      await send({
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        RoomId: 'hall',
        OriginalOwner_Account: `owner-${number - 1}`,
        CurrentOwner_Account: `owner-${number}`,
        EventTime: Date.parse(at(factCount + 60 * number)),
      })
      await service.caughtUp()
      const [{ newest }] = await warehouse.query('SELECT max(xmin::text::bigint) AS newest FROM room_history')
      const cpuMs = await measureCpuMs(service, () => warehouse.sync(service, [], checkout))
      const [{ count }] = await warehouse.query('SELECT count(*) FROM room_history WHERE xmin::text::bigint > $1', newest)
      return { cpuMs, rows: count }
    }
  }
  const { usual, tenfold } = await measureInRounds(bench.rounds, { usual: await prepare(1_000), tenfold: await prepare(10_000) })
  const select = (name: 'cpuMs' | 'rows') => ({ usual: usual.map((run) => run[name]), tenfold: tenfold.map((run) => run[name]) })
  yield compareSizes('history rows that sync writes for an owner change, after 10,000 facts', select('rows'), '')
  yield compareSizes("the service's CPU time for that sync", select('cpuMs'))
}

export async function* measureOpenCommands(bench: Bench): AsyncGenerator<Measurement> {
  await using cleanup = new AsyncDisposableStack()
  const sandbox = cleanup.adopt(createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] }), (started) => started.close())
  await sandbox.listen(0)
  await fetch(`${sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify({ rest: { http502: 1 } }) })
  const prepare = async (count: number) => {
    const asCall = { source: 'command', timeSource: 'received' } as const
    const buildRoom = (roomId: string) => [
      roomEvent(created(roomId, 'anna'), 0),
      roomEvent(ownerChangeRequested(roomId, roomId, { newOwner: 'ben' }), 10, asCall),
      roomEvent(accepted(roomId), 11, { ...asCall, operationId: roomId }),
    ]
    const rooms = Object.fromEntries(range(count).map((index) => [`open-${index}`, buildRoom(`open-${index}`)]))
    const service = await startWithRooms(bench, rooms, { LIVE_BASE_URL: sandbox.url })
    return () => measureCpuMs(service, () => new Promise((resolve) => setTimeout(resolve, 1_000)), 3 * bench.seconds)
  }
  const cpuMs = await measureInRounds(bench.rounds, { usual: await prepare(300), tenfold: await prepare(3_000) })
  yield compareSizes("CPU time per second with 3,000 open commands, while the vendor's reads fail", cpuMs)
}

export async function* measureWideSeries(bench: Bench): AsyncGenerator<Measurement> {
  const buildRoom = (index: number) => [
    roomEvent(created(`room-${index}`, 'anna'), 0),
    roomEvent(ownerChanged(`room-${index}`, 'anna', `owner-${index}`), 60),
  ]
  const service = await startWithRooms(bench, Object.fromEntries(range(100).map((index) => [`room-${index}`, buildRoom(index)])))
  await waitUntilIdle(service.pid)
  const measure = (count: number) => {
    const filters = range(count).map((index) => `owner=owner-${index}&roomId=room-${index}`)
    const path = `/v1/broadcasts/series?step=hour&from=${at(0)}&to=${at(86_400)}&${filters.join('&')}`
    return () => measureCpuMs(service, () => download(service, path), repetitions)
  }
  const cpuMs = await measureInRounds(bench.rounds, { usual: measure(10), tenfold: measure(100) })
  yield compareSizes('CPU time of a series for 100 owners and 100 rooms', cpuMs, 'ms', 10)
}
