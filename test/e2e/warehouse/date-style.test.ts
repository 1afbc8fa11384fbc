import { expect, it, onTestFinished } from 'vitest'
import { openWarehouse } from '../../support/checks/warehouse.js'
import { closedAddress } from '../../support/faults/unreachable.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres } from '../../support/servers/postgres.js'
import { createWorld } from '../../support/service/world.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'

const [from, to] = ['2025-10-31T00:00:00.000Z', '2025-10-31T00:30:00.000Z']

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'a warehouse with a local DateStyle', () => {
  it.each(['Asia/Jakarta', 'Asia/Shanghai'])('marks a broadcast in a new gap in %s', async (zone) => {
    const postgres = await startPostgres()
    onTestFinished(() => postgres.close())
    const world = await createWorld({ RECONCILE_RATE: '0', LIVE_BASE_URL: `http://${closedAddress}` })
    onTestFinished(() => world.close())
    await using warehouse = await openWarehouse(postgres)
    const options = encodeURIComponent(`-c DateStyle=SQL,DMY -c TimeZone=${zone}`)
    const sync = () => warehouse.sync(world, ['--to', `postgres://?options=${options}`])
    await sendCallbacks(world, buildCreateCallback('show', 'anna', Date.parse(from)), buildDestroyCallback('show', Date.parse(to)))
    await sync()
    await world.api('post', '/v1/coverage').send({ from, to, reason: 'The proxy was down' }).expect(201)

    await sync()

    expect(await warehouse.query('SELECT overlaps_gap FROM broadcasts')).toEqual([{ overlaps_gap: true }])
  })
})
