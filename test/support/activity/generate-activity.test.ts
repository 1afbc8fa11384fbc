import { describe, expect, it, onTestFinished } from 'vitest'
import { activitySettings, importActivity } from './activity.js'
import { createWorld } from '../service/world.js'
import { generateActivity, getHost } from './generate-activity.js'

const until = Date.parse('2026-03-01T00:00:00Z')
const generate = (options = {}) => [...generateActivity({ hosts: 30, days: 10, until, ...options })]
const filterByCommand = (callbacks, command) => callbacks.filter(({ body }) => body.CallbackCommand.endsWith(command))

describe('the generated application', () => {
  it('is in time order, and depends only on its options', () => {
    const times = generate().map(({ time }) => time)
    expect(times).toEqual(times.toSorted((a, b) => a - b))
    expect(generate()).toEqual(generate())
    expect(generate({ seed: 2 })).not.toEqual(generate())
  })

  it('has the same recent days regardless of its age', () => {
    const isRecent = ({ time }) => time > until - 9 * 86_400_000
    expect(generate({ days: 20 }).filter(isRecent)).toEqual(generate().filter(isRecent))
  })

  it('has a popular host who reuses one room ID every day', () => {
    const byRoom = Map.groupBy(generate({ includeLive: true }), ({ roomId }) => roomId)
    expect(filterByCommand(byRoom.get(getHost(0).roomId), 'CreateRoom')).toHaveLength(10)
    expect(byRoom.get(getHost(0).roomId)!.length).toBeGreaterThan(5 * byRoom.get(getHost(28).roomId)!.length)
    expect([getHost(0).account, getHost(1).account]).toEqual([expect.stringMatching(/^\d{18}$/), expect.stringMatching(/^\w{32}$/)])
  })

  it("stays within the vendor's limits", () => {
    for (const { body } of filterByCommand(generate(), 'CreateRoom')) {
      expect(Buffer.byteLength(body.RoomInfo.RoomName)).toBeLessThanOrEqual(100)
      expect(Buffer.byteLength(body.RoomInfo.RoomId)).toBeLessThanOrEqual(48)
    }
  })

  it('is recorded completely, as broadcasts with known times', async () => {
    const world = await createWorld(activitySettings)
    onTestFinished(() => world.close())
    const callbacks = await importActivity(world, { hosts: 10, days: 6 })
    expect(new Set(callbacks.map(({ result }) => result))).toEqual(new Set(['recorded', 'kept']))
    const { items } = (await world.api('get', '/v1/broadcasts?limit=500').expect(200)).body
    expect(items).toHaveLength(filterByCommand(callbacks, 'CreateRoom').length)
    expect(items.filter(({ status, uncertain, onAirSeconds }) => status !== 'ended' || uncertain || !onAirSeconds)).toEqual([])
    expect(items.some(({ owners }) => owners.length > 1)).toBe(true)
  })
})
