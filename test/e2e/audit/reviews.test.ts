import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, eventually, type World } from '../../support/world.js'

const anomalies = '/v1/audit/anomalies'

describe('the anomaly review endpoint', () => {
  let world: World
  let odd: string
  const begun = Date.now() - 10_000
  const list = async () => (await world.api('get', `${anomalies}?roomId=looked`).expect(200)).body.items
  const review = (eventId: string, body: object) => world.api('post', `${anomalies}/${eventId}/reviews`).send(body)

  beforeAll(async () => {
    world = await createWorld()
    const made = { RoomInfo: { RoomId: 'looked', Owner_Account: 'anna' }, Operator_Account: 'anna' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: begun, ...made }).expect(200)
    const change = { RoomId: 'looked', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla', Operator_Account: 'ben' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: begun + 5000, ...change }).expect(200)
    odd = (await world.store.events('room-looked')).at(-1)!.id
  })
  afterAll(() => world.close())

  it("attaches a review to the specified kind of anomaly, or to all of the event's anomalies if no kind is specified", async () => {
    expect((await list()).map(({ kind, reviews }: { kind: string; reviews?: object }) => [kind, reviews])).toEqual([
      ['owner-gap', undefined],
      ['operator-new-to-room', undefined],
    ])
    const first = await review(odd, { note: 'The callback was lost.', kind: 'owner-gap' }).set('On-Behalf-Of', 'Erika').expect(201)
    expect(first.body).toEqual({
      at: expect.stringMatching(/Z$/),
      by: { kind: 'apiKey', id: 'all', onBehalfOf: 'Erika' },
      note: 'The callback was lost.',
    })
    const second = await review(odd, { note: 'Known.' }).expect(201)
    expect((await list()).map(({ reviews }: { reviews?: object }) => reviews)).toEqual([[first.body, second.body], [second.body]])
  })

  it("leaves the room unchanged and includes the review in the room's export", async () => {
    const before = await world.api('get', '/v1/rooms/looked').expect(200)
    await review(odd, { note: 'Again.' }).expect(201)
    const after = await world.api('get', '/v1/rooms/looked').expect(200)
    expect([after.body, after.headers['etag']]).toEqual([before.body, before.headers['etag']])
    const types = async (path: string): Promise<string[]> =>
      (await world.api('get', path).expect(200)).body.items.map(({ type }: { type: string }) => type)
    expect(await types('/v1/rooms/looked/history?include=operations')).toEqual(['RoomCreated', 'OwnerChanged'])
    const headers = { authorization: `Bearer ${world.secret}` }
    const exported = await (await fetch(`${world.url}/v1/audit/export?roomId=looked&types=AnomalyReviewed`, { headers })).text()
    expect(exported).toContain('"note":"Again."')
  })

  it('does not duplicate a review note when it is submitted concurrently or in bulk', async () => {
    const open = async () => (await world.api('get', `${anomalies}/open`).expect(200)).body.open
    const change = { RoomId: 'looked', OriginalOwner_Account: 'dora', CurrentOwner_Account: 'emil', Operator_Account: 'ben' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: begun + 6000, ...change }).expect(200)
    const another = (await world.store.events('room-looked')).at(-1)!.id
    await eventually(open, (count) => count === 1)
    const note = { note: 'One outage.' }
    await Promise.all([review(another, note).expect(201), review(another, note).expect(201)])
    const many = (eventIds: readonly string[], more = {}) => world.api('post', `${anomalies}/reviews`).send({ ...note, eventIds, ...more })
    await many([odd, crypto.randomUUID()]).expect(404)
    await many([odd, another], { kinds: ['implausible-time'] }).expect(404)
    await many([]).expect(400)
    const { items } = (await many([odd, another]).expect(201)).body
    expect(items).toEqual([expect.objectContaining(note), expect.objectContaining(note)])
    const notes = (await list()).map(({ reviews }: { reviews: { note: string }[] }) => reviews.filter((one) => one.note === note.note))
    expect(notes.map(({ length }: { length: number }) => length)).toEqual([1, 1, 1])
    expect(await open()).toBe(0)
  })

  it('rejects a review of an event that is not an anomaly, and a note that is too long', async () => {
    const [created] = await world.store.events('room-looked')
    await review(created!.id, { note: 'x' }).expect(404)
    await review(odd, { note: 'x', kind: 'implausible-time' }).expect(404)
    await review('00000000-0000-4000-8000-000000000000', { note: 'x' }).expect(404)
    await review(odd, { note: 'x'.repeat(501) }).expect(400)
    await world.reader('post', `${anomalies}/${odd}/reviews`).send({ note: 'x' }).expect(403)
  })
})
