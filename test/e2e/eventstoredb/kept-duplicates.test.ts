import { randomUUID } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld } from '../../support/service/world.js'

it('finds the duplicate of a kept callback in the event index after a restart', async () => {
  const command = 'Live.CallbackAfterSendGift'
  const world = await createWorld({ LIVE_CALLBACK_KEEP: command }, {}, 'eventstoredb')
  onTestFinished(() => world.close())
  const RoomId = randomUUID()
  const gifts = [1, 2, 3].map((Count) => ({ CallbackCommand: command, RoomId, Count }))
  await sendCallbacks(world, ...gifts.slice(0, 2))

  await world.restart()
  await sendCallbacks(world, ...gifts)

  const events = await world.store.events('callbackKept-')
  expect(events.filter(({ metadata }) => JSON.stringify(metadata).includes(RoomId))).toHaveLength(3)
})
