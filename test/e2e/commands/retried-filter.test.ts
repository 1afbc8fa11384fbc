import { expect, it, onTestFinished } from 'vitest'
import { createThrottleSteps } from '../../support/steps/throttle-steps.js'
import { createWorld } from '../../support/service/world.js'

it('counts an attempt as retried only if it was throttled, and its requester then succeeded with the same command', async () => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const { openRoom, sendRejected, update } = createThrottleSteps(world)
  const roomId = await openRoom()
  const rename = (roomName: string, room = roomId) => update(room, { roomName }).set('Prefer', 'wait=10')

  const retry = await sendRejected(() => rename('same key'))
  await retry().expect(200)
  await sendRejected(() => rename('new key'))
  await sendRejected(() => rename('new key'))
  await rename('new key').expect(200)
  await rename('earlier success').expect(200)
  await sendRejected(() => rename('earlier success'))
  await sendRejected(() => rename('not throttled'), { code: 100002, status: 422 })
  await rename('not throttled').expect(200)
  await sendRejected(() => rename('other person'))
  await rename('other person').set('On-Behalf-Of', 'lee').expect(200)
  await sendRejected(() => rename('other room'))
  await rename('other room', await openRoom()).expect(200)

  const listNames = async (filter: string) => {
    const { body } = await world.api('get', `/v1/operations?roomId=${roomId}&count=true&${filter}`).expect(200)
    expect(body.total).toBe(body.items.length)
    return body.items.map(({ parameters }) => parameters.roomName)
  }
  expect(await listNames('retried=true')).toEqual(['new key', 'new key', 'same key'])
  expect(await listNames('status=rejected&retried=false')).toEqual(['other room', 'other person', 'not throttled', 'earlier success'])
  expect(await listNames('status=rejected')).toHaveLength(7)
})
