import { fstatSync, closeSync, openSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createWorld, eventually } from '../../support/service/world.js'

const longAgo = Date.now() - 100 * 86_400_000

it.each([
  { expired: 'every room', liveRooms: [] },
  { expired: 'the most recently recorded room', liveRooms: ['live'] },
])('does not rebuild the room index at each start after $expired has expired', async ({ liveRooms }) => {
  const world = await createWorld()
  onTestFinished(() => world.close())
  const derived = join(world.directory, 'derived')
  const get = async (path) => (await world.api('get', path).expect(200)).body
  const send = (command, body) =>
    world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, Operator_Account: 'anna', ...body }).expect(200)
  const expectRestartToKeepIndex = async () => {
    await eventually(async () => (await get('/health/ready')).details.directory.caughtUp)
    expect((await get('/v1/rooms')).items.map(({ roomId }) => roomId)).toEqual(liveRooms)
    let descriptor
    await world.restart({}, () => (descriptor = openSync(join(derived, 'directory.db'))))
    onTestFinished(() => closeSync(descriptor))
    expect(fstatSync(descriptor).nlink, 'the file was not deleted').toBe(1)
  }
  for (const RoomId of [...liveRooms, 'gone']) {
    await send('CreateRoom', { EventTime: longAgo, RoomInfo: { RoomId, Owner_Account: 'anna' } })
  }
  await send('DestroyRoom', { EventTime: longAgo + 1_000, RoomId: 'gone', EventType: 'DestroyByUser' })
  await world.restart({ RETENTION_DAYS: '30' })
  await eventually(async () => (await get('/v1/status')).retention.rooms === 1)

  await expectRestartToKeepIndex()
  await world.restart({}, () => rmSync(derived, { recursive: true }))
  await expectRestartToKeepIndex()
})
