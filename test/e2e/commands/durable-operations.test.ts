import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createRelay, type Relay } from '../../chaos/harness/relay.js'
import { commandKinds, createRoomSteps, vendorApiByCommand } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const requestTypes = {
  'create-room': 'RoomCreationRequested',
  'update-room': 'RoomUpdateRequested',
  'change-owner': 'OwnerChangeRequested',
  'destroy-room': 'RoomDestructionRequested',
} as const

const factTypes = {
  'create-room': 'RoomCreated',
  'update-room': 'RoomUpdated',
  'change-owner': 'OwnerChanged',
  'destroy-room': 'RoomDestroyed',
} as const

const parseApiName = (path: string): string => /\/(\w+)\?/.exec(path)?.[1] ?? path

describe('the service, while running an operation', () => {
  let world: World
  let relay: Relay
  let steps: ReturnType<typeof createRoomSteps>
  let interceptCall: (api: string) => Promise<(() => Promise<unknown>) | undefined>
  const readEventTypes = async (roomId: string): Promise<string[]> => (await world.store.events(`room-${roomId}`)).map(({ type }) => type)
  const countCalls = (api: string, roomId: string): number =>
    relay.exchanges.filter(({ path, body }) => parseApiName(path) === api && body.includes(`"${roomId}"`)).length

  beforeAll(async () => {
    interceptCall = async () => undefined
    relay = await createRelay(
      () => world.sandbox.url,
      (path) => interceptCall(parseApiName(path)),
    )
    world = await createWorld({ LIVE_BASE_URL: relay.url, CONFIRMATION_TIMEOUT_MS: '300', LIVE_TIMEOUT_MS: '2000' })
    steps = createRoomSteps(world)
  })
  afterEach(async () => {
    interceptCall = async () => undefined
    await steps.setFaults()
  })
  afterAll(async () => {
    await world.close()
    await relay.close()
  })

  it.each(commandKinds)('stores the %s request before the vendor receives the call, and stores no outcome at that point', async (kind) => {
    const roomId = `${world.startedAt}-durable-${kind}`
    await steps.prepare(kind, roomId)
    let typesAtCall: string[] = []
    interceptCall = async (api) => {
      if (api === vendorApiByCommand[kind]) {
        typesAtCall = await readEventTypes(roomId)
      }
      return undefined
    }
    const response = await steps.sendCommand(kind, roomId).set('Prefer', 'wait=10')
    expect(response.body).toMatchObject({ kind, status: 'confirmed' })
    expect(typesAtCall.at(-1)).toBe(requestTypes[kind])
  })

  it.each(commandKinds)(
    "confirms %s when the callback arrives before the vendor's response, and still stores the response",
    async (kind) => {
      const roomId = `${world.startedAt}-overtaken-${kind}`
      await steps.prepare(kind, roomId)
      let typesBeforeResponse: string[] = []
      interceptCall = async (api) =>
        api === vendorApiByCommand[kind]
          ? async () =>
              (typesBeforeResponse = await eventually(
                () => readEventTypes(roomId),
                (storedTypes) => storedTypes.at(-1) === factTypes[kind],
              ))
          : undefined
      const response = await steps.sendCommand(kind, roomId)
      expect(typesBeforeResponse.slice(-2)).toEqual([requestTypes[kind], factTypes[kind]])
      expect(response.status).toBe(200)
      expect(response.body).toMatchObject({ status: 'confirmed', vendor: { errorCode: 0 }, confirmation: { source: 'callback' } })
      expect(await readEventTypes(roomId)).toEqual([...typesBeforeResponse, 'RequestAccepted'])
      expect(countCalls(vendorApiByCommand[kind], roomId)).toBe(1)
    },
  )

  it('returns 404 when destroying a missing room, and replays the 404 for the same idempotency key without calling the vendor', async () => {
    const roomId = `${world.startedAt}-gone`
    const send = () => steps.destroy(roomId).set('Idempotency-Key', roomId)
    const first = await send()
    expect(first.status).toBe(404)
    expect(first.body).toMatchObject({ type: '/problems/room-not-at-vendor', vendor: { errorCode: 100004 } })
    const replayed = await send()
    expect({ status: replayed.status, operationId: replayed.body.operationId }).toEqual({
      status: 404,
      operationId: first.body.operationId,
    })
    expect(countCalls('destroy_room', roomId)).toBe(1)
  })

  it('returns 404 when a throttled destroy request is retried and the room no longer exists', async () => {
    const roomId = `${world.startedAt}-throttled`
    await steps.prepare('destroy-room', roomId)
    await steps.setFaults({ failWith: 60007, commands: ['destroy_room'] })
    let attempts = 0
    interceptCall = async (api) => {
      if (api !== 'destroy_room') {
        return undefined
      }
      attempts += 1
      // The first attempt is throttled, and another client destroys the room before the retry.
      return attempts === 1 ? async () => (await steps.setFaults(), await steps.actAtVendor('dissolve', roomId)) : undefined
    }
    const response = await steps.destroy(roomId)
    expect(attempts).toBe(2)
    expect(response.status).toBe(404)
    expect(await steps.getOperation(response.body.operationId)).toMatchObject({ status: 'rejected', vendor: { errorCode: 100004 } })
    // The vendor still sends a callback for the other client's action.
    expect(
      await eventually(
        () => steps.getRoom(roomId),
        ({ status }) => status === 'destroyed',
      ),
    ).toMatchObject({ destroyCause: 'DestroyByUser' })
  })

  it('confirms an unanswered destroy request once the vendor reports that the room is missing (100004), and does not retry it', async () => {
    const roomId = `${world.startedAt}-unknown`
    await steps.prepare('destroy-room', roomId)
    await steps.setFaults({ acceptThenTimeout: 1, drop: 1, commands: ['destroy_room'] })
    const response = await steps.destroy(roomId)
    expect(response.body).toMatchObject({ status: 'unresolved', cause: 'timeout' })
    expect(await steps.waitForOutcome(response.body.operationId)).toMatchObject({
      status: 'confirmed',
      confirmation: { source: 'reconciliation' },
    })
    expect(countCalls('destroy_room', roomId)).toBe(1)
  })

  it.each([
    ['applied without a response or callback', 'confirmed', { drop: 1, acceptThenTimeout: 1 }],
    ['accepted without a callback', 'confirmed', { drop: 1 }],
    ['never applied', 'rejected', { timeout: 1 }],
  ] as const)('resolves open operations after a restart (scenario: %s, expected status: %s)', async (name, status, faults) => {
    const rooms = commandKinds.map((kind) => ({ kind, roomId: `${world.startedAt}-${name.length}-${kind}` }))
    for (const { kind, roomId } of rooms) {
      await steps.prepare(kind, roomId)
    }
    // The long confirmation timeout keeps the operations open until the service stops.
    await world.restart({ CONFIRMATION_TIMEOUT_MS: '600000' })
    await steps.setFaults({ ...faults, commands: Object.values(vendorApiByCommand) })
    const openOperations = await Promise.all(rooms.map(async ({ kind, roomId }) => (await steps.sendCommand(kind, roomId)).body))
    await world.restart()
    await steps.setFaults()
    for (const { operationId } of openOperations) {
      expect(await steps.waitForOutcome(operationId)).toMatchObject({ status })
    }
    for (const { kind, roomId } of rooms) {
      expect(countCalls(vendorApiByCommand[kind], roomId)).toBe(1)
    }
  })
})
