import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import document from '../../../docs/openapi.json' with { type: 'json' }
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const weekMs = 7 * 86_400_000

/** Returns the other parameters that a route requires. */
const getExtraQuery = (path: string, name: string): string =>
  ({
    '/v1/audit/activity': 'person=anna&',
    '/v1/audit/evidence': 'roomId=timed&',
    '/v1/audit/export': 'format=csv&',
    '/v1/audit/owner': 'roomId=timed&',
    '/v1/audit/report': 'roomId=timed&',
    '/v1/broadcasts/series': name === 'from' ? `step=day&to=${Date.now() + weekMs}&` : `step=day&from=${Date.now() - weekMs}&`,
  })[path] ?? ''

/** The start of a URL for every time parameter of the API. */
const timeUrls = Object.entries(document.paths).flatMap(([path, { get }]) =>
  (get?.parameters ?? [])
    .filter(({ name, schema }) => schema.format === 'date-time' || (name === 'after' && path === '/v1/events'))
    .map(({ name }) => `${path.replace('{roomId}', 'timed').replace('{account}', 'anna')}?${getExtraQuery(path, name)}${name}=`),
)

describe("the API's time parameters", () => {
  let world: World
  let now: Date
  beforeAll(async () => {
    world = await createWorld()
    await createRoomSteps(world).prepare('change-owner', 'timed')
    now = new Date()
  })
  afterAll(() => world.close())

  it('accept Unix milliseconds and Python timestamps, and reject Unix seconds, on every route', async () => {
    const pythonTimestamp = now.toISOString().replace('T', '%20').replace('Z', '000+00:00')
    expect(timeUrls.length).toBeGreaterThan(25)

    for (const url of timeUrls) {
      const [inMilliseconds, fromPython, inSeconds] = await Promise.all(
        [now.getTime(), pythonTimestamp, Math.floor(now.getTime() / 1000)].map((time) => world.api('get', `${url}${time}`)),
      )
      expect([url, inMilliseconds.status, fromPython.status, inSeconds.status]).toEqual([url, 200, 200, 400])
    }
  })

  it("accept Unix milliseconds as a JSON number when setting a consumer's position", async () => {
    await world
      .api('put', '/v1/consumers/timed')
      .send({ from: Date.now() + 3_600_000 })
      .expect(201)
    expect((await world.api('get', '/v1/consumers/timed/events')).body.events).toEqual([])

    await world
      .api('post', '/v1/consumers/timed/seek')
      .send({ to: Date.parse(world.startedAt) })
      .expect(200)

    expect((await world.api('get', '/v1/consumers/timed/events')).body.events).not.toEqual([])
    await world.api('post', '/v1/consumers/timed/seek').send({ to: 1_774_546_156 }).expect(400)
  })

  it('interpret a date without a time as midnight in the requested time zone', async () => {
    const room = { RoomId: 'overnight', Owner_Account: 'ben' }
    await world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: room, EventTime: Date.parse('2025-03-01T15:00Z') })
    await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomInfo: room, EventTime: Date.parse('2025-03-01T19:00Z') })
    const readSeconds = async (query: string) =>
      (await world.api('get', `/v1/broadcasts/summary?roomId=overnight&${query}`).expect(200)).body.items[0]?.seconds

    await expect.poll(() => readSeconds('from=2025-03-01&to=2025-03-02')).toBe(4 * 3600)
    expect(await readSeconds('from=2025-03-01&to=2025-03-02&zone=Asia/Shanghai')).toBe(3600)
    expect(await readSeconds('from=2025-03-02&zone=+08:00')).toBe(3 * 3600)
  })

  it.each(['from=2025-02-30&zone=UTC', 'from=2025-03-01&zone=Nowhere', 'from=2025-03-01&zone=UTC&zone=UTC'])(
    'reject the invalid date or zone in %s',
    async (query) => {
      await world.api('get', `/v1/broadcasts/summary?${query}`).expect(400)
    },
  )
})
