import { expect, it } from 'vitest'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const confirmed = { Prefer: 'wait=10' }

it('rejects an If-Match without a generation for every room that has changed since a restore', async () => {
  const { rooms, backUp, restore } = await startRestorableWorld()
  await rooms.create('changed').set(confirmed).expect(200)
  await rooms.create('unchanged').set(confirmed).expect(200)
  await backUp()
  await rooms.create('lost').set(confirmed).expect(200)
  await restore()
  await rooms.changeOwner('changed', 'ben').set(confirmed).expect(200)
  await rooms.reconcile('lost').expect(200)
  await rooms.create('new').set(confirmed).expect(200)

  const statuses = await Array.fromAsync(['changed', 'lost', 'new', 'unchanged'], async (roomId) => {
    const { revision } = await rooms.getRoom(roomId)
    return (await rooms.update(roomId, { roomName: 'Renamed' }).set({ ...confirmed, 'If-Match': `"${revision}"` })).status
  })

  expect(statuses).toEqual([412, 412, 412, 200])
})

it("does not end another host's broadcast with a tag from before a restore", async () => {
  const { world, rooms, backUp, restore } = await startRestorableWorld()
  const readTag = async () => (await world.api('get', '/v1/rooms/hall').expect(200)).headers['etag']
  await rooms.create('other').set(confirmed).expect(200)
  await backUp()
  await rooms.create('hall').set(confirmed).expect(200)
  const oldTag = await readTag()
  await rooms.destroy('hall').set(confirmed).expect(200)
  await restore()
  await rooms.create('hall', { owner: 'ben' }).set(confirmed).expect(200)

  await rooms.destroy('hall').set('If-Match', oldTag).expect(412)

  expect(await rooms.getRoom('hall')).toMatchObject({ status: 'active', owner: 'ben', revision: Number(JSON.parse(oldTag)) })
  await rooms
    .destroy('hall')
    .set({ ...confirmed, 'If-Match': await readTag() })
    .expect(200)
})
