import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDouble } from '../../double/index.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the metrics for projections and the room index', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())
  const scrapeMetrics = async () => (await world.anonymous.get('/metrics').expect(200)).text
  const getSamples = (text: string) => text.match(/^room_ledger_(projection|directory)_.*$/gm) ?? []

  it('report running projections and zero lag once caught up, and include units in their names', async () => {
    await createRoomSteps(world).create('measured').set('Prefer', 'wait=10').expect(200)
    const text = await eventually(scrapeMetrics, (scraped) => {
      const lines = getSamples(scraped)
      return lines.length === 7 && lines.every((line) => / (0|1)$/.test(line)) && lines.filter((line) => line.endsWith(' 0')).length === 3
    })
    expect(getSamples(text).toSorted()).toEqual([
      'room_ledger_directory_lag 0',
      'room_ledger_projection_lag{projection="owner-trail"} 0',
      'room_ledger_projection_lag{projection="room-history"} 0',
      'room_ledger_projection_progress_ratio{projection="owner-trail"} 1',
      'room_ledger_projection_progress_ratio{projection="room-history"} 1',
      'room_ledger_projection_running{projection="owner-trail"} 1',
      'room_ledger_projection_running{projection="room-history"} 1',
    ])
    expect(text).toMatch(/^# HELP room_ledger_projection_lag Events/m)
    expect(text).toMatch(/^# HELP room_ledger_directory_lag .*(in events|in bytes of the log)\./m)
  })
})

it('the service omits projection metrics instead of blocking while EventStoreDB is down, and reports them again afterward', async () => {
  const double = await startDouble()
  const world = await createWorld({ EVENT_STORE_URL: double.url })
  const scrape = async () => (await world.anonymous.get('/metrics').expect(200)).text
  await eventually(scrape, (text) => /^room_ledger_projection_lag\{/m.test(text))
  await double.stop()
  const startedAt = performance.now()
  const text = await scrape()
  expect(performance.now() - startedAt).toBeLessThan(10_000)
  expect(text).not.toMatch(/^room_ledger_projection_lag\{/m)
  expect(text).toContain('process_cpu_seconds_total')
  await double.start()
  await eventually(scrape, (scraped) => /^room_ledger_projection_running\{projection="owner-trail"\} 1$/m.test(scraped))
  await world.close()
  await double.close()
})
