import { expect } from 'vitest'
import { clock } from '../simulation/clock.js'
import { graceMs, type Deployment } from './deployment.js'
import { getOwner, type TrueLife, type UntidyVendor } from './untidy-vendor.js'

export const requester = 'staff-17'
const hosts = ['anna', 'ben', 'carla']

/** If a room really ends just after a wrong "not found", and its callback is slow, the second read confirms the first. That is a known limit. */
const waitUntilNotDoubted = async (vendor: UntidyVendor, roomId: string): Promise<void> => {
  const isDoubted = () => vendor.reads.some((read) => read.roomId === roomId && read.isWrong && clock.now() - read.at < graceMs + 1_000)
  while (isDoubted()) {
    await clock.sleep(500)
  }
}

/** Plays two broadcasts in one room. Each step comes once, in a random order and at a random moment. */
const playRoom = async ({ vendor, call, read, createRandom }: Deployment, roomId: string): Promise<void> => {
  const random = createRandom(roomId)
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random() * items.length)]
  const path = `/v1/rooms/${roomId}`
  let commandCount = 0

  const withCurrentReads = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    const check = { roomId }
    vendor.requestedChecks.add(check)
    const result = await work()
    // The check of an operation follows within a second.
    void clock.sleep(1_000).then(() => vendor.requestedChecks.delete(check))
    return result
  }
  const send = async (method: string, url: string, body?: object) => {
    const reason = `ticket-${(commandCount += 1)}`
    const request = body ? ([url, { ...body, reason }] as const) : ([`${url}?reason=${reason}`, undefined] as const)
    const { status, body: operation } = await withCurrentReads(() => call(method, ...request, { 'On-Behalf-Of': requester }))
    expect([200, 202]).toContain(status)
    return operation
  }
  /** Only a check can confirm this command in time. */
  const sendAndAwaitCheck = (command: () => Promise<{ operationId: string }>) =>
    withCurrentReads(async () => {
      const { operationId } = await command()
      while (!['confirmed', 'rejected'].includes((await read(`/v1/operations/${operationId}`)).status)) {
        await clock.sleep(250)
      }
    })
  const sendWith502 = (command: () => Promise<{ operationId: string }>) => {
    vendor.unclearRooms.add(roomId)
    return sendAndAwaitCheck(command)
  }
  const checkManually = () => withCurrentReads(() => call('POST', `${path}/reconcile`))
  const pickNextOwner = (life: TrueLife) => pick(hosts.filter((host) => host !== getOwner(life)))
  const commandTransfer = async (life: TrueLife) => {
    const operation = await send('PUT', `${path}/owner`, { newOwner: pickNextOwner(life) })
    life.owners.at(-1).reason = operation.reason
    return operation
  }
  const commandCreate = async () => {
    const operation = await send('POST', '/v1/rooms', { roomId, owner: pick(hosts), seatTemplate: 'Karaoke' })
    vendor.findOpenLife(roomId).owners[0].reason = operation.reason
    return operation
  }
  const commandDestroy = () => send('DELETE', path)
  const toggleSeat = (life: TrueLife) => {
    const seat = pick([1, 2])
    vendor.toggleSeat(life, seat, `guest-${seat}`)
  }

  const steps: ((life: TrueLife) => unknown)[] = [
    toggleSeat,
    toggleSeat,
    toggleSeat,
    commandTransfer,
    (life) => vendor.transfer(life, pickNextOwner(life)),
    (life) => vendor.update(life, { RoomName: `show ${clock.now()}` }),
    (life) => vendor.setMetadata(life),
    (life) => sendWith502(() => commandTransfer(life)),
    () => send('PATCH', path, { roomName: `renamed ${clock.now()}` }),
    () => sendAndAwaitCheck(() => send('PATCH', path, { notice: `notice ${clock.now()}` })),
    () => sendAndAwaitCheck(() => send('PATCH', path, { category: [] })),
    // A quiet spell lets the scan compare every value.
    () => clock.sleep(graceMs + 2_000),
  ]
  const runStep = async (step: () => unknown) => {
    await step()
    // The change's callback is then usually still on its way.
    if (random() < 0.25) {
      await clock.sleep(random() * 500)
      await checkManually()
    }
    await clock.sleep(1_500 + random() * 2_000)
  }
  for (let count = 0; count < 2; count += 1) {
    await runStep(pick([() => vendor.create(roomId, pick(hosts)), commandCreate, () => sendWith502(commandCreate)]))
    const life = vendor.findOpenLife(roomId)
    vendor.toggleSeat(life, 0, getOwner(life))
    await clock.sleep(1_500)
    const order = steps.map(() => random())
    for (const step of [...steps.keys()].toSorted((a, b) => order[a] - order[b]).map((index) => steps[index])) {
      await runStep(() => step(life))
    }
    await waitUntilNotDoubted(vendor, roomId)
    await runStep(pick([() => vendor.destroy(life), commandDestroy, () => sendWith502(commandDestroy)]))
  }
}

/** Without `Date`, an instance knows the vendor's clock only once it has had a callback. */
export const warmUp = async ({ vendor, instances }: Deployment): Promise<void> => {
  for (let count = 0; count < instances.length; count += 1) {
    await vendor.deliver({ CallbackCommand: 'Live.CallbackAfterSendGift' })
  }
}

/**
 * Plays the story in three rooms at once, and waits until the scan has nothing left to record. No callback is lost.
 * @param quietRoomCount Further rooms that are only open, and make each scan longer.
 */
export const playStory = async (deployment: Deployment, quietRoomCount = 0): Promise<void> => {
  const { vendor } = deployment
  await warmUp(deployment)
  const quietLives = Array.from({ length: quietRoomCount }, (_, index) => vendor.create(`quiet-${index}`, 'anna'))
  await Promise.all(['hall', 'stage', 'studio'].map((roomId) => playRoom(deployment, roomId)))
  await Promise.all(quietLives.map((life) => waitUntilNotDoubted(vendor, life.roomId).then(() => vendor.destroy(life))))
  await vendor.waitForCallbacks()
  await clock.sleep(2 * graceMs)
}
