import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { notFoundProblem, roomAfterSuccess, unchangedRoom, writeApis } from '../../support/checks/command-outcomes.js'
import { commandKinds, createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe("the service, when the vendor's response is lost or ambiguous", () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '300', LIVE_TIMEOUT_MS: '1500' })
    steps = createRoomSteps(world)
  })
  afterEach(() => steps.setFaults())
  afterAll(() => world.close())

  it.each(commandKinds)('returns 202 (unresolved) when the response to %s is lost, and confirms it later without a retry', async (kind) => {
    const roomId = `lost-${kind}`
    await steps.prepare(kind, roomId)
    const before = steps.listCallbackCommands(roomId).length
    await steps.setFaults({ acceptThenTimeout: 1, drop: 1, commands: writeApis })
    const send = () => steps.sendCommand(kind, roomId).set('Idempotency-Key', `key-${roomId}`)
    const response = await send()
    expect(response.status).toBe(202)
    expect(response.body).toMatchObject({ kind, status: 'unresolved', cause: 'timeout', confirmation: null })
    const retryResponse = await send()
    expect(retryResponse.body.operationId).toBe(response.body.operationId)

    expect(await steps.waitForOutcome(response.body.operationId)).toMatchObject({
      status: 'confirmed',
      confirmation: { source: 'reconciliation' },
    })
    const { status, ...rest } = roomAfterSuccess[kind] as { status: string; statistics?: object }
    // A destroyed room has no statistics here, because they were in the lost response.
    expect(await steps.getRoom(roomId)).toMatchObject({ status, ...(rest.statistics ? { statistics: null } : rest) })
    expect(steps.listCallbackCommands(roomId)).toHaveLength(before + 1)
    expect((await send()).status).toBe(200)
  })

  it("uses the callback to confirm an operation even if the vendor's response is lost", async () => {
    await steps.prepare('change-owner', 'lost-told')
    await steps.setFaults({ acceptThenTimeout: 1, commands: writeApis })
    const response = await steps.changeOwner('lost-told', 'ben').set('Prefer', 'wait=10')
    expect(response.body).toMatchObject({ status: 'confirmed', confirmation: { source: 'callback' } })
    expect(response.status).toBe(200)
  })

  it('returns 202 (unresolved) for an ambiguous vendor response, and rejects the operation later if nothing changed', async () => {
    const cases = commandKinds.flatMap((kind) =>
      [
        ['timeout', { timeout: 1 }],
        ['http-502', { http502: 1 }],
        ['vendor-100001', { failWith: 100001 }],
        ['vendor-60008', { failWith: 60008 }],
      ].map(([cause, fault]) => ({ kind, cause, fault: fault as object, roomId: `vain-${kind}-${cause as string}` })),
    )
    for (const { kind, roomId } of cases) {
      await steps.prepare(kind, roomId)
    }
    const before = cases.map(({ roomId }) => steps.listCallbackCommands(roomId).length)
    const operationIds: string[] = []
    for (const { kind, roomId, cause, fault } of cases) {
      await steps.setFaults({ ...fault, commands: writeApis })
      const response = await steps.sendCommand(kind, roomId)
      expect(response.status).toBe(202)
      expect(response.body).toMatchObject({ status: 'unresolved', cause })
      operationIds.push(response.body.operationId as string)
    }
    await steps.setFaults()
    for (const operationId of operationIds) {
      expect(await steps.waitForOutcome(operationId)).toMatchObject({ status: 'rejected', cause: 'not-as-requested', confirmation: null })
    }
    for (const { kind, roomId } of cases) {
      expect(await steps.getRoom(roomId)).toMatchObject(kind === 'create-room' ? notFoundProblem : unchangedRoom)
    }
    expect(cases.map(({ roomId }) => steps.listCallbackCommands(roomId).length)).toEqual(before)
    // The caller can send the command again, and this time it succeeds.
    const retryResponse = await steps.changeOwner('vain-change-owner-timeout', 'ben').set('Prefer', 'wait=10')
    expect(retryResponse.body).toMatchObject({ status: 'confirmed', confirmation: { source: 'callback', attribution: 'unique' } })
  })
})
