import { describe, expect, it } from 'vitest'
import { chooseSeeds } from '../seeds.js'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, getConditionsWithBadDate, graceMs, type Deployment } from './deployment.js'
import type { TrueLife, UntidyVendor } from './untidy-vendor.js'

/** The contract's limit for the error of a bound. */
const toleranceMs = 1_500

const lose = ({ vendor }: Deployment, change: () => unknown): number => {
  vendor.isLosingCallbacks = true
  change()
  vendor.isLosingCallbacks = false
  return vendor.lostCallbacks.at(-1).EventTime
}

const listFindings = async ({ read }: Deployment, roomId: string, type: string) => {
  const { events } = await read(`/v1/events?roomId=${roomId}&types=${type}`)
  return events.filter(({ origin }) => origin === 'reconciliation')
}

/** Opens rooms with a seated host and guest. Their callbacks are no longer recent afterward. */
const openRooms = async ({ vendor }: Deployment, ...roomIds: string[]): Promise<TrueLife[]> => {
  const lives = roomIds.map((roomId) => vendor.create(roomId, 'anna'))
  await clock.sleep(1_200)
  for (const life of lives) {
    vendor.toggleSeat(life, 0, 'anna')
    vendor.toggleSeat(life, 1, 'guest')
  }
  await vendor.waitForCallbacks()
  await clock.sleep(graceMs + 3_000)
  return lives
}

const changes: Record<string, (vendor: UntidyVendor, life: TrueLife) => unknown> = {
  OwnerChanged: (vendor, life) => vendor.transfer(life, 'ben'),
  RoomUpdated: (vendor, life) => vendor.update(life, { RoomName: 'renamed' }),
  SeatsChanged: (vendor, life) => vendor.toggleSeat(life, 1, 'guest'),
  RoomDestroyed: (vendor, life) => vendor.destroy(life),
}

describe('a lost callback', () => {
  const conditionsToTry = [
    ...chooseSeeds('0-4').map((seed) => getConditions(seed, { isTerse: false })),
    ...chooseSeeds('0,1,6').map((seed) => getConditionsWithBadDate(seed, { isTerse: false })),
  ]

  it.for(conditionsToTry)('is found as soon in a busy room as in a quiet one, within true bounds, with %j', async (conditions) => {
    await using deployment = await deploy(conditions)
    const { vendor } = deployment
    const cases = Object.keys(changes).flatMap((type) => ['busy', 'quiet'].map((pace) => ({ type, roomId: `${pace}-${type}` })))
    const lives = await openRooms(deployment, ...cases.map(({ roomId }) => roomId))
    const passBusily = async (ms: number) => {
      for (const end = clock.now() + ms; clock.now() < end; await clock.sleep(2_000)) {
        for (const life of lives.filter(({ roomId, endedAt }) => roomId.startsWith('busy') && endedAt === undefined)) {
          vendor.setMetadata(life)
          vendor.toggleSeat(life, 2, 'visitor')
        }
      }
    }
    await passBusily(6_000)
    const lossTimes = cases.map(({ type }, index) => lose(deployment, () => changes[type](vendor, lives[index])))
    // One scan of the eight rooms takes 4 s.
    await passBusily(conditions.readLagMs + 6_000 + graceMs)

    for (const [index, { type, roomId }] of cases.entries()) {
      const findings = await listFindings(deployment, roomId, type)
      expect(findings, roomId).toHaveLength(1)
      const { notbefore, time, recordedtime } = findings[0]
      expect(Date.parse(notbefore), roomId).toBeLessThanOrEqual(lossTimes[index] + toleranceMs)
      expect(Date.parse(time), roomId).toBeGreaterThanOrEqual(lossTimes[index] - toleranceMs)
      const waitedMs = Date.parse(recordedtime) - conditions.clockErrorsMs[0] - Date.parse(time)
      expect(Math.abs(waitedMs - graceMs), roomId).toBeLessThanOrEqual(toleranceMs)
    }
  })

  it.for(chooseSeeds('0,3'))('of a destroy is told from wrong "not found" responses, with seed %i', async (seed) => {
    await using deployment = await deploy(getConditions(seed, { wrongNotFoundShare: 0.04 }))
    const [life] = await openRooms(deployment, ...Array.from({ length: 50 }, (_, index) => `room-${index}`))
    lose(deployment, () => deployment.vendor.destroy(life))
    await clock.sleep(8 * graceMs)

    expect((await deployment.read('/v1/broadcasts?status=ended')).items).toMatchObject([{ roomId: life.roomId, uncertain: true }])
  })

  it('still marks the time on air if the room ends during the grace period', async () => {
    await using deployment = await deploy(getConditions(0, { readLagMs: 0, maxDelayMs: 0, isTerse: false }))
    const [life] = await openRooms(deployment, 'hall')
    lose(deployment, () => deployment.vendor.toggleSeat(life, 1, 'guest'))
    await clock.sleep(5_000)
    deployment.vendor.destroy(life)
    await clock.sleep(graceMs)

    expect((await deployment.read('/v1/broadcasts')).items).toMatchObject([{ onAirWarnings: ['report-missing'] }])
  })

  it('of a create is found in the list of public rooms', async () => {
    await using deployment = await deploy(getConditions(0))
    await clock.sleep(2_000)
    const createdAt = lose(deployment, () => deployment.vendor.create('hall', 'anna'))
    await clock.sleep(12_000 + graceMs)

    const { items } = await deployment.read('/v1/broadcasts')
    expect(items).toMatchObject([{ roomId: 'hall', status: 'live' }])
    expect(Date.parse(items[0].startedWithin.by)).toBeGreaterThan(createdAt)
  })
})

describe('a finding in its grace period', () => {
  const conditions = getConditions(0, { readLagMs: 0, maxDelayMs: 0, isTerse: false })
  const waitForRead = async ({ vendor }: Deployment, since: number) => {
    while (!vendor.reads.some(({ at }) => at > since)) {
      await clock.sleep(100)
    }
    await clock.sleep(1_000)
  }

  it('is found again after a restart, and recorded once', async () => {
    await using deployment = await deploy(conditions)
    const [life] = await openRooms(deployment, 'hall')
    const lostAt = lose(deployment, () => deployment.vendor.transfer(life, 'ben'))
    await waitForRead(deployment, lostAt)
    await deployment.instances[0].stop()
    await deployment.instances[0].start('serving', conditions.clockErrorsMs[0])
    expect(await listFindings(deployment, 'hall', 'OwnerChanged')).toEqual([])
    await clock.sleep(3 * graceMs)

    const findings = await listFindings(deployment, 'hall', 'OwnerChanged')
    expect(findings).toMatchObject([{ data: { to: 'ben' } }])
    expect(Date.parse(findings[0].notbefore)).toBeLessThanOrEqual(lostAt)
  })

  it('is not recorded if its callback is imported meanwhile', async () => {
    await using deployment = await deploy(conditions)
    const { vendor, call } = deployment
    const [life] = await openRooms(deployment, 'hall')
    lose(deployment, () => vendor.toggleSeat(life, 1, 'guest'))
    await waitForRead(
      deployment,
      lose(deployment, () => vendor.transfer(life, 'ben')),
    )
    await call('POST', '/v1/callbacks/import', { lines: vendor.lostCallbacks.map((body) => JSON.stringify(body)) })
    await clock.sleep(4 * graceMs)

    expect(await listFindings(deployment, 'hall', 'OwnerChanged,SeatsChanged')).toEqual([])
    expect((await deployment.read('/v1/rooms/hall/owners')).items).toMatchObject([{ to: 'anna' }, { to: 'ben', imported: true }])
  })

  it.for(['sqlite', 'eventstoredb'])('does not bring back an account that is erased meanwhile, on %s', async (engine) => {
    await using deployment = await deploy({ ...conditions, engine })
    const { vendor, call } = deployment
    const [life] = await openRooms(deployment, 'hall')
    const account = 'short-visitor'
    lose(deployment, () => vendor.toggleSeat(life, 2, account))
    await waitForRead(
      deployment,
      lose(deployment, () => vendor.transfer(life, account)),
    )
    lose(deployment, () => vendor.toggleSeat(life, 2, account))
    lose(deployment, () => vendor.transfer(life, 'anna'))
    await call('POST', '/v1/erasures', { account, reason: 'On request' })
    await clock.sleep(2 * graceMs)

    expect((await deployment.read('/v1/erasures')).items).toMatchObject([{ status: 'done' }])
    expect((await call('GET', '/v1/audit/export')).text).not.toContain(account)
  })
})

it('raises no hold if many rooms end at once and their callbacks are slow', async () => {
  await using deployment = await deploy(getConditions(0, { readLagMs: 0, maxDelayMs: 9_000 }))
  const lives = await openRooms(deployment, ...Array.from({ length: 40 }, (_, index) => `room-${index}`))
  const { deliver } = deployment.vendor
  const arrival = clock.sleep(9_500)
  deployment.vendor.deliver = (body) => arrival.then(() => deliver(body))
  lives.forEach((life) => deployment.vendor.destroy(life))
  await clock.sleep(3 * graceMs)

  expect(await deployment.read('/v1/drift')).toMatchObject({ state: 'running', hold: null })
  expect(deployment.logLines.filter(({ msg }) => msg.includes('drift scan'))).toEqual([])
})
