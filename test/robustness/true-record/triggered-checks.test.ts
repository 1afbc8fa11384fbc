import { describe, expect, it } from 'vitest'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, graceMs, type Deployment } from './deployment.js'
import { expectTrueRecord } from './expect-true-record.js'
import { requester } from './story.js'

const conditions = getConditions(0, { maxDelayMs: 0, readLagMs: 4_000 })

/** Plays a first broadcast, and starts a second one whose owner changes. No callback of the second has been delivered yet. */
const reuseRoomId = async ({ vendor }: Deployment) => {
  const firstLife = vendor.create('hall', 'anna')
  await clock.sleep(2_000)
  vendor.destroy(firstLife)
  await clock.sleep(2_000)
  vendor.isLosingCallbacks = true
  const life = vendor.create('hall', 'carla')
  await clock.sleep(5_000)
  vendor.transfer(life, 'ben')
  await clock.sleep(100)
  vendor.setMetadata(life)
  await clock.sleep(2_000)
  const [create, transfer, metadata] = vendor.lostCallbacks
  return { create, transfer, metadata }
}

const endBroadcast = async ({ vendor }: Deployment): Promise<void> => {
  vendor.isLosingCallbacks = false
  await clock.sleep(3 * graceMs)
  vendor.destroy(vendor.findOpenLife('hall'))
  await vendor.waitForCallbacks()
}

describe('a check that a callback triggers, with a read that lags', () => {
  it.for([
    { first: ['metadata', 'create'], last: 'transfer' },
    { first: ['transfer', 'metadata'], last: 'create' },
  ])('brings back no former owner if $first overtake the $last', async ({ first, last }) => {
    await using deployment = await deploy(conditions)
    const { vendor } = deployment
    const callbacks = await reuseRoomId(deployment)
    await vendor.pauseDuring(async () => {
      for (const name of first) {
        await vendor.deliver(callbacks[name])
      }
    })
    await clock.sleep(1_000)
    await vendor.deliver(callbacks[last])
    await endBroadcast(deployment)

    await expectTrueRecord(deployment)
  })

  it('completes the fields of a new room, and keeps an owner who has just taken over', async () => {
    await using deployment = await deploy(conditions)
    const { vendor, call, read } = deployment
    const room = { roomId: 'hall', owner: 'anna', seatTemplate: 'Karaoke', activityStatus: 1, reason: 'ticket-1' }
    vendor.isLosingCallbacks = true
    await call('POST', '/v1/rooms', room, { 'On-Behalf-Of': requester, Prefer: 'wait=0' })
    await clock.sleep(3_000)
    const life = vendor.findOpenLife('hall')
    life.owners[0].reason = room.reason
    vendor.transfer(life, 'ben')
    await clock.sleep(2_000)
    for (const callback of vendor.lostCallbacks) {
      await vendor.deliver(callback)
    }
    await clock.sleep(4_000)
    expect(await read('/v1/rooms/hall')).toMatchObject({ owner: 'ben', info: { seatTemplate: 'Karaoke' } })
    await endBroadcast(deployment)

    await expectTrueRecord(deployment)
  })
})
