import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createLedgerClient } from '#client'
import { startService } from '../../apps/service/src/startup/start.js'
import { buildCreateCallback } from '../support/steps/on-air-steps.js'
import { startPostgres } from '../support/servers/postgres.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { closedAddress } from '../support/faults/unreachable.js'
import { openWarehouse, readExpectedTables, readPayStatement } from '../support/checks/warehouse.js'
import { buildReleaseSettings } from './release-settings.js'

withRequiredPrograms(['initdb', 'postgres', 'psql'], 'the released warehouse tables', () => {
  it.each([
    '1297896',
    'a850c27',
    'ca70b80',
    '9466e9a',
    'fd01c04',
    '76d2a1a',
    '89de1f7',
    '6d89384',
    '07da721',
    '5a35771',
    '7c3c873',
    'eb771ec',
  ])('sync continues in the tables of release %s', async (release) => {
    const home = mkdtempSync(join(tmpdir(), 'room-ledger-released-'))
    onTestFinished(() => rmSync(home, { recursive: true }))
    execFileSync('tar', ['-xzf', join(import.meta.dirname, `${release}.tgz`), '-C', home])
    const postgres = await startPostgres()
    onTestFinished(() => postgres.close())
    execFileSync('psql', ['-Xq', '-v', 'ON_ERROR_STOP=1', '-f', join(home, 'warehouse.sql')], {
      env: { ...process.env, ...postgres.env },
    })
    const service = await startService(buildReleaseSettings(join(home, 'kept'), `http://${closedAddress}`))
    onTestFinished(() => service.stop())
    const access = { url: service.url, secret: readFileSync(join(home, 'kept/sandbox-api-key'), 'utf8').trim() }
    await using warehouse = await openWarehouse(postgres, 'room_ledger')
    expect(await warehouse.query('SELECT 1 FROM rooms')).not.toEqual([])

    await warehouse.sync(access)

    expect(await warehouse.readTables()).toEqual(await readExpectedTables(access))
    // A destroy that was lost leaves a broadcast of no certain length, which the minimum must not hide.
    // The day must be recent, because these ledgers have a retention period.
    const date = Temporal.Now.plainDateISO('UTC').subtract({ days: 3 }).toString()
    const lines = ['10:00', '13:00'].map((time) => JSON.stringify(buildCreateCallback('damaged', 'anna', Date.parse(`${date}T${time}Z`))))
    await createLedgerClient({ url: access.url, apiKey: access.secret }).importCallbacks({ lines, erased: [] })
    await warehouse.sync(access)
    const day = ['UTC', date, date, 1800]
    expect(await warehouse.readHostDays(...day)).toEqual(await readPayStatement(access, ...day))
    expect(await warehouse.readHostDays(...day)).toContainEqual(expect.objectContaining({ account: 'anna', uncertain: 1 }))
  })
})
