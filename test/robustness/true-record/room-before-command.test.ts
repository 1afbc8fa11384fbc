import { expect, it } from 'vitest'
import { adminAccount } from '../../support/service/test-settings.js'
import { chooseSeeds } from '../seeds.js'
import { clock } from '../simulation/clock.js'
import { deploy, getConditions, graceMs, type Deployment } from './deployment.js'
import { getOwner, type TrueLife, type UntidyVendor } from './untidy-vendor.js'

interface Truth {
  readonly owner: string | null
  readonly roomName: string | null
}

const roomIds = ['hall', 'stage', 'studio']

/** Makes the vendor drop the connection of our next write to a room, without any effect. Returns the set of those rooms. */
const addFailingWrites = (vendor: UntidyVendor): Set<string> => {
  const failingRooms = new Set<string>()
  for (const method of ['transfer', 'update', 'destroy']) {
    const write = vendor[method].bind(vendor)
    vendor[method] = (life: TrueLife, ...rest: unknown[]) => {
      if (rest.at(-1) === adminAccount && failingRooms.delete(life.roomId)) {
        throw new Error('The write fails.')
      }
      write(life, ...rest)
    }
  }
  return failingRooms
}

/** Makes the vendor lose the next callback of a room. Returns the set of those rooms. */
const addLosses = (vendor: UntidyVendor): Set<string> => {
  const losingRooms = new Set<string>()
  for (const method of ['create', 'transfer', 'update', 'destroy']) {
    const write = vendor[method].bind(vendor)
    vendor[method] = (room: TrueLife | string, ...rest: unknown[]) => {
      vendor.isLosingCallbacks = losingRooms.delete(typeof room === 'string' ? room : room.roomId)
      try {
        return write(room, ...rest)
      } finally {
        vendor.isLosingCallbacks = false
      }
    }
  }
  return losingRooms
}

/** Plays three broadcasts in each room, and returns the true room before each command. Every owner and every new title is unique. */
const playCommands = async ({ vendor, call, read, createRandom }: Deployment, lossShare: number): Promise<Map<string, Truth>> => {
  const truths = new Map<string, Truth>()
  const losingRooms = addLosses(vendor)
  const failingRooms = addFailingWrites(vendor)

  const playRoom = async (roomId: string): Promise<void> => {
    const random = createRandom(`commands ${roomId}`)
    const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)]
    let nameCount = 0
    const nextName = (): string => `${roomId}-${(nameCount += 1)}`
    const path = `/v1/rooms/${roomId}`
    const getLife = () => vendor.findOpenLife(roomId)

    const send = async (method: string, url: string, body?: object): Promise<void> => {
      const life = getLife()
      const truth = { owner: life ? getOwner(life) : null, roomName: life?.info.RoomName ?? null }
      const needsCheck = losingRooms.has(roomId) || failingRooms.has(roomId)
      const { operationId } = (await call(method, url, body)).body
      truths.set(operationId, truth)
      if (!needsCheck) {
        return
      }
      while (!['confirmed', 'rejected'].includes((await read(`/v1/operations/${operationId}`)).status)) {
        await clock.sleep(500)
      }
    }
    const commands = {
      create: () => send('POST', '/v1/rooms', { roomId, owner: nextName(), seatTemplate: 'Karaoke' }),
      transfer: () => send('PUT', `${path}/owner`, { newOwner: nextName() }),
      rename: () => send('PATCH', path, { roomName: nextName() }),
      destroy: () => send('DELETE', path),
    }
    const actions = {
      create: () => vendor.create(roomId, nextName()),
      transfer: () => vendor.transfer(getLife(), nextName()),
      rename: () => vendor.update(getLife(), { RoomName: nextName() }),
      destroy: () => vendor.destroy(getLife()),
    }
    const sendFailing = () => {
      failingRooms.add(roomId)
      return pick([commands.transfer, commands.rename, commands.destroy])()
    }
    // Many pauses are shorter than the error of the clock's estimate.
    const pause = () => clock.sleep(pick([20, 300, 1_200, 3_000]))

    const change = async (kind: keyof typeof actions): Promise<void> => {
      const isLost = random() < lossShare
      if (isLost) {
        losingRooms.add(roomId)
      }
      await pick([commands, commands, actions])[kind]()
      await pause()
      if (isLost && kind !== 'destroy') {
        await pick([commands.transfer, sendFailing])()
        // No record could show a lost change that the next change of the same value hides, so the scan gets time to find it.
        await clock.sleep(3 * graceMs)
      }
    }

    for (let count = 0; count < 3; count += 1) {
      await change('create')
      for (let step = 0; step < 5; step += 1) {
        await pick([() => change('transfer'), () => change('rename'), () => sendFailing().then(pause)])()
      }
      await change('destroy')
      // A `CreateTime` cannot tell two broadcasts in one second apart.
      await clock.sleep(1_100)
    }
  }

  await vendor.deliver({ CallbackCommand: 'Live.CallbackAfterSendGift' })
  await Promise.all(roomIds.map(playRoom))
  await vendor.waitForCallbacks()
  await clock.sleep(3 * graceMs)
  return truths
}

/** Checks that each value is right or null, and returns the operations in which a value that existed is null. */
const expectRightOrNull = async ({ read }: Deployment, truths: Map<string, Truth>) => {
  const { items } = await read('/v1/audit/operations?include=room&limit=500')
  expect(items).toHaveLength(truths.size)
  const isWrong = (item, field: keyof Truth): boolean => item[field] !== null && item[field] !== truths.get(item.operationId)[field]
  const wrongItems = items.filter((item) => isWrong(item, 'owner') || isWrong(item, 'roomName'))
  expect(wrongItems.map((item) => ({ ...item, truth: truths.get(item.operationId) }))).toEqual([])
  return items.filter(({ kind, owner, roomName }) => kind !== 'create-room' && (owner === null || roomName === null))
}

const conditionsToTry = chooseSeeds('0-2').map((seed) => getConditions(seed, { readLagMs: 0 }))

it.for(conditionsToTry)(
  'knows the owner and the title before each command that has a callback if no callback is lost, with %j',
  async (conditions) => {
    await using deployment = await deploy(conditions)
    const truths = await playCommands(deployment, 0)

    const incompleteItems = await expectRightOrNull(deployment, truths)
    expect(incompleteItems.filter(({ confirmation }) => confirmation?.source === 'callback')).toEqual([])
  },
)

it.for(conditionsToTry)('gives the right owner and title or null if callbacks are lost or very late, with %j', async (conditions) => {
  await using deployment = await deploy(conditions)
  const truths = await playCommands(deployment, 0.25)

  const incompleteItems = await expectRightOrNull(deployment, truths)
  expect(incompleteItems.length).toBeLessThan(truths.size * 0.7)

  for (const body of deployment.vendor.lostCallbacks) {
    await deployment.vendor.deliver(body)
  }
  expect((await expectRightOrNull(deployment, truths)).length).toBeLessThan(incompleteItems.length)
})
