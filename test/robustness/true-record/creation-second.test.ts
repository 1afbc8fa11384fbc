import { describe, expect, it } from 'vitest'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions } from './deployment.js'
import { expectTrueRecord } from './expect-true-record.js'

const changes = {
  'stays as it is': () => undefined,
  ends: (vendor, life) => vendor.destroy(life),
  'changes its owner': (vendor, life) => vendor.transfer(life, 'ben'),
}
const cases = ['new', 'reopened'].flatMap((kind) => Object.keys(changes).map((change) => [kind, change]))

/** Delivers the callbacks that were held back, and ends the broadcast. */
const deliverLateCallbacks = async (vendor, life): Promise<void> => {
  await clock.sleep(1_000)

  vendor.isLosingCallbacks = false
  for (const callback of vendor.lostCallbacks) {
    await vendor.deliver(callback)
  }
  if (vendor.findOpenLife('hall')) {
    vendor.destroy(life)
  }
  await vendor.waitForCallbacks()
}

describe.each([
  ['sqlite', 0],
  ['sqlite', -300],
  ['sqlite', 10_000],
  ['sqlite', -10_000],
  ['eventstoredb', 0],
])("a requested check in the second of a room's creation, on %s with a clock error of %i ms", (engine, clockErrorMs) => {
  it.for(cases)('leaves a true record if a %s room then %s, and the callbacks are late', async ([kind, change]) => {
    await using deployment = await deploy(getConditions(0, { engine, clockErrorsMs: [clockErrorMs], maxDelayMs: 0, readLagMs: 0 }))
    const { vendor, call } = deployment
    const earlierLife = kind === 'reopened' && vendor.create('hall', 'carla')
    await clock.sleep(3_000)
    vendor.isLosingCallbacks = true
    if (earlierLife) {
      vendor.destroy(earlierLife)
    }
    await clock.sleep(1_400 - (clock.now() % 1000))
    const life = vendor.create('hall', 'anna')
    const check = call('POST', '/v1/rooms/hall/reconcile')
    do {
      await clock.sleep(50)
    } while (!vendor.reads.some(({ roomId, at }) => roomId === 'hall' && at >= life.startedAt))
    changes[change](vendor, life)
    await check

    await deliverLateCallbacks(vendor, life)

    await expectTrueRecord(deployment)
  })
})

describe.each([0, 45_000, -10_000])('a requested check with a slow read, and a clock error of %i ms', (clockErrorMs) => {
  it.for(Object.keys(changes))('leaves a true record if a room is opened during the read and then %s', async (change) => {
    await using deployment = await deploy(getConditions(0, { clockErrorsMs: [clockErrorMs], maxDelayMs: 0, readLagMs: 0 }))
    const { vendor, call } = deployment
    vendor.isLosingCallbacks = true
    await clock.sleep(3_400 - (clock.now() % 1000))
    const readGate = Promise.withResolvers<void>()
    void vendor.pauseDuring(() => readGate.promise)
    const check = call('POST', '/v1/rooms/hall/reconcile')
    await clock.sleep(2_800)
    const life = vendor.create('hall', 'anna')
    // The room changes after the vendor has read it, but before the response arrives.
    vendor.afterRead = async () => {
      vendor.afterRead = undefined
      await clock.sleep(50)
      changes[change](vendor, life)
      await clock.sleep(100)
    }
    readGate.resolve()
    await check

    await deliverLateCallbacks(vendor, life)

    await expectTrueRecord(deployment)
  })
})

describe.each(['sqlite', 'eventstoredb'])("a requested check on %s that can read only in the room's first second", (engine) => {
  it.for(Object.keys(changes))('succeeds, and leaves a true record if the new room %s', async (change) => {
    await using deployment = await deploy(getConditions(0, { engine, clockErrorsMs: [0], maxDelayMs: 0, readLagMs: 0 }))
    const { vendor, call } = deployment
    vendor.isLosingCallbacks = true
    await clock.sleep(3_200 - (clock.now() % 1000))
    const life = vendor.create('hall', 'anna')
    vendor.afterRead = async () => {
      vendor.afterRead = undefined
      vendor.unreadableRooms.add('hall')
      await clock.sleep(50)
      changes[change](vendor, life)
    }
    const { status } = await call('POST', '/v1/rooms/hall/reconcile')
    vendor.unreadableRooms.clear()

    await deliverLateCallbacks(vendor, life)

    await expectTrueRecord(deployment)
    expect(status).toBe(200)
  })
})

it('confirms a create with an unclear response by the only read that saw the room', async () => {
  await using deployment = await deploy(getConditions(0, { clockErrorsMs: [0], maxDelayMs: 0, readLagMs: 0 }))
  const { vendor, call, read } = deployment
  vendor.isLosingCallbacks = true
  await clock.sleep(3_100 - (clock.now() % 1000))
  vendor.unclearRooms.add('hall')
  vendor.afterRead = async () => {
    if (vendor.findOpenLife('hall')) {
      vendor.unreadableRooms.add('hall')
    }
  }

  await call('POST', '/v1/rooms', { roomId: 'hall', owner: 'anna', seatTemplate: 'Karaoke' })
  await clock.sleep(2_500)
  vendor.destroy(vendor.findOpenLife('hall')!)
  vendor.unreadableRooms.clear()
  await clock.sleep(60_000)

  expect((await read('/v1/rooms/hall/operations')).items).toMatchObject([{ status: 'confirmed' }])
  expect((await read('/v1/broadcasts?roomId=hall')).items).toHaveLength(1)
})
