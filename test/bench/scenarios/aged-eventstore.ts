import { openStore } from '#ledger/open'
import { activitySettings } from '../../support/activity/activity.js'
import { readCpuTimeMs, readPeakResidentMb } from '../../support/programs/process-stats.js'
import { generateAgedLines } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { createCallbackSender } from '../callback-load.js'
import { seedExpiredRooms } from '../expired-ledger.js'
import { importLines } from '../ledger.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { waitUntilIdle } from '../idle.js'

const server = process.env['TEST_EVENTSTORE_URL']

const hasServer = (): boolean => {
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
  }
  return server !== undefined
}
const createPrefix = (name: string): string => `${name}${Date.now().toString(36)}`
const toSettings = (prefix: string, url = server!) => ({ ...activitySettings, EVENT_STORE_URL: url, EVENT_STORE_PREFIX: prefix })
const openLedgerStore = async (prefix: string, url = server!) =>
  (await openStore({ kind: 'eventstoredb', connectionString: url, prefix })).store

/** Measures how much an otherwise idle server's log grows per event, including what the projections emit. A position is a byte offset. */
export async function* measureEventStoreSize(bench: Bench): AsyncGenerator<Measurement> {
  if (!hasServer()) {
    return
  }
  const prefix = createPrefix('size')
  const directory = await bench.createDirectory('size')
  const { count } = await importLines(directory, generateAgedLines(600, bench.isQuick ? 3_000 : 20_000), toSettings(prefix))
  const service = await bench.service(directory, toSettings(prefix))
  await service.caughtUp()
  const store = await openLedgerStore(prefix)
  const [first] = await Array.fromAsync(store.readAll({ limit: 1 }))
  const bytes = Number((await store.head()) - first!.position)
  await store.close()
  yield { what: `bytes of EventStoreDB's log per event, over ${count.toLocaleString('en')} events`, unit: '', values: [bytes / count] }
}

/**
 * Compares the restart of a ledger whose rooms have all expired with that of a tenth as many rooms. The smaller ledger should have its own
 * server, because a scan of a shared log would slow down both. Reuse `--ledgers` only with the same servers.
 */
export async function* measureExpiredRooms(bench: Bench): AsyncGenerator<Measurement> {
  if (!hasServer()) {
    return
  }
  const rooms = bench.events / 4
  const restarts = await measureInRounds(bench.rounds, {
    small: await prepareRestart(bench, rooms / 10, process.env['TEST_EVENTSTORE_BASELINE_URL']),
    large: await prepareRestart(bench, rooms),
  })
  const label = `restart on EventStoreDB with ${rooms.toLocaleString('en')} expired rooms`
  const compare = (field: keyof (typeof restarts.large)[number]) => ({
    values: restarts.large.map((restart) => restart[field]),
    baseline: { name: `${(rooms / 10).toLocaleString('en')} rooms`, values: restarts.small.map((restart) => restart[field]) },
  })
  yield { what: `${label}: time until rooms are listed`, unit: 's', ...compare('seconds'), target: { atMost: 2 } }
  yield { what: `${label}: CPU time until idle`, unit: 's', ...compare('cpuSeconds'), target: { atMost: 2 } }
  yield { what: `${label}: peak memory`, unit: 'MB', ...compare('peakMb'), target: { atMost: 1.25 } }
  yield { what: `${label}: peak memory, against the limit`, unit: 'MB', values: compare('peakMb').values, target: { atMost: 500 } }
}

/** Provides a ledger with expired rooms, and returns a function that measures one restart. */
const prepareRestart = async (bench: Bench, rooms: number, url?: string) => {
  const { prefix } = await bench.keep(`expired-rooms-${rooms}`, async () => {
    const ledger = { prefix: createPrefix('aged') }
    const store = await openLedgerStore(ledger.prefix, url)
    await seedExpiredRooms(store, rooms).finally(() => store.close())
    return ledger
  })
  const settings = { ...toSettings(prefix, url), RETENTION_DAYS: '30' }
  const { directory } = await bench.keep(`expired-rooms-${rooms}-indexed`, async (dataDir) => {
    const service = await bench.service(dataDir, settings)
    // The projections' status looks for the newest fact, and would otherwise search all the placeholders.
    const send = createCallbackSender(bench, service, { run: 'live', shape: 'lives', rooms: 1, startedAt: Date.now() })
    await send({ connections: 1, count: 1 })
    await service.caughtUp()
    await service.stop()
    return {}
  })
  return async () => {
    const startedAt = performance.now()
    const service = await bench.service(directory, settings)
    for (let isListed = false; !isListed;) {
      isListed = (await service.get('/v1/rooms')).status !== 503
    }
    const seconds = (performance.now() - startedAt) / 1000
    await service.caughtUp()
    await waitUntilIdle(service.pid)
    const restart = { seconds, cpuSeconds: readCpuTimeMs(service.pid) / 1000, peakMb: readPeakResidentMb(service.pid) }
    await service.stop()
    return restart
  }
}
