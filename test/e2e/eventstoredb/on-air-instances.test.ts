import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildCreateCallback,
  describePeriods,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const start = Date.now() - 3_600_000
const minute = (minutes: number): number => start + minutes * 60_000

describe('on-air recording on two instances', () => {
  let first: World
  let second: World
  beforeAll(async () => {
    const settings = { LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' }
    first = await createWorld(settings, {}, 'eventstoredb')
    second = await createWorld({ ...settings, ...first.store.env }, {}, 'sqlite')
  })
  afterAll(async () => {
    await second.close()
    await first.close()
  })

  it('records a buffered member callback after the other instance receives a delayed seat callback', async () => {
    await sendCallbacks(first, buildCreateCallback('late', 'anna', minute(0)), buildMemberCallback('late', 'Leave', ['ben'], minute(9)))
    await sendCallbacks(second, buildSeatsCallback('late', { 1: 'ben' }, minute(2)))

    await eventually(async () => (await describePeriods(first, 'late', start)).join() === 'ben 2-9 offline')
  })

  it('records a callback once if both instances receive it', async () => {
    const bodies = [
      buildCreateCallback('twice', 'anna', minute(0)),
      buildSeatsCallback('twice', { 0: 'anna' }, minute(1)),
      buildMemberCallback('twice', 'Leave', ['anna'], minute(2)),
    ]

    await Promise.all([sendCallbacks(first, ...bodies), sendCallbacks(second, ...bodies)])

    expect((await first.store.events('onAir-twice')).map(({ type }) => type)).toEqual(['SeatsChanged', 'PresenceChanged'])
  })
})
