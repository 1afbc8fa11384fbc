import { readFileSync, rmSync } from 'node:fs'
import { request } from 'node:https'
import { binaryEvent, EventStoreDBClient, jsonEvent, type EventData } from '@eventstore/db-client'
import { expect } from 'vitest'
import { getReadModelFilePath } from '#index/projectors'
import { startDouble, type Double } from '../../double/index.js'
import { callProgram } from '../programs/call-program.js'
import { buildTestSettings } from '../service/test-settings.js'
import { createWorld, eventually, type World } from '../service/world.js'

/** The admin URL of a real server with TLS. The tests create a user and change the default ACLs, so the server must be disposable. */
const realAdminUrl = process.env['TEST_SECURE_EVENTSTORE_URL']

const ledgerUser = { loginName: 'ledger', fullName: 'Room Ledger', groups: ['$ops'], password: 'ledgerpw' }
const everyone = { $r: '$all', $w: '$all', $d: '$all', $mr: '$all', $mw: '$all' }
const adminsOnly = { $r: '$admins', $w: '$admins', $d: '$admins', $mr: '$admins', $mw: '$admins' }

/** Calls the HTTP API of the real server as its administrator. */
const postAsAdmin = (path: string, body: object = {}): Promise<void> => {
  const { hostname, port, username, password, searchParams } = new URL(realAdminUrl!)
  const ca = readFileSync(searchParams.get('tlsCAFile')!)
  const options = {
    hostname,
    port,
    path,
    ca,
    method: 'POST',
    auth: `${username}:${password}`,
    headers: { 'Content-Type': 'application/json' },
  }
  return new Promise((resolve, reject) => {
    request(options, (response) => response.resume().on('end', resolve))
      .on('error', reject)
      .end(JSON.stringify(body))
  })
}

const startServer = async (): Promise<{ readonly adminUrl: string; readonly ledgerUrl: string; readonly double?: Double }> => {
  if (realAdminUrl) {
    await postAsAdmin('/users/', ledgerUser)
    return { adminUrl: realAdminUrl, ledgerUrl: realAdminUrl.replace(/\/\/.*@/, `//ledger:${ledgerUser.password}@`) }
  }
  const double = await startDouble({ tls: true, users: { admin: { password: 'changeit', groups: ['$admins'] }, ledger: ledgerUser } })
  return { adminUrl: double.urlAs('admin', 'changeit'), ledgerUrl: double.urlAs('ledger', ledgerUser.password), double }
}

/** Starts the service as the least-privilege user from the manual, on a server that an administrator and other programs also use. */
export const startSharedServer = async (
  beforeStart?: (admin: EventStoreDBClient) => Promise<void>,
  settings: Record<string, string> = {},
) => {
  const { adminUrl, ledgerUrl, double } = await startServer()
  const admin = EventStoreDBClient.connectionString(adminUrl)
  const acls = { $userStreamAcl: everyone, $systemStreamAcl: { ...adminsOnly, $r: ['$admins', 'ledger'] } }
  await admin.appendToStream('$settings', jsonEvent({ type: 'update-default-acl', data: acls }))
  await beforeStart?.(admin)
  const world: World = await createWorld(
    { EVENT_STORE_URL: ledgerUrl, LOG_LEVEL: process.env['TEST_LOG_LEVEL'] ?? 'fatal', ...settings },
    {},
    'sqlite',
  )
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  let eventTime = Date.now() - 30_000

  /** Sends a callback, and returns its body so that it can be sent again. */
  const send = async (body: object): Promise<object> => {
    eventTime += 1
    const timedBody = { Operator_Account: 'anna', EventTime: eventTime, ...body }
    await world.callback(timedBody).expect(200)
    return timedBody
  }
  const findListedRoom = async (roomId: string) =>
    (await get(`/v1/rooms?q=${roomId}&limit=500`)).items.find((room: { roomId: string }) => room.roomId === roomId)
  const listProblemKinds = async (roomId: string): Promise<string[]> => {
    const problems: { stream: string; kind: string }[] = (await get('/v1/status')).streamProblems
    return problems.filter(({ stream }) => stream === `room-${roomId}`).map(({ kind }) => kind)
  }
  const waitForReadModels = () =>
    eventually(
      // The service responds with 503 if the server is slow.
      () => world.api('get', '/v1/status'),
      ({ status, body }) => status !== 503 && [body.directory, body.tree].every(({ lag, rebuilding }) => lag === 0 && !rebuilding),
    )

  return {
    world,
    admin,
    double,
    ledgerUrl,
    get,
    findListedRoom,
    listProblemKinds,
    waitForReadModels,
    create: (roomId: string) =>
      send({ CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId: roomId, Owner_Account: 'anna' } }),
    changeOwner: (roomId: string, from: string, to: string) =>
      send({ CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: roomId, OriginalOwner_Account: from, CurrentOwner_Account: to }),
    /** Returns the first event of a stream, as a template for forgeries. */
    readFirstEvent: async (stream: string) => {
      const [{ event }] = (await Array.fromAsync(admin.readStream(stream, { maxCount: 1 }))) as [{ event: object }]
      return event as { type: string; data: Record<string, unknown>; metadata: Record<string, unknown> }
    },
    expectOwner: async (roomId: string, owner: string | undefined): Promise<void> => {
      await expect.poll(async () => (await findListedRoom(roomId))?.owner).toBe(owner)
    },
    expectProblems: async (roomId: string, kinds: readonly string[]): Promise<void> => {
      await expect.poll(() => listProblemKinds(roomId)).toEqual(kinds)
    },
    /** Restarts the service without its read models, like a new instance. */
    restartWithoutReadModels: async (): Promise<void> => {
      await world.restart({}, () => {
        for (const name of ['directory', 'audit']) {
          rmSync(getReadModelFilePath(buildTestSettings(world.directory).DATA_DIR, name))
        }
      })
      await waitForReadModels()
    },
    scavenge: async (): Promise<void> => (double ? double.scavenge() : postAsAdmin('/admin/scavenge')),
    runCommand: (...args: readonly string[]) => {
      const env = { ...buildTestSettings(world.directory, world.sandbox.url), EVENT_STORE_URL: ledgerUrl, PORT: new URL(world.url).port }
      return callProgram(args, env, world.directory)
    },
    close: async (): Promise<void> => {
      await world.close()
      await admin.dispose()
      await double?.close()
    },
  }
}
export type SharedServer = Awaited<ReturnType<typeof startSharedServer>>

type Template = Awaited<ReturnType<SharedServer['readFirstEvent']>>

const createJsonEvent = (type: string, data: unknown, metadata?: unknown): EventData =>
  jsonEvent({ type, data: data as never, metadata: metadata as never })
const createBinaryEvent = (type: string, content: string): EventData =>
  binaryEvent({ type, data: Buffer.from(content, 'latin1'), metadata: Buffer.from([255, 0]) })

/** Builds events that the ledger cannot have written. Some imitate a real `RoomCreated` event. */
export const foreignEvents: Readonly<Record<string, (template: Template) => EventData>> = {
  "another program's RoomCreated": () => createJsonEvent('RoomCreated', { hotel: 'x' }),
  'an unknown type': ({ metadata }) => createJsonEvent('RoomCleaned', { operationId: 7 }, metadata),
  'a binary body': () => createBinaryEvent('OwnerChanged', '\xff\x00'),
  'an array body': ({ metadata }) => createJsonEvent('RoomUpdated', [1, 2], metadata),
  'a string body': ({ metadata }) => createJsonEvent('RoomDestroyed', 'gone', metadata),
  'array metadata': ({ data }) => createJsonEvent('RoomCreated', data, ['a']),
  'a high schema version without our metadata': () =>
    createJsonEvent('RoomCreated', {}, { schema: 9, recordedAt: '2999-01-01T00:00:00.000Z' }),
  'an owner that is an object': ({ data, metadata }) =>
    createJsonEvent('OwnerChanged', { roomId: data['roomId'], to: { name: 'eve' } }, metadata),
  'admins that are not a list': ({ data, metadata }) =>
    createJsonEvent('RoomAdminsChanged', { roomId: data['roomId'], change: 'add', admins: 5 }, metadata),
  'an invalid time': ({ data, metadata }) => createJsonEvent('RoomCreated', data, { ...metadata, occurredAt: 'yesterday' }),
  "another room's ID": ({ data, metadata }) => createJsonEvent('RoomCreated', { ...data, roomId: 'elsewhere', owner: 'eve' }, metadata),
  'a request without a requester': ({ data, metadata }) =>
    createJsonEvent('RoomUpdateRequested', { roomId: data['roomId'], operationId: 'x' }, metadata),
  'a link': () => createBinaryEvent('$>', '0@ledger'),
}
