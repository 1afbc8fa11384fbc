import { expect, onTestFinished, vi } from 'vitest'
import { buildSignedQuery } from '../vendors/signed-query.js'
import type { World } from '../service/world.js'

/** Moves this process's clock ahead until the end of the test. */
export const skipMinutes = (minutes: number): void => {
  const now = Date.now() + minutes * 60_000
  vi.useRealTimers()
  vi.useFakeTimers({ toFake: ['Date'], now, shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
}

/** Sends the callback of a transfer to any instance, including one that runs with `--inbox-only`. */
export const reportTransfer = async ({ url }: Pick<World, 'url'>, RoomId: string, owner: string): Promise<void> => {
  const CallbackCommand = 'Live.CallbackAfterChangeOwner'
  const body = JSON.stringify({ CallbackCommand, RoomId, CurrentOwner_Account: owner, EventTime: Date.now() })
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body }
  expect((await fetch(`${url}/callbacks/live?${buildSignedQuery({ CallbackCommand })}`, request)).status).toBe(200)
}

export const readForward = async (world: World) => (await world.api('get', '/v1/forwards').expect(200)).body.items[0]

export const expectBlockedRooms = async (world: World, count: number): Promise<void> => {
  await expect.poll(async () => (await readForward(world)).waiting).toHaveLength(count)
}

/** Waits until the documented receiver has printed exactly these new owners for each room. */
export const expectTransfers = async (facts, ownersByRoom: Record<string, string[]>): Promise<void> => {
  for (const [room, owners] of Object.entries(ownersByRoom)) {
    await expect.poll(() => facts.filter(({ roomId }) => roomId === room).map(({ to }) => to)).toEqual(owners)
  }
}
