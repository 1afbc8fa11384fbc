import { expect, it, onTestFinished } from 'vitest'
import { openWarehouse } from '../../support/checks/warehouse.js'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres } from '../../support/servers/postgres.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const formatDay = (daysAgo: number): string => new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10)

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'host_days after retention', () => {
  it('rejects a period that has expired in part, also for a reader of the two tables that it needs', async () => {
    const postgres = await startPostgres()
    onTestFinished(() => postgres.close())
    const { world, get, recordOldBroadcast, waitForExpiry } = await startRestorableWorld()
    await using warehouse = await openWarehouse(postgres, 'room_ledger')
    const guideQuery = await readCodeBlock('docs/how-to/load-a-warehouse.md', '-- Hours per host')
    const readHours = (daysAgo: number) => warehouse.query(guideQuery.replace('current_date - 29', `current_date - ${daysAgo}`))
    await recordOldBroadcast('hall', 'anna')
    await sendCallbacks(world, buildCreateCallback('stage', 'anna', Date.now() - 3 * 86_400_000))
    await warehouse.sync(world)
    expect(await readHours(45)).toHaveLength(1)

    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    await waitForExpiry('hall')
    await warehouse.sync(world)

    const { expiredBefore } = await get(`/v1/broadcasts/summary?by=owner-day&from=${formatDay(45)}`)
    expect(await warehouse.query('SELECT expired_before FROM sync_state')).toEqual([{ expired_before: new Date(expiredBefore) }])
    await warehouse.query(`
      CREATE ROLE analyst; GRANT USAGE ON SCHEMA room_ledger TO analyst; GRANT SELECT ON broadcasts, on_air TO analyst; SET ROLE analyst`)
    const [lastPartialDay, firstWholeDay] = [0, 1].map((days) =>
      new Date(Date.parse(expiredBefore) + days * 86_400_000).toISOString().slice(0, 10),
    )
    await expect(readHours(45)).rejects.toThrow('retention has emptied')
    await expect(warehouse.readHostDays('UTC')).rejects.toThrow(`first_day must be ${firstWholeDay} or later`)
    await expect(warehouse.readHostDays('UTC', lastPartialDay)).rejects.toThrow(firstWholeDay)
    expect(await warehouse.readHostDays('UTC', firstWholeDay)).not.toEqual([])
    expect(await readHours(20)).toHaveLength(1)
  })
})
