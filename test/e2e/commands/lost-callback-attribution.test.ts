import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps, type CommandKind } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const cases: readonly [CommandKind, string][] = [
  ['change-owner', 'OwnerChanged'],
  ['update-room', 'RoomUpdated'],
  ['destroy-room', 'RoomDestroyed'],
]

describe("the ledger, when a command's callback was lost", () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  it.each(cases)('attributes %s to its requester when manual reconciliation detects the change first', async (kind, type) => {
    const roomId = `ours-${kind}`
    await steps.setFaults()
    await steps.prepare(kind, roomId)
    await steps.setFaults({ drop: 1 })
    const { operationId } = (await steps.sendCommand(kind, roomId).expect(202)).body
    await steps.reconcile(roomId).expect(200)
    const entry = (await steps.getHistory(roomId)).find(
      (item: { type: string; source: string }) => item.type === type && item.source !== 'callback',
    )
    expect(entry).toMatchObject({ operationId, requestedBy: { kind: 'apiKey', id: 'all' } })
    expect(await steps.getOperation(operationId)).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation' } })
  })
})
