import { parse } from 'csv-parse/sync'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { adminAccount, createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
const getCsv = async (path: string) =>
  parse((await world.api('get', `/v1/audit/${path}&format=csv&ids=plain`).expect(200)).text, { columns: true })
const listLastColumns = (row: object, count: number): string[] => Object.keys(row).slice(-count)
const buildTransfer = (RoomId: string, from: string, to: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  EventTime,
})

beforeAll(async () => {
  // No check runs unless a test requests it.
  world = await createWorld({ RECONCILE_RATE: '0', CONFIRMATION_TIMEOUT_MS: '600000' })
  steps = createRoomSteps(world)
})
afterEach(() => steps.setFaults())
afterAll(() => world.close())

describe('a CSV file', () => {
  it('names the fields of a command that could not be verified', async () => {
    const unreportedOptions = { isUnlimitedRoomEnabled: true, isCloudRecordEnabled: true }
    await steps.create('recorded', unreportedOptions).set('Prefer', 'wait=30').expect(200)
    await steps.update('recorded', { roomName: 'Second' }).set('Prefer', 'wait=30').expect(200)

    const rows = await getCsv('operations?roomId=recorded')

    expect(rows.map(({ unverified }) => unverified)).toEqual(['', 'isUnlimitedRoomEnabled isCloudRecordEnabled'])
    expect(listLastColumns(rows[0], 3)).toEqual(['confirmationSource', 'attribution', 'unverified'])
  })

  it('says that a callback matches several commands', async () => {
    await steps.prepare('change-owner', 'contested')
    await steps.setFaults({ drop: 1 })
    await steps.changeOwner('contested', 'ben').expect(202)
    await steps.changeOwner('contested', 'carla').expect(202)
    await steps.changeOwner('contested', 'ben').expect(202)
    // The callback's time lies in neither call.
    const callback = { ...buildTransfer('contested', 'anna', 'ben', Date.now() + 5_000), Operator_Account: adminAccount }
    await world.callback(callback, { query: { OptPlatform: 'RESTAPI' } }).expect(200)

    const operations = await getCsv('operations?roomId=contested&status=confirmed')
    const events = await getCsv('export?roomId=contested&types=RoomCreated,OwnerChanged')

    expect(operations.map(({ attribution }) => attribution)).toEqual(['ambiguous', 'unique'])
    expect(events.map(({ attribution }) => attribution)).toEqual(['unique', 'ambiguous'])
  })

  it('has the bounds of each gap in an owner trail, and none for an anomaly with an exact time', async () => {
    const start = Date.now() - 3_600_000
    const toTime = (offsetMs: number): string => new Date(start + offsetMs).toISOString()
    await sendCallbacks(
      world,
      buildCreateCallback('gaps', 'anna', start),
      buildTransfer('gaps', 'ben', 'carla', start + 1_000),
      buildTransfer('gaps', 'dora', 'emil', start + 2_000),
    )

    const gaps = await getCsv('anomalies?roomId=gaps&kind=owner-gap')

    expect(gaps).toMatchObject([
      { found: 'dora', occurredAfter: toTime(1_000), occurredAt: toTime(2_000), occurredBy: toTime(2_000) },
      { found: 'ben', occurredAfter: toTime(0), occurredAt: toTime(1_000), occurredBy: toTime(1_000) },
    ])
    expect(listLastColumns(gaps[0], 4)).toEqual(['eventIds', 'occurredBy', 'owner', 'imported'])
    const lateCallbacks = await getCsv('anomalies?roomId=gaps&kind=late-callback')
    expect(lateCallbacks.map(({ occurredAfter, occurredBy }) => occurredAfter + occurredBy)).toEqual(['', '', ''])
  })

  it('has the bounds of a change that only a check found', async () => {
    await steps.prepare('change-owner', 'checked')
    await steps.setFaults({ drop: 1 })
    const { body } = await steps.changeOwner('checked', 'ben').expect(202)
    await steps.reconcile('checked').expect(200)
    const { confirmation } = await steps.waitForOutcome(body.operationId)
    const { sinceWithin } = (await steps.getOwners('checked')).items.at(-1)

    const events = await getCsv('export?roomId=checked&types=OwnerChanged')

    expect(await getCsv('anomalies?roomId=checked&kind=confirmed-by-reconciliation')).toMatchObject([
      { occurredBy: confirmation.occurredAt },
    ])
    expect(events).toMatchObject([{ occurredAfter: sinceWithin.after, occurredAt: sinceWithin.by }])
    expect(listLastColumns(events[0], 3)).toEqual(['requestedByName', 'attribution', 'occurredAfter'])
  })
})
