import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../../support/service/world.js'

describe('the threat model', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())
  const get = async (path: string) => (await world.api('get', path).expect(200)).body

  it('names a test or another system for each thing that someone cannot do', () => {
    const page = readFileSync('docs/explanation/threat-model.md', 'utf8')
    const [, , ...rows] = /^\| Who \|.*?\n\n/ms.exec(page)![0].trim().split('\n')

    expect(rows.length).toBeGreaterThan(8)
    expect(rows.filter((row) => !/(\.test\.ts`|[Rr]ests on )[^|]*\|$/.test(row))).toEqual([])
  })

  it('does not let a key with mayActFor become another key', async () => {
    const { create } = createRoomSteps(world)

    const { body } = await create('claimed').set({ 'On-Behalf-Of': 'reader', Prefer: 'wait=30' }).expect(200)

    expect(body.requestedBy).toEqual({ kind: 'apiKey', id: 'all', onBehalfOf: 'reader' })
    expect((await get('/v1/operations?requestedBy=reader')).items).toEqual([])
    expect((await get('/v1/audit/activity?person=reader')).items).toMatchObject([{ role: 'on-behalf-of', requestedBy: { id: 'all' } }])
  })

  it('does not let the holder of the callback token remove or change a fact', async () => {
    const EventTime = Date.now()
    const transfer = { RoomId: 'rewritten', OriginalOwner_Account: 'ann', CurrentOwner_Account: 'ben' }
    const send = (type: string, fields: object) =>
      world.callback({ CallbackCommand: `Live.CallbackAfter${type}`, EventTime, ...fields }).expect(200)
    await send('ChangeOwner', transfer)
    const [fact] = await world.store.events('room-rewritten')

    await send('ChangeOwner', { ...transfer, CurrentOwner_Account: 'eve' })
    await send('ChangeOwner', { ...transfer, Operator_Account: 'eve' })
    await send('DestroyRoom', { RoomId: 'rewritten', EventType: 'DestroyByUser' })
    await send('CreateRoom', { RoomInfo: { RoomId: 'rewritten', Owner_Account: 'eve' }, EventTime: EventTime - 1 })

    expect((await world.store.events('room-rewritten'))[0]).toEqual(fact)
    expect(JSON.stringify(await get('/v1/events?roomId=rewritten'))).toContain(fact!.id)
  })

  it('finds a lasting change that was made at the vendor while its callbacks were off', async () => {
    const { create, setFaults, actAtVendor } = createRoomSteps(world)
    await create('hidden').set('Prefer', 'wait=30').expect(200)
    await setFaults({ callbacks: { drop: 1 } })

    await actAtVendor('transferOwner', 'hidden', { newOwner: 'eve' })
    await eventually(
      async () => (await world.api('post', '/v1/rooms/hidden/reconcile')).ok && (await get('/v1/rooms/hidden')).owner === 'eve',
    )

    expect((await get('/v1/audit/anomalies?roomId=hidden&kind=owner-change-unreported')).items).toHaveLength(1)
  })
})
