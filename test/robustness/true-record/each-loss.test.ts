import { describe, expect, it } from 'vitest'
import { chooseSeeds } from '../seeds.js'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, graceMs, type Deployment } from './deployment.js'
import { describeEvents } from './expect-true-record.js'
import { requester, warmUp } from './story.js'
import type { TrueLife } from './untidy-vendor.js'

/** Each of the two broadcasts has a create, five changes, and a destroy. */
const callbacksPerRoom = 14
const toIso = (time: number): string => new Date(time).toISOString()

/** Plays two broadcasts. A seed has the same story in every room. */
const playRoom = async ({ vendor, call, createRandom }: Deployment, roomId: string, readLagMs: number): Promise<void> => {
  const random = createRandom('story')
  // Each transfer has a new owner. Otherwise, its callback would confirm an older command that has lost its own, marked as ambiguous.
  const pickNextOwner = (life: TrueLife) => `${life.owners[0].account}-${life.owners.length}`
  const steps: ((life: TrueLife) => unknown)[] = [
    async (life) => {
      const [newOwner, reason] = [pickNextOwner(life), `ticket-${clock.now()}`]
      // The check of an operation trusts its read, so reads are current until the operation's callback has arrived.
      vendor.requestedChecks.add({ roomId, newOwner })
      await call('PUT', `/v1/rooms/${roomId}/owner`, { newOwner, reason }, { 'On-Behalf-Of': requester })
      life.owners.at(-1).reason = reason
    },
    (life) => vendor.transfer(life, pickNextOwner(life)),
    (life) => vendor.update(life, { RoomName: `show ${clock.now()}` }),
    (life) => vendor.setMetadata(life),
    (life) => vendor.toggleSeat(life, 1, 'guest'),
  ]
  const playChanges = async (owner: string): Promise<TrueLife> => {
    const life = vendor.create(roomId, owner)
    // A callback in the second of `CreateTime` cannot be ordered.
    await clock.sleep(1_000 + random() ** 2 * 2 * graceMs)
    const order = steps.map(() => random())
    for (const index of [...steps.keys()].toSorted((a, b) => order[a] - order[b])) {
      await steps[index](life)
      await clock.sleep(5 + random() ** 2 * 4_000)
    }
    return life
  }
  vendor.destroy(await playChanges('anna'))
  await clock.sleep(1_000 + random() ** 4 * 70_000)
  const secondLife = await playChanges('ben')
  // Only a read of the open room has its `CreateTime`, so the room stays open until the scan has found it.
  await clock.sleep(readLagMs + 2.5 * graceMs)
  vendor.destroy(secondLife)
}

/** Reads lag again only after `readLagMs`, so that none is older than the one before it. */
const endCurrentReadsOnDelivery = ({ vendor }: Deployment, readLagMs: number): void => {
  const { deliver, requestedChecks } = vendor
  vendor.deliver = async (body) => {
    await deliver(body)
    const isConfirmed = ({ roomId, newOwner }) => roomId === body.RoomId && newOwner === body.CurrentOwner_Account
    const check = requestedChecks.values().find(isConfirmed)
    void clock.sleep(readLagMs).then(() => requestedChecks.delete(check))
  }
}

const expectReceivedCallbacksInEffect = async ({ vendor, read }: Deployment, roomId: string): Promise<void> => {
  const lives = vendor.lives.filter((life) => life.roomId === roomId)
  const findLifeNumber = (time: number) => lives.findLastIndex(({ startedAt }) => startedAt <= time) + 1
  const received = vendor.sentCallbacks.filter((body) => body.RoomId === roomId && !vendor.lostCallbacks.includes(body))
  const isReceived = (time: number) => received.some(({ EventTime }) => EventTime === time)
  expect(received).toHaveLength(callbacksPerRoom - 1)
  expect((await read(`/v1/broadcasts?roomId=${roomId}`)).items).toMatchObject(lives.map(() => ({ status: 'ended' })))

  const history = (await read(`/v1/rooms/${roomId}/history?limit=500`)).items.filter(({ source }) => source === 'callback')
  expect(history.map(({ occurredAt, life, afterDestroy }) => [occurredAt, life, afterDestroy]).toSorted()).toEqual(
    received
      .filter(({ CallbackCommand }) => CallbackCommand.startsWith('Live.'))
      .map(({ EventTime }) => [toIso(EventTime), findLifeNumber(EventTime), false]),
  )

  const transfers = lives.flatMap(({ owners }) =>
    owners.slice(1).flatMap(({ account, since, reason }, index) => {
      const change = [findLifeNumber(since), owners[index].account, account, toIso(since), reason, reason && requester]
      return isReceived(since) ? [change] : []
    }),
  )
  for (const path of [`/v1/rooms/${roomId}/owners`, `/v1/audit/owner-changes?roomId=${roomId}&order=asc`]) {
    const { items } = await read(path)
    expect(items.map(({ life, from, to, since, reason, requestedBy }) => [life, from, to, since, reason, requestedBy?.onBehalfOf])).toEqual(
      expect.arrayContaining(transfers),
    )
  }

  const seatings = lives.flatMap((life) => life.seatings).filter(({ since }) => isReceived(since))
  expect((await read(`/v1/rooms/${roomId}/on-air`)).items.map(({ life, since }) => [life, since])).toEqual(
    expect.arrayContaining(seatings.map(({ since }) => [findLifeNumber(since), toIso(since)])),
  )
}

const expectExactBroadcasts = async ({ vendor, read }: Deployment, roomId: string): Promise<void> => {
  const { items } = await read(`/v1/broadcasts?roomId=${roomId}&sort=startedAt`)
  expect(items.map(({ startedAt, endedAt }) => [startedAt, endedAt])).toEqual(
    vendor.lives.filter((life) => life.roomId === roomId).map(({ startedAt, endedAt }) => [toIso(startedAt), toIso(endedAt)]),
  )
}

const expectInEachRoom = async (deployment: Deployment, roomIds: readonly string[], expectInRoom): Promise<void> => {
  for (const roomId of roomIds) {
    await expectInRoom(deployment, roomId).catch(async (error) => {
      error.message += `\n\nIn ${roomId}:\n${await describeEvents(deployment, roomId)}`
      throw error
    })
  }
}

describe('each callback of a reused room ID, lost in turn', () => {
  it.for([...chooseSeeds('1-3').map((seed) => getConditions(seed)), getConditions(4, { engine: 'eventstoredb' })])(
    'leaves every other one in effect in its own broadcast, and adds no broadcast if a create arrives after all, with %j',
    async (conditions) => {
      await using deployment = await deploy(conditions)
      const { vendor } = deployment
      const roomIds = Array.from({ length: callbacksPerRoom }, (_, index) => `loses-${index}`)
      vendor.isLost = (roomId, index) => roomId === roomIds[index]
      endCurrentReadsOnDelivery(deployment, conditions.readLagMs)
      await warmUp(deployment)
      await Promise.all(roomIds.map((roomId) => playRoom(deployment, roomId, conditions.readLagMs)))
      await vendor.waitForCallbacks()
      await clock.sleep(3 * graceMs)
      await expectInEachRoom(deployment, roomIds, expectReceivedCallbacksInEffect)

      const lostCreates = vendor.lostCallbacks.filter(({ CallbackCommand }) => CallbackCommand === 'Live.CallbackAfterCreateRoom')
      for (const body of lostCreates) {
        await vendor.deliver(body)
      }
      const roomsWithLateCreate = lostCreates.map(({ RoomId }) => RoomId)
      expect(roomsWithLateCreate).toHaveLength(2)
      await expectInEachRoom(deployment, roomsWithLateCreate, expectExactBroadcasts)
    },
  )
})
