import { createRetentionService, RewriteRunner } from '#ledger'
import { openStore } from '#ledger/open'
import { activitySettings } from '../../support/activity.js'
import { silentLogger } from '../../support/test-logger.js'
import { sdkAppId } from '../../support/test-settings.js'
import { buildDerivedFiles, generateAgedLines } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { importCallbacks, importLines } from '../ledger.js'
import type { Measurement } from '../measurement.js'
import { measureInRounds } from '../rounds.js'
import { describePeakMemory } from '../traffic.js'
import { waitUntilIdle } from '../idle.js'

const server = process.env['TEST_EVENTSTORE_URL']

const hasServer = (): boolean => {
  if (server === undefined) {
    console.error('  Skipped because TEST_EVENTSTORE_URL is not set.')
  }
  return server !== undefined
}
const createPrefix = (name: string): string => `${name}${Date.now().toString(36)}`
const toSettings = (prefix: string) => ({ ...activitySettings, EVENT_STORE_URL: server!, EVENT_STORE_PREFIX: prefix })
const openLedgerStore = async (prefix: string) => (await openStore({ kind: 'eventstoredb', connectionString: server!, prefix })).store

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

/** Compares the startup of an empty ledger with one whose rooms have all expired. Reuse `--ledgers` only with the same server. */
export async function* measureExpiredRooms(bench: Bench): AsyncGenerator<Measurement> {
  if (!hasServer()) {
    return
  }
  const rooms = bench.events / 20
  const aged = await bench.keep(`expired-rooms-${rooms}`, async (directory) => {
    const prefix = createPrefix('aged')
    const startedAt = Date.now() - 365 * 86_400_000
    await importCallbacks(directory, { run: 'show', shape: 'broadcasts', rooms, startedAt }, 2 * rooms, toSettings(prefix))
    await expireRooms(prefix, rooms)
    // After the first start, the server projects the whole ledger, which would slow down the measured starts.
    await buildDerivedFiles(bench, directory, toSettings(prefix))
    return { prefix }
  })
  const empty = { directory: await bench.createDirectory('empty'), prefix: createPrefix('empty') }
  const label = `start on EventStoreDB with ${rooms.toLocaleString('en')} expired rooms`
  const timeStartup = async ({ directory, prefix }: typeof empty) => {
    const startedAt = performance.now()
    const service = await bench.service(directory, { ...toSettings(prefix), RETENTION_DAYS: '30' })
    const seconds = (performance.now() - startedAt) / 1000
    await waitUntilIdle(service.pid)
    const memory = describePeakMemory(label, service)
    await service.stop()
    return { seconds, memory }
  }
  const starts = await measureInRounds(bench.rounds, { empty: () => timeStartup(empty), aged: () => timeStartup(aged) })
  const baseline = { name: 'empty ledger', values: starts.empty.map(({ seconds }) => seconds) }
  yield { what: label, unit: 's', values: starts.aged.map(({ seconds }) => seconds), baseline, target: { atMost: 3 } }
  yield starts.aged.at(-1)!.memory
}

/** Runs the retention job without a service, which would wait for other instances after each batch. */
const expireRooms = async (prefix: string, rooms: number): Promise<void> => {
  const store = await openLedgerStore(prefix)
  const items = Array.from({ length: rooms }, (_, slot) => ({ roomId: `show-${slot}`, updatedAt: '' }))
  const { promise: finished, resolve, reject } = Promise.withResolvers()
  const deps = {
    store,
    stamp: { sdkAppId, now: () => new Date().toISOString() },
    days: 30,
    roomIndex: { waitFor: async () => true, listRooms: () => ({ items, nextCursor: null }) },
    derivedFiles: [],
    logger: Object.assign(silentLogger.child({}), { info: resolve, error: reject }),
  }
  const retention = createRetentionService(deps, new RewriteRunner(deps))
  retention.start()
  await finished
  await retention.stop()
  await store.close()
  if (retention.status()!.rooms !== rooms) {
    throw new Error(`Retention emptied ${retention.status()!.rooms} of ${rooms} rooms.`)
  }
}
