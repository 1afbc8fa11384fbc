import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const page = 'docs/how-to/produce-a-pay-statement.md'
const inJakarta = (time: string): number => Date.parse(`2026-${time}:00+07:00`)
const parseRows = (csv: string): Record<string, string>[] => {
  const [header, ...rows] = csv.trim().split(/\r?\n/)
  const columns = header!.split(',')
  return rows.map((row) => Object.fromEntries(row.split(',').map((value, index) => [columns[index], value])))
}

withRequiredPrograms(['curl'], 'the pay statement guide', () => {
  describe('the pay statement guide', () => {
    let world: World
    /** Runs the page's command that downloads the file, and returns the file's rows. */
    const download = async (file: string, edit = (command: string) => command): Promise<Record<string, string>[]> => {
      const command = edit(await readCodeBlock(page, `-o ${file}`))
      await startExternalProgram('sh', ['-c', command], { cwd: world.directory, env: { LEDGER_URL: world.url, API_KEY: world.secret } })
        .ended
      return parseRows(await readFile(join(world.directory, file), 'utf8'))
    }

    beforeAll(async () => {
      world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
      await sendCallbacks(
        world,
        // The guide's example.
        buildCreateCallback('live_anna', 'anna', inJakarta('10-12T20:00')),
        buildSeatsCallback('live_anna', { 0: 'anna' }, inJakarta('10-12T20:00')),
        buildMemberCallback('live_anna', 'HeartbeatInterrupt', ['anna'], inJakarta('10-12T20:10')),
        buildMemberCallback('live_anna', 'HeartbeatRecover', ['anna'], inJakarta('10-12T20:10') + 30_000),
        buildMemberCallback('live_anna', 'Leave', ['anna'], inJakarta('10-12T20:20')),
        { ...buildDestroyCallback('live_anna', inJakarta('10-12T20:50')), EventType: 'DestroyBySystem' },
        // The host leaves after 31 minutes, and the vendor closes the room 30 minutes later.
        buildCreateCallback('early', 'anna', inJakarta('11-10T20:00')),
        buildSeatsCallback('early', { 0: 'anna' }, inJakarta('11-10T20:00')),
        buildSeatsCallback('early', { 1: 'ben' }, inJakarta('11-10T20:10')),
        buildSeatsCallback('early', { 1: null }, inJakarta('11-10T20:30')),
        buildMemberCallback('early', 'Leave', ['anna'], inJakarta('11-10T20:31')),
        { ...buildDestroyCallback('early', inJakarta('11-10T21:01')), EventType: 'DestroyBySystem' },
        // The guide sets no minimum length, so this broadcast counts too.
        buildCreateCallback('short', 'anna', inJakarta('11-11T20:00')),
        buildDestroyCallback('short', inJakarta('11-11T20:10')),
        // This broadcast runs into December.
        buildCreateCallback('late', 'anna', inJakarta('11-30T20:00')),
        buildSeatsCallback('late', { 0: 'anna' }, inJakarta('11-30T20:00')),
        { ...buildDestroyCallback('late', inJakarta('12-01T00:10')), Statistic: { TotalGiftCoins: 500 } },
      )
    })
    afterAll(() => world.close())

    it('prints the figures that the service returns for its example', async () => {
      const october = await download('statement.csv', (command) =>
        command.replace('from=2026-11-01&to=2026-12-01', 'from=2026-10-01&to=2026-11-01'),
      )

      expect(october).toMatchObject(parseRows(await readCodeBlock(page, 'account,seconds')))
    })

    it('prints the periods on air that the service returns for its example', async () => {
      const { body } = await world.api('get', '/v1/rooms/live_anna/on-air').expect(200)

      expect(body).toMatchObject(JSON.parse(await readCodeBlock(page, '"untilWithin"')))
    })

    it('has a command that downloads one row per account and day for November', async () => {
      expect(await download('statement.csv')).toMatchObject([
        { day: '2026-11-10', account: 'anna', seconds: '3660', onAirSeconds: '1860', withIdleTime: '1' },
        { day: '2026-11-10', account: 'ben', seconds: '0', onAirSeconds: '1200', broadcasts: '0' },
        { day: '2026-11-11', account: 'anna', seconds: '600', withoutOnAir: '1' },
        { day: '2026-11-30', account: 'anna', seconds: '14400', onAirSeconds: '14400', giftCoins: '0' },
      ])
    })

    it("has a command that counts a broadcast's gift coins, and its time after the end of November 30, toward December", async () => {
      const december = await download('statement.csv', (command) =>
        command.replace('from=2026-11-01&to=2026-12-01', 'from=2026-12-01&to=2026-12-02'),
      )

      expect(december).toMatchObject([{ day: '2026-12-01', account: 'anna', seconds: '600', onAirSeconds: '600', giftCoins: '500' }])
    })

    it("has a command that lists the broadcasts behind the statement's totals", async () => {
      const broadcasts = await download('broadcasts.csv')

      expect(broadcasts.reduce((total, row) => total + Number(row['secondsInRange']), 0)).toBe(3660 + 600 + 14_400)
    })
  })
})
