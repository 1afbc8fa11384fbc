import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const anomaliesPath = '/v1/audit/anomalies'

describe('the anomaly review endpoint', () => {
  let world: World
  let anomalyEventId: string
  const startedAt = Date.now() - 10_000
  const list = async () => (await world.api('get', `${anomaliesPath}?roomId=looked`).expect(200)).body.items
  const review = (eventId: string, body: object) => world.api('post', `${anomaliesPath}/${eventId}/reviews`).send(body)

  beforeAll(async () => {
    world = await createWorld()
    const createFields = { RoomInfo: { RoomId: 'looked', Owner_Account: 'anna' }, Operator_Account: 'anna' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: startedAt, ...createFields }).expect(200)
    const change = { RoomId: 'looked', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla', Operator_Account: 'ben' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: startedAt + 5000, ...change }).expect(200)
    anomalyEventId = (await world.store.events('room-looked')).at(-1)!.id
  })
  afterAll(() => world.close())

  it("attaches a review to the specified kind of anomaly, or to all of the event's anomalies if no kind is specified", async () => {
    expect((await list()).map(({ kind, reviews }: { kind: string; reviews?: object }) => [kind, reviews])).toEqual([
      ['owner-gap', undefined],
      ['operator-new-to-room', undefined],
    ])
    const first = await review(anomalyEventId, { note: 'The callback was lost.', kind: 'owner-gap' })
      .set('On-Behalf-Of', 'Erika')
      .expect(201)
    expect(first.body).toEqual({
      at: expect.stringMatching(/Z$/),
      by: { kind: 'apiKey', id: 'all', onBehalfOf: 'Erika' },
      note: 'The callback was lost.',
    })
    const second = await review(anomalyEventId, { note: 'Known.' }).expect(201)
    expect((await list()).map(({ reviews }: { reviews?: object }) => reviews)).toEqual([[first.body, second.body], [second.body]])
  })

  it("leaves the room unchanged and includes the review in the room's export", async () => {
    const before = await world.api('get', '/v1/rooms/looked').expect(200)
    await review(anomalyEventId, { note: 'Again.' }).expect(201)
    const after = await world.api('get', '/v1/rooms/looked').expect(200)
    expect([after.body, after.headers['etag']]).toEqual([before.body, before.headers['etag']])
    const getTypes = async (path: string): Promise<string[]> =>
      (await world.api('get', path).expect(200)).body.items.map(({ type }: { type: string }) => type)
    expect(await getTypes('/v1/rooms/looked/history?include=operations')).toEqual(['RoomCreated', 'OwnerChanged'])
    const headers = { authorization: `Bearer ${world.secret}` }
    const exported = await (await fetch(`${world.url}/v1/audit/export?roomId=looked&types=AnomalyReviewed`, { headers })).text()
    expect(exported).toContain('"note":"Again."')
  })

  it('does not duplicate a review note when it is submitted concurrently or in bulk', async () => {
    const countOpenAnomalies = async () => (await world.api('get', `${anomaliesPath}/open`).expect(200)).body.open
    const change = { RoomId: 'looked', OriginalOwner_Account: 'dora', CurrentOwner_Account: 'emil', Operator_Account: 'ben' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: startedAt + 6000, ...change }).expect(200)
    const otherEventId = (await world.store.events('room-looked')).at(-1)!.id
    // The event is an owner gap and an outside action.
    await eventually(countOpenAnomalies, (count) => count === 2)
    const note = { note: 'One outage.' }
    await Promise.all([review(otherEventId, note).expect(201), review(otherEventId, note).expect(201)])
    const reviewInBulk = (eventIds: readonly string[], overrides = {}) =>
      world.api('post', `${anomaliesPath}/reviews`).send({ ...note, eventIds, ...overrides })
    await reviewInBulk([anomalyEventId, crypto.randomUUID()]).expect(404)
    await reviewInBulk([anomalyEventId, otherEventId], { kinds: ['implausible-time'] }).expect(404)
    await reviewInBulk([]).expect(400)
    const { items } = (await reviewInBulk([anomalyEventId, otherEventId]).expect(201)).body
    expect(items).toEqual([expect.objectContaining(note), expect.objectContaining(note)])
    const notes = (await list()).map(({ reviews }: { reviews: { note: string }[] }) => reviews.filter((entry) => entry.note === note.note))
    expect(notes.map(({ length }: { length: number }) => length)).toEqual([1, 1, 1, 1])
    expect(await countOpenAnomalies()).toBe(0)
  })

  it('rejects a review of an event that is not an anomaly, and a note that is too long', async () => {
    const [created] = await world.store.events('room-looked')
    await review(created!.id, { note: 'x' }).expect(404)
    await review(anomalyEventId, { note: 'x', kind: 'implausible-time' }).expect(404)
    await review('00000000-0000-4000-8000-000000000000', { note: 'x' }).expect(404)
    await review(anomalyEventId, { note: 'x'.repeat(501) }).expect(400)
    await world.reader('post', `${anomaliesPath}/${anomalyEventId}/reviews`).send({ note: 'x' }).expect(403)
  })
})
