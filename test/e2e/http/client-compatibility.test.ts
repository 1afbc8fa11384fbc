import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('the API, given input that real clients send', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld()
    await createRoomSteps(world).prepare('change-owner', 'written')
  })
  afterAll(() => world.close())
  const get = (path: string) => world.api('get', path)

  it.each(['/v1/rooms?updatedSince=', '/v1/rooms/written/history?to=', '/v1/events?after=', '/v1/audit/access-log?from='])(
    'accepts a timestamp with an unencoded plus sign for %s',
    async (path) => {
      await get(`${path}2030-01-01T00:00:00+08:00`).expect(200)
    },
  )

  it('accepts the zero timestamp that some clients send for an unset time', async () => {
    await get('/v1/rooms?updatedSince=0001-01-01T00:00:00Z').expect(200)
  })

  it.each(['2026-03-26', '2026-03-26T17:29:16', '1774546156', '2026-03-26 17:29'])(
    'rejects the time %s and shows an example of a valid one',
    async (time) => {
      const { body } = await get('/v1/rooms').query({ updatedSince: time }).expect(400)
      expect(body.errors).toEqual({
        updatedSince: ['updatedSince must be a timestamp with a time zone, such as 2026-03-26T17:29:16Z, or Unix milliseconds'],
      })
    },
  )

  it.each(['%ZZ', '%FF', '%'])('rejects %s in a URL and explains why', async (pathSegment) => {
    const { body } = await get(`/v1/rooms/${pathSegment}`).expect(400)
    expect(body).toMatchObject({ type: '/problems/invalid-request', detail: 'The URL is not valid percent-encoded UTF-8.' })
  })

  it('returns command request events if "types" lists them, even without the "include" parameter', async () => {
    const { body } = await get('/v1/rooms/written/history?types=RoomCreationRequested,RoomCreated').expect(200)
    expect(body.items.map(({ type }: { type: string }) => type)).toEqual(['RoomCreationRequested', 'RoomCreated'])
  })
})
