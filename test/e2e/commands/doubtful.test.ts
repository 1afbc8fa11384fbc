import { parse } from 'csv-parse/sync'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { createRoomSteps, vendorApiByCommand } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const getCsv = async (path: string) => parse((await world.api('get', `${path}&format=csv`).expect(200)).text, { columns: true, bom: true })

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' })
  steps = createRoomSteps(world)
})
afterEach(() => steps.setFaults())
afterAll(() => world.close())

/** Each room in these tests has a requester of its own, who is named after it. */
const expectDoubtInEveryView = async ({ operationId, roomId }, doubtful: true | undefined): Promise<void> => {
  const lists = [
    `/v1/operations?onBehalfOf=${roomId}`,
    `/v1/audit/operations?onBehalfOf=${roomId}`,
    `/v1/rooms/${roomId}/operations?onBehalfOf=${roomId}`,
    `/v1/audit/activity?person=${roomId}`,
  ]
  expect((await steps.getOperation(operationId)).doubtful).toBe(doubtful)
  for (const path of lists) {
    expect((await get(path)).items.map((item) => [item.status, item.doubtful])).toEqual([['confirmed', doubtful]])
    expect(await getCsv(path)).toMatchObject([{ doubtful: String(doubtful ?? false) }])
  }
}

describe('a command without an OK', () => {
  it.each([
    ['change-owner', 'transferOwner', { newOwner: 'ben' }],
    ['update-room', 'update', { roomName: 'Second' }],
    ['destroy-room', 'dissolve', {}],
    ['create-room', 'create', { roomName: 'First' }],
  ] as const)('is doubtful if the host makes the change (%s)', async (kind, action, values) => {
    const roomId = `by-host-${kind}`
    await steps.prepare(kind, roomId)
    // The operation stays open while the reads fail too.
    await steps.setFaults({ failWith: 100001, commands: [vendorApiByCommand[kind], 'get_room_info'] })
    const { body: operation } = await steps.sendCommand(kind, roomId).set('On-Behalf-Of', roomId).expect(202)
    await steps.actAtVendor(action, roomId, values)
    await steps.setFaults()
    await steps.waitForOutcome(operation.operationId)

    await expectDoubtInEveryView(operation, true)
  })

  it.each(['change-owner', 'update-room', 'create-room'] as const)('is not doubtful once its own callback arrives (%s)', async (kind) => {
    const roomId = `own-callback-${kind}`
    await steps.prepare(kind, roomId)
    await steps.setFaults({ acceptThenTimeout: 1, commands: [vendorApiByCommand[kind]] })
    const { body: operation } = await steps.sendCommand(kind, roomId).set('On-Behalf-Of', roomId)
    await eventually(
      () => steps.getHistory(roomId),
      (history) => history.some(({ source, operationId }) => source === 'callback' && operationId === operation.operationId),
    )
    await steps.waitForOutcome(operation.operationId)

    await expectDoubtInEveryView(operation, undefined)
  })
})
