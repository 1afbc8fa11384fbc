import { expect, it, onTestFinished } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld } from '../../support/service/world.js'

it('include=details gives each broadcast its own items of the lists of ownerships, owner changes, and periods on air', async () => {
  const world = await createWorld({ RECONCILE_RATE: '0', LIVE_RECORD_ON_AIR: 'true' })
  onTestFinished(() => world.close())
  const [roomId, ...accounts] = Array.from({ length: 4 }, () => crypto.randomUUID().slice(0, 8))
  const [host, unseenOwner, heir] = accounts
  const change = { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: roomId, OriginalOwner_Account: unseenOwner }
  for (const start of [Date.now() - 7_200_000, Date.now() - 3_600_000]) {
    await sendCallbacks(
      world,
      buildCreateCallback(roomId, host, start),
      buildSeatsCallback(roomId, { 0: host }, start + 1_000),
      { ...change, CurrentOwner_Account: heir, EventTime: start + 2_000 },
      buildDestroyCallback(roomId, start + 60_000),
    )
  }
  const list = async (path: string) => (await world.api('get', path).expect(200)).body.items

  const broadcasts = await list(`/v1/broadcasts?roomId=${roomId}&recordedSince=2020-01-01T00:00:00Z&include=details`)

  expect(broadcasts.map((each) => [each.ownerships.length, each.ownerChanges.length, each.onAirPeriods.length])).toEqual([
    [3, 2, 1],
    [3, 2, 1],
  ])
  for (const { life, ownerships, ownerChanges, onAirPeriods } of broadcasts) {
    const listOfLife = async (path: string) => (await list(path)).filter((item) => item.life === life)
    expect(ownerChanges).toEqual(await listOfLife(`/v1/owner-changes?roomId=${roomId}&order=asc`))
    expect(onAirPeriods).toEqual(await listOfLife(`/v1/rooms/${roomId}/on-air`))
    for (const { account, ...ownership } of ownerships) {
      expect([ownership]).toEqual(await listOfLife(`/v1/accounts/${account}/ownerships`))
    }
  }
  expect((await list(`/v1/broadcasts?roomId=${roomId}`))[0]).not.toHaveProperty('ownerships')
})
