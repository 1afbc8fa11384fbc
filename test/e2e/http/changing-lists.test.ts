import { afterAll, beforeAll, expect, it } from 'vitest'
import { createLedgerClient } from '#client'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const start = Date.now() - 3_600_000
let world: World
beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' })
})
afterAll(() => world.close())

const connect = () => createLedgerClient({ url: world.url, apiKey: world.secret })
/** A CSV request waits for the room index. */
const waitForIndex = () => world.api('get', '/v1/broadcasts?format=csv&limit=1').expect(200)

it.each([
  ['listRooms', {}],
  ['listRooms', { sort: 'updatedAt' }],
  ['listBroadcasts', { sort: '-seconds' }],
  ['sumBroadcasts', { by: 'room', sort: '-giftCoins' }],
])('paginate yields each item of %s %j once, although items move between pages', async (operationId, params) => {
  const owner = crypto.randomUUID()
  const roomIds = [0, 1, 2, 3, 4, 5].map((index) => `${owner}-${index}`)
  await sendCallbacks(world, ...roomIds.map((roomId, index) => buildCreateCallback(roomId, owner, start + index)))
  await waitForIndex()

  const seen: string[] = []
  for await (const item of connect().paginate(operationId, { ...params, owner, limit: 2 })) {
    if (seen.push(item.roomId ?? item.key) === 1) {
      const destroy = (roomId) => ({ ...buildDestroyCallback(roomId, start + 60_000), Statistic: { TotalGiftCoins: 5 } })
      await sendCallbacks(world, destroy(roomIds[0]), destroy(roomIds[5]))
      await waitForIndex()
    }
  }

  expect(seen.toSorted()).toEqual(roomIds)
})

it.each(['rooms?', 'broadcasts?', 'broadcasts/summary?', `broadcasts/series?from=${start}&to=${start + 1000}&step=hour&`])(
  '/v1/%s says to repeat a parameter only if a value with a comma matches nothing',
  async (path) => {
    await sendCallbacks(world, buildCreateCallback('comma', 'Doe, Jane', start))
    await waitForIndex()
    const readHint = async (query: string) => (await world.api('get', `/v1/${path}${encodeURI(query)}`).expect(200)).body.hint

    expect(await readHint('owner={a,b}')).toContain('owner=a&owner=b')
    expect(await readHint('roomId=a,b')).toContain('roomId=a&roomId=b')
    expect(await readHint('owner=Doe, Jane')).toBeUndefined()
    expect(await readHint('owner=nobody')).toBeUndefined()
  },
)

it.each([
  [2000, 'minute'],
  [2001, 'hour'],
  [2000 * 60 + 1, 'day'],
])('step=auto divides %i minutes by the %s', async (minutes, step) => {
  const range = { from: Date.UTC(2026, 0, 1), to: Date.UTC(2026, 0, 1, 0, minutes) }

  const series = await connect().getBroadcastSeries({ ...range, step: 'auto' })

  expect(series).toEqual({ ...(await connect().getBroadcastSeries({ ...range, step })), step })
})
