import { expect, it, onTestFinished } from 'vitest'
import { openWarehouse } from '../../support/checks/warehouse.js'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres } from '../../support/servers/postgres.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startRestorableWorld } from '../../support/steps/restore-steps.js'

const formatDay = (daysAgo: number): string => new Date(Date.now() - daysAgo * 86_400_000).toISOString().slice(0, 10)

withRequiredPrograms(['psql', 'initdb', 'postgres'], 'host_days after retention', () => {
  it("marks a period that has expired in part, as the API does, and so does the guide's query", async () => {
    const postgres = await startPostgres()
    onTestFinished(() => postgres.close())
    const { world, get, recordOldBroadcast, waitForExpiry } = await startRestorableWorld()
    await using warehouse = await openWarehouse(postgres, 'room_ledger')
    const guideQuery = await readCodeBlock('docs/how-to/load-a-warehouse.md', '-- Hours per host')
    const readMarks = async (daysAgo: number) => {
      const [row] = await warehouse.query(guideQuery.replace('current_date - 29', `current_date - ${daysAgo}`))
      return [row.may_have_expired, warehouse.takeWarnings()]
    }
    await recordOldBroadcast('hall', 'anna')
    await sendCallbacks(world, buildCreateCallback('stage', 'anna', Date.now() - 3 * 86_400_000))
    await warehouse.sync(world)
    expect(await readMarks(45)).toEqual([false, []])

    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    await waitForExpiry('hall')
    await warehouse.sync(world)

    const { expiredBefore } = await get(`/v1/broadcasts/summary?by=owner-day&from=${formatDay(45)}`)
    expect(await warehouse.query('SELECT expired_before FROM sync_state')).toEqual([{ expired_before: new Date(expiredBefore) }])
    expect(await readMarks(45)).toEqual([true, [expect.stringContaining('may have expired')]])
    expect(await readMarks(20)).toEqual([false, []])
  })
})
