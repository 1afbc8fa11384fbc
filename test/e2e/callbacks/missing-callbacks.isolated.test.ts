import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the detection of missing callbacks', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '500', RECONCILE_RATE: '0' })
    steps = createRoomSteps(world)
    for (const roomId of ['heard', 'unheard', 'gone', 'late']) {
      await steps.prepare('change-owner', roomId)
    }
  })
  afterAll(() => world.close())

  /** Reads every endpoint that reports missing callbacks. Their counts may differ while the room index catches up. */
  const readIndicators = async () => {
    const report = (await world.api('get', '/v1/callbacks').expect(200)).body.unreportedChanges
    const status = (await world.api('get', '/v1/status').expect(200)).body.callbacks.unreportedChanges
    const ready = (await world.anonymous.get('/health/ready').expect(200)).body
    const [, metric] = /^room_ledger_unreported_changes (\d+)$/m.exec((await world.anonymous.get('/metrics')).text)!
    const counts = new Set([report.lastHour, status.lastHour, ready.details.callbacks.unreportedChangesLastHour, Number(metric)])
    return [[...counts].join(' or '), report.callbacksMissing, ready.callbacks]
  }
  const waitForIndicators = (...expected: unknown[]) =>
    eventually(readIndicators, (actual) => JSON.stringify(actual) === JSON.stringify(expected))

  it('does not warn about changes for which the vendor never sends callbacks', async () => {
    const { body } = await steps.update('heard', { notice: 'Hello' })
    expect(await steps.waitForOutcome(body.operationId)).toMatchObject({ confirmation: { source: 'reconciliation' } })
    expect(await readIndicators()).toEqual(['0', false, 'connected'])
  })

  it('stops counting a change as unreported once its late callback arrives', async () => {
    await steps.setFaults({ drop: 1 })
    const { updatedAt } = await steps.getRoom('late')
    await steps.actAtVendor('dissolve', 'late')
    await steps.reconcile('late').expect(200)
    await waitForIndicators('1', true, 'callbacks-missing')
    const lateCallback = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'late', EventTime: Date.parse(updatedAt) + 1 }
    await world.callback({ ...lateCallback, EventType: 'DestroyByUser' }).expect(200)
    await waitForIndicators('0', false, 'connected')
  })

  it('reports the number of unreported changes, even across a restart, until callbacks resume', async () => {
    await steps.setFaults({ drop: 1 })
    const responses = [
      await steps.create('made'),
      await steps.changeOwner('heard', 'ben'),
      await steps.update('heard', { roomName: 'Second' }),
    ]
    for (const { body } of responses) {
      await steps.waitForOutcome(body.operationId)
    }
    await steps.actAtVendor('transferOwner', 'unheard', { newOwner: 'mia' })
    await steps.actAtVendor('dissolve', 'gone')
    for (const roomId of ['unheard', 'gone']) {
      await steps.reconcile(roomId).expect(200)
    }
    await waitForIndicators('5', true, 'callbacks-missing')
    expect((await world.anonymous.get('/metrics')).text).toContain('\nroom_ledger_unreported_owner_changes 1\n')
    const { items } = (await world.api('get', '/v1/callbacks/missing').expect(200)).body
    expect(items.map(({ roomId }: { roomId: string }) => roomId).toSorted()).toEqual(['gone', 'heard', 'heard', 'made', 'unheard'])
    await world.restart()
    await waitForIndicators('5', true, 'callbacks-missing')

    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_700_000 })
    onTestFinished(() => void vi.useRealTimers())
    await waitForIndicators('0', true, 'callbacks-missing')
    const renameCallback = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo: { RoomId: 'made', RoomName: 'Third' } }
    await world.callback({ ...renameCallback, EventTime: Date.now() }).expect(200)
    await waitForIndicators('0', false, 'connected')
  })
})
