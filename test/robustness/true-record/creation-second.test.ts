import { describe, it } from 'vitest'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions } from './deployment.js'
import { expectTrueRecord } from './expect-true-record.js'

const changes = {
  'stays as it is': () => undefined,
  ends: (vendor, life) => vendor.destroy(life),
  'changes its owner': (vendor, life) => vendor.transfer(life, 'ben'),
}
const cases = ['new', 'reopened'].flatMap((kind) => Object.keys(changes).map((change) => [kind, change]))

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
    await clock.sleep(1_000)

    vendor.isLosingCallbacks = false
    for (const callback of vendor.lostCallbacks) {
      await vendor.deliver(callback)
    }
    if (vendor.findOpenLife('hall')) {
      vendor.destroy(life)
    }
    await vendor.waitForCallbacks()

    await expectTrueRecord(deployment)
  })
})
