import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { notFoundProblem, roomAfterSuccess, unchangedRoom, writeApis } from '../../support/checks/command-outcomes.js'
import { commandKinds, createRoomSteps, type CommandKind } from '../../support/steps/room-steps.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import type { World } from '../../support/service/world.js'

/** The expected history after reconciliation confirms each command. An unknown room's history begins with the observation. */
const expectedHistory: Record<CommandKind, readonly string[]> = {
  'create-room': ['RoomObserved'],
  'update-room': ['RoomCreated', 'RoomUpdated', 'RoomObserved'],
  'change-owner': ['RoomCreated', 'OwnerChanged', 'RoomObserved'],
  'destroy-room': ['RoomCreated', 'RoomDestroyed', 'RoomObserved'],
}

describe('the service, when determining the outcome of an operation', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createFlowWorld({ CONFIRMATION_TIMEOUT_MS: '300' })
    steps = createRoomSteps(world)
  })
  afterEach(() => steps.setFaults())
  afterAll(() => world.close())

  it.each(commandKinds)('confirms an accepted %s command through reconciliation when no callback arrives', async (kind) => {
    const roomId = `silent-${kind}`
    await steps.prepare(kind, roomId)
    await steps.setFaults({ drop: 1 })
    const response = await steps.sendCommand(kind, roomId)
    expect(response.status).toBe(202)
    expect(response.headers['location']).toBe(`/v1/operations/${response.body.operationId}`)
    expect(response.body).toMatchObject({ kind, roomId, status: 'accepted', vendor: { errorCode: 0 }, confirmation: null })

    const operation = await steps.waitForOutcome(response.body.operationId)
    expect(operation).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation', attribution: 'ambiguous' } })
    expect(operation.confirmation.unverified).toBeUndefined()
    expect(await steps.getRoom(roomId)).toMatchObject({ ...roomAfterSuccess[kind], pendingOperations: [] })
    const history = await steps.getHistory(roomId)
    expect(history.map(({ type }: { type: string }) => type)).toEqual(expectedHistory[kind])
    expect(history.at(-1)).toMatchObject({ type: 'RoomObserved' })
    const observed = history.filter(({ source }: { source: string }) => source === 'reconciliation')
    for (const entry of observed) {
      const isDatedByOk = entry.type === 'OwnerChanged' || entry.type === 'RoomUpdated'
      expect(entry).toMatchObject({ timeSource: isDatedByOk ? 'received' : 'observed', actor: { kind: 'system' } })
    }
    expect(observed.map(({ eventId }: { eventId: string }) => eventId)).toContain(operation.confirmation.eventId)
  })

  it.each([
    [100002, 'change-owner', 422, 'vendor-refused-parameters'],
    [70402, 'update-room', 422, 'vendor-refused-parameters'],
    [70107, 'change-owner', 422, 'vendor-refused-parameters'],
    [100009, 'update-room', 422, 'vendor-refused-parameters'],
    [100015, 'create-room', 422, 'vendor-refused-parameters'],
    [100003, 'create-room', 409, 'room-id-taken'],
    [100010, 'create-room', 409, 'room-id-taken'],
    [100011, 'create-room', 409, 'room-id-taken'],
    [100004, 'destroy-room', 404, 'room-not-at-vendor'],
    [100006, 'destroy-room', 409, 'vendor-not-permitted'],
    [60007, 'change-owner', 429, 'vendor-throttled'],
    [60011, 'update-room', 429, 'vendor-throttled'],
    [100012, 'create-room', 429, 'vendor-throttled'],
    [60010, 'destroy-room', 502, 'vendor-configuration'],
    [70001, 'change-owner', 502, 'vendor-configuration'],
    [100007, 'create-room', 502, 'vendor-configuration'],
  ] as const)('maps the vendor code %i for the command %s to the response %i %s', async (code, kind, status, type) => {
    const roomId = `refused-${code}`
    await steps.prepare(kind, roomId)
    await steps.setFaults({ failWith: code, commands: writeApis })
    const response = await steps.sendCommand(kind, roomId)
    expect(response.status).toBe(status)
    expect(response.headers['content-type']).toContain('application/problem+json')
    expect(response.headers['retry-after'] !== undefined).toBe(status === 429)
    expect(response.body).toMatchObject({ type: `/problems/${type}`, status, vendor: { errorCode: code, requestId: expect.any(String) } })
    const operation = await steps.getOperation(response.body.operationId)
    expect(operation).toMatchObject({ status: 'rejected', kind, roomId, vendor: { errorCode: code } })
    expect(await steps.getRoom(roomId)).toMatchObject(kind === 'create-room' ? notFoundProblem : unchangedRoom)
  })

  it('confirms a create command for an existing room only if that room matches the request', async () => {
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'already-mine', { roomName: 'First', seatTemplate: 'Karaoke' })
    const matchingResponse = await steps.create('already-mine').set('Prefer', 'wait=30')
    expect(matchingResponse.status).toBe(200)
    expect(matchingResponse.body).toMatchObject({
      status: 'confirmed',
      vendor: { errorCode: 100010 },
      confirmation: { source: 'reconciliation' },
    })
    expect(await steps.getRoom('already-mine')).toMatchObject({ owner: 'anna', origin: 'observed' })

    const conflictingResponse = await steps.create('already-mine', { roomName: 'Quite another' })
    expect(conflictingResponse.status).toBe(409)
    expect(conflictingResponse.body).toMatchObject({
      type: '/problems/room-id-taken',
      vendor: { errorCode: 100010 },
      operationId: expect.any(String),
    })
    expect((await steps.getRoom('already-mine')).info.roomName).toBe('First')
  })

  it('leaves a create command for an existing room unresolved until the room can be fetched from the vendor', async () => {
    await steps.setFaults({ drop: 1 })
    await steps.actAtVendor('create', 'mine-unseen', { roomName: 'First', seatTemplate: 'Karaoke' })
    await steps.setFaults({ drop: 1, failWith: 100001, commands: ['get_room_info'] })
    const response = await steps.create('mine-unseen')
    expect(response.status).toBe(202)
    expect(response.body).toMatchObject({ status: 'unresolved', cause: 'vendor-100010' })
    await steps.setFaults()
    expect(await steps.waitForOutcome(response.body.operationId)).toMatchObject({
      status: 'confirmed',
      confirmation: { source: 'reconciliation' },
    })
  })
})
