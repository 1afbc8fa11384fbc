import { createLedgerClient } from '#client'
import { onAirEventTypes, roomEventTypes } from '#room'
import { activitySettings } from '../../support/activity/activity.js'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { readPeakResidentMb } from '../../support/programs/process-stats.js'
import { openWarehouse } from '../../support/checks/warehouse.js'
import { generateActivity, toImportLine } from '../../support/activity/generate-activity.js'
import { activityEnd, copyIndexedLedger } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { waitUntilIdle } from '../idle.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { checkout, type Service } from '../service.js'

const time = async (work: () => Promise<unknown>): Promise<number> => {
  const startedAt = performance.now()
  await work()
  return performance.now() - startedAt
}

const dayMs = 86_400_000
const toDate = (unixMs: number): string => new Date(unixMs).toISOString().slice(0, 10)

/** Returns one of the guide's queries, for a number of days that ends with `lastDay`. */
const readGuideQuery = async (title: string, days: number, lastDay: number): Promise<string> =>
  (await readCodeBlock('docs/how-to/load-a-warehouse.md', `-- ${title}`))
    .replace(/current_date - 29(?= AS first_day)/, `date '${toDate(lastDay - (days - 1) * dayMs)}'`)
    .replace(/current_date(?= AS last_day)/, `date '${toDate(lastDay)}'`)

const connect = ({ url, secret }: Service) => createLedgerClient({ url, apiKey: secret })

async function* readFeed(service: Service) {
  const client = connect(service)
  for (let page = { cursor: 'start', hasMore: true, events: [] }; page.hasMore; yield page.events) {
    page = await client.listEvents({ after: page.cursor, limit: 500, types: [...roomEventTypes, ...onAirEventTypes], include: 'hasMore' })
  }
}

const countFeed = async (service: Service): Promise<number> =>
  (await Array.fromAsync(readFeed(service), ({ length }) => length)).reduce((sum, length) => sum + length)

const loadLedger = async (bench: Bench, postgres: Postgres, cleanup: AsyncDisposableStack, events: number) => {
  const service = await bench.service(await copyIndexedLedger(bench, events), activitySettings)
  await service.caughtUp()
  await waitUntilIdle(service.pid)
  const warehouse = cleanup.use(await openWarehouse(postgres))
  let feedEvents = 0
  const feedMs = await time(async () => (feedEvents = await countFeed(service)))

  const program = warehouse.start(service, [], checkout)
  let peakMb = 0
  const sampler = setInterval(() => (peakMb = (!program.hasEnded() && readPeakResidentMb(program.pid)) || peakMb), 100)
  const { code, afterMs: loadMs } = await program.ended
  clearInterval(sampler)
  if (code !== 0 || (await warehouse.query('SELECT count(*) FROM events'))[0].count !== feedEvents) {
    throw new Error(`The first load is incomplete: ${program.output()}`)
  }

  // These are the same hosts, so most events go to rooms with a long history.
  const nextDays = generateActivity({ hosts: 100, days: 30, includeGifts: false, until: activityEnd + 32 * dayMs })
  const newLines = Array.from(nextDays, toImportLine)
  const timeUpdate = async (): Promise<number> => {
    await connect(service).importCallbacks({ lines: newLines.splice(0, 100) })
    await service.caughtUp()
    return time(() => warehouse.sync(service, [], checkout))
  }
  const payQuery = (await readGuideQuery('Hours per host', 28, activityEnd - dayMs)).replace('room_ledger.', '')
  const timePay = (): Promise<number> => time(() => warehouse.query(payQuery))
  return { feedEvents, feedMs, loadMs, peakMb, timeUpdate, timePay }
}

/** Measures the first load of a year's ledger. A month's pay and a later run are compared with the last tenth of that ledger. */
export async function* measureSync(bench: Bench): AsyncGenerator<Measurement> {
  await using cleanup = new AsyncDisposableStack()
  const postgres = cleanup.adopt(await startPostgres(), ({ close }) => close())
  const small = await loadLedger(bench, postgres, cleanup, bench.events / 10)
  const large = await loadLedger(bench, postgres, cleanup, bench.events)
  yield {
    what: `first sync of ${large.feedEvents} feed events`,
    unit: 's',
    values: [large.loadMs / 1000],
    baseline: { name: 'reading the feed', values: [large.feedMs / 1000] },
    target: { atMost: 3 },
  }
  yield { what: 'peak memory of the first sync', unit: 'MB', values: [large.peakMb], target: { atMost: 300 } }
  const pay = await measureInRounds(bench.rounds, { small: small.timePay, large: large.timePay })
  yield {
    what: "a month's pay per host",
    unit: 'ms',
    values: pay.large,
    baseline: { name: 'small ledger', values: pay.small },
    target: { atMost: 2 },
  }
  const updates = await measureInRounds(bench.rounds, { small: small.timeUpdate, large: large.timeUpdate })
  const baseline = { name: 'small ledger', values: updates.small }
  yield { what: 'sync after 100 new events', unit: 'ms', values: updates.large, baseline, target: { atMost: 2 } }
}
