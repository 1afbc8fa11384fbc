import { describe, expect, it, onTestFinished } from 'vitest'
import { runProgram, waitForUrl, type Program } from '../support/programs/program.js'
import { eventually } from '../support/runner/eventually.js'
import { startReceiver } from '../support/servers/receiver.js'
import { buildRevisionsByRoom, startRoomReceiver } from '../support/servers/room-receiver.js'
import { createApiCaller } from '../support/service/test-settings.js'
import { openTestStore, readStoreEvents } from '../support/service/test-store.js'
import { createChaosClients } from './harness/clients.js'
import { createChaosEnvironment } from './harness/environment.js'

/** A checkout of the last release in which `npm ci` has run. */
const lastRelease = process.env['TEST_LAST_RELEASE']

/** Starts a service whose webhook has five blocked rooms, with two events each. */
const startWithBlockedRooms = async () => {
  const environment = await createChaosEnvironment()
  const store = await openTestStore(environment.directory)
  const former = await startReceiver(() => 404)
  const path = `/v1/webhooks/${environment.runId}`
  const call = (method: string, action = '', body?: object) =>
    createApiCaller(environment.secret)(environment.nextInstanceUrl() + path + action, method, body)
  let program: Program | undefined
  const kill = async (): Promise<void> => {
    program?.kill('SIGKILL')
    await program?.ended
  }
  /** @param release A built checkout of another release. */
  const restart = async (release?: string): Promise<void> => {
    await kill()
    program = runProgram(['serve'], environment.env('one', store.url, { DELIVERY_ALLOW: '127.0.0.1' }), environment.directory, release)
    environment.instances[0] = await waitForUrl(program)
    await eventually(async () => (await fetch(`${environment.nextInstanceUrl()}/health/ready`)).ok)
  }
  onTestFinished(async () => {
    // Later tests may reuse a real server.
    await call('DELETE').catch(() => undefined)
    await kill()
    await Promise.all([former.close(), environment.close(), store.close()])
  })
  const roomIds = [1, 2, 3, 4, 5].map((number) => `${environment.runId}-${number}`)
  const renameRooms = async (RoomName: string): Promise<void> => {
    for (const RoomId of roomIds) {
      const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo: { RoomId, RoomName } }
      expect(await createChaosClients(environment).sendCallback(body)).toBe(true)
    }
  }

  await restart()
  await call('PUT', '', { url: former.url, from: 'now' })
  await renameRooms('one')
  await renameRooms('two')
  await eventually(async () => (await call('GET')).body.waitingRooms.length === 5)
  return { store, former, roomIds, call, kill, restart, renameRooms }
}

describe('a webhook with five blocked rooms', () => {
  it.each(['the request is sent', 'the URL is stored'])('moves although the service is killed as soon as %s', async (moment) => {
    const { store, roomIds, call, kill, restart } = await startWithBlockedRooms()
    const receiver = await startRoomReceiver()
    const isUrlStored = async () => (await readStoreEvents(store.url, 'webhooks')).some(({ data }) => data.push?.url === receiver.url)

    const move = call('POST', '/move', { url: receiver.url }).catch(() => undefined)
    if (moment === 'the URL is stored') {
      await eventually(isUrlStored)
    }
    await kill()
    await move
    await restart()
    if (!(await isUrlStored())) {
      await call('POST', '/move', { url: receiver.url })
    }

    await eventually(async () => (await call('GET')).body.lag === 0)
    expect(receiver.getRevisionsByRoom()).toEqual(buildRevisionsByRoom(roomIds, 2))
  })

  it.runIf(lastRelease)('sends nothing to its former URL after a rollback to the release in TEST_LAST_RELEASE', async () => {
    const { former, roomIds, call, kill, restart, renameRooms } = await startWithBlockedRooms()
    const receiver = await startRoomReceiver()
    await receiver.stopListening()
    expect(await call('POST', '/move', { url: receiver.url })).toMatchObject({ status: 200 })
    await kill()
    await receiver.resumeListening()
    const formerRequestCount = former.deliveries.length

    await restart(lastRelease)
    for (const action of ['/pause', '/secret', '/resume', '/test']) {
      expect(await call('POST', action, {})).toMatchObject({ status: 200 })
    }
    await renameRooms('three')

    await expect.poll(receiver.getRevisionsByRoom).toEqual(buildRevisionsByRoom(roomIds, 3))
    expect(former.deliveries).toHaveLength(formerRequestCount)
    await restart()
    expect((await call('GET')).body.url).toBe(receiver.url)
  })

  it.runIf(lastRelease)('has no headers at an origin to which the release in TEST_LAST_RELEASE has moved it', async () => {
    const { former, roomIds, call, restart, renameRooms } = await startWithBlockedRooms()
    const receiver = await startRoomReceiver()
    await call('POST', '/headers', { headers: { Authorization: 'only-for-the-former' } })

    await restart(lastRelease)
    expect(await call('POST', '/move', { url: receiver.url })).toMatchObject({ status: 400 })
    expect(await call('POST', '/move', { url: receiver.url, headers: {} })).toMatchObject({ status: 200 })
    await expect.poll(receiver.getRevisionsByRoom).toEqual(buildRevisionsByRoom(roomIds, 2))
    await restart()
    await renameRooms('three')

    await expect.poll(receiver.getRevisionsByRoom).toEqual(buildRevisionsByRoom(roomIds, 3))
    expect(JSON.stringify(receiver.deliveries)).not.toContain('only-for-the-former')
    expect((await call('GET')).body).toMatchObject({ headerNames: [], movedBy: { id: 'all' } })
    expect((await call('POST', '/move', { url: former.url })).body.headerNames).toEqual([])
  })
})
