import { expect, it, onTestFinished, vi } from 'vitest'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const confirmed = { Prefer: 'wait=10' }

it('rejects an If-Match without a generation only for rooms from before a restore, and only for a day', async () => {
  let elapsedHours = 0
  const readTime = Date.now
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => readTime() + elapsedHours * 3_600_000)
  onTestFinished(() => clock.mockRestore())
  const { rooms, backUp, restore } = await startRestorableWorld()
  await rooms.create('changed').set(confirmed).expect(200)
  await rooms.create('unchanged').set(confirmed).expect(200)
  await backUp()
  await rooms.create('lost').set(confirmed).expect(200)
  await restore()
  await rooms.changeOwner('changed', 'ben').set(confirmed).expect(200)
  await rooms.reconcile('lost').expect(200)
  await rooms.create('new').set(confirmed).expect(200)
  const rename = (...roomIds: string[]) =>
    Array.fromAsync(roomIds, async (roomId) => {
      const { revision } = await rooms.getRoom(roomId)
      return (await rooms.update(roomId, { roomName: 'Renamed' }).set({ ...confirmed, 'If-Match': `"${revision}"` })).status
    })

  expect(await rename('changed', 'lost', 'unchanged', 'new')).toEqual([412, 412, 200, 200])

  elapsedHours = 23
  expect(await rename('changed', 'lost')).toEqual([412, 412])
  elapsedHours = 24
  expect(await rename('changed', 'lost')).toEqual([200, 200])
})
