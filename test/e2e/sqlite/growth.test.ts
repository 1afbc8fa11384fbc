import { StatementSync } from 'node:sqlite'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { getHost } from '../../support/activity/generate-activity.js'
import { activitySettings, importActivity } from '../../support/activity/activity.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const dayMs = 86_400_000
const until = Date.now() - dayMs
const lastDay = `from=${until - dayMs}&to=${until}`
const { account, roomId } = getHost(0)

describe('a ledger with a long past', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld(activitySettings)
    await importActivity(world, { hosts: 3, days: 8, until: until - 10 * dayMs })
    await world.callback({ CallbackCommand: 'Live.CallbackAfterSomethingNew' }).expect(200)
    await sendCallbacks(world, buildCreateCallback(roomId, account, until - 9_000), buildDestroyCallback(roomId, until - 8_000))
    await sendCallbacks(world, buildCreateCallback('debut', 'newcomer', until - 2_000), buildDestroyCallback('debut', until - 1_000))
    // This waits for the event index, and builds the room's timeline.
    await world.api('get', `/v1/audit/export?roomId=${roomId}`).expect(200)
  })
  afterAll(() => world.close())

  /** Counts the imported events that the store reads, which are those of the distant past. */
  const countOldEventsRead = async (task: () => Promise<unknown>): Promise<number> => {
    const { iterate } = StatementSync.prototype
    let count = 0
    using _ = vi.spyOn(StatementSync.prototype, 'iterate').mockImplementation(function* (...parameters) {
      for (const row of iterate.apply(this, parameters)) {
        count += Number(Array.isArray(row) && row.join().includes('"receivedFrom":"import"'))
        yield row
      }
    })
    await task()
    return count
  }

  it('reads the past for a full export', async () => {
    expect(await countOldEventsRead(() => world.api('get', '/v1/audit/export').expect(200))).toBeGreaterThan(500)
  })

  it.each([
    ['an account', 'account=newcomer', 1],
    ['a day', lastDay, 4],
    ["a busy account's day", `account=${account}&${lastDay}`, 1],
    ["a busy room's day", `roomId=${roomId}&${lastDay}`, 2],
    ['a rare type', 'types=CallbackQuarantined', 1],
  ])('does not read the past for an export of %s', async (_, query, events) => {
    const count = await countOldEventsRead(async () => {
      const { text } = await world.api('get', `/v1/audit/export?format=csv&${query}`).expect(200)
      expect(text.match(/RoomCreated|RoomDestroyed|CallbackQuarantined/g)).toHaveLength(events)
    })
    // A room's export includes a binary search in its stream.
    expect(count).toBeLessThan(15)
  })

  it('does not scan the log for the quarantine list', async () => {
    using iterate = vi.spyOn(StatementSync.prototype, 'iterate')
    const { body } = await world.api('get', '/v1/quarantine').expect(200)
    const scanStarts = iterate.mock.calls.filter((_, n) => iterate.mock.contexts[n].sourceSQL.includes('events WHERE position >'))
    expect(body.items).toHaveLength(1)
    expect(Math.min(...scanStarts.map(([after]) => after))).toBeGreaterThan(500)
  })

  it('keeps other rooms cached across an erasure', async () => {
    const readOwners = () => world.api('get', `/v1/rooms/${roomId}/owners`).expect(200)
    await readOwners()
    await world.api('post', '/v1/erasures').send({ account: 'newcomer', reason: 'Requested' }).expect(202)
    expect(await countOldEventsRead(readOwners)).toBe(0)
  })
})
