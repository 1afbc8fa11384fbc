import { setTimeout as delay } from 'node:timers/promises'
import { createSandbox } from '../../support/vendors/sandbox.js'
import { adminAccount, sdkAppId, secretKey, token } from '../../support/service/test-settings.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult, CallbackSeries } from '../generator/index.js'
import { importCallbacks } from '../ledger.js'
import type { Service } from '../service.js'

const rooms = 300
const subscribers = 200

/** The duration (ten minutes) and the number of facts per room. */
const getSoakSize = ({ isQuick }: Bench) => (isQuick ? { minutes: 4, seconds: 5, facts: 20 } : { minutes: 10, seconds: 60, facts: 1_000 })

const roomPaths = Array.from({ length: rooms }, (_, slot) =>
  ['', '/history', '/owners?limit=50'].map((page) => `/v1/rooms/soak-${slot}${page}`),
).flat()

/** @param memory one sample per minute */
const summarizeMemory = (label: string, memory: readonly number[]): readonly Measurement[] => [
  {
    what: `${label}: resident memory, second half`,
    unit: 'MB',
    values: memory.slice(memory.length / 2),
    baseline: { name: 'first half', values: memory.slice(0, memory.length / 2) },
    target: { atMost: 1.1 },
  },
  { what: `${label}: resident memory, maximum`, unit: 'MB', values: [Math.max(...memory)], target: { atMost: 400 } },
]

/** Runs ten minutes of callbacks and reads, and nothing else, against rooms with a long history. */
export const runRoomSoak = async (bench: Bench): Promise<readonly Measurement[]> => {
  const { minutes, seconds, facts } = getSoakSize(bench)
  const directory = await bench.createDirectory('soak')
  const series: CallbackSeries = { run: 'soak', shape: 'reused', rooms, startedAt: Date.now() - 3_600_000 }
  let from = rooms * facts
  await importCallbacks(directory, series, from)
  const { url, secret, memoryMb } = await bench.service(directory)
  const [vendor, readers] = [bench.generator(), bench.generator()]
  const memory: number[] = []
  for (let minute = 0; minute < minutes; minute += 1) {
    const [callbacks] = await Promise.all([
      vendor.run({ url, series, from, connections: 32, seconds, perSecond: 100 }),
      readers.run({ url, secret, paths: roomPaths, connections: 4, seconds, perSecond: 50 }),
    ])
    from += callbacks.count
    memory.push(memoryMb())
  }
  return summarizeMemory('soak of 300 long rooms', memory)
}

/** Adds commands, 200 subscribers, and a full export every minute to the same load. This reveals memory that grows over time. */
export const runFullSoak = async (bench: Bench): Promise<readonly Measurement[]> => {
  const { minutes, seconds, facts } = getSoakSize(bench)
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
  await using cleanup = new AsyncDisposableStack()
  cleanup.defer(sandbox.close)
  await sandbox.listen(0)
  const directory = await bench.createDirectory('soak')
  const series: CallbackSeries = { run: 'soak', shape: 'reused', rooms, startedAt: Date.now() - 3_600_000 }
  let from = rooms * facts
  await importCallbacks(directory, series, from)
  const service = await bench.service(directory, { LIVE_BASE_URL: sandbox.url })
  const { url, secret } = service
  sandbox.setCallback(`${url}/callbacks/live`, token)
  const subscriberOptions = { url: `${url}/v1/events/stream?after=now`, secret, subscribers, sampleEvery: subscribers }
  await bench.child('../chaos/harness/feed-subscriber-process.ts').request({ connect: subscriberOptions })

  const [vendor, dashboard, readers] = [bench.generator(), bench.generator(), bench.generator()]
  const paths = ['/v1/rooms?limit=50', '/v1/operations?limit=50', ...roomPaths]

  const runMinute = async (index: number) => {
    const [callbacks, commands, reads, lag] = await Promise.all([
      vendor.run({ url, series, from, connections: 32, seconds, perSecond: 100 }),
      dashboard.run({ url, secret, creates: `soak-by-command-${index}`, connections: 4, seconds, perSecond: 5 }),
      readers.run({ url, secret, paths, connections: 4, seconds, perSecond: 50 }),
      measureMaxLag(service, seconds),
      downloadExport(service),
    ])
    from += callbacks.count
    return { callbacks, commands, reads, lag, memoryMb: service.memoryMb() }
  }
  const samples: Awaited<ReturnType<typeof runMinute>>[] = []
  for (let index = 0; index < minutes; index += 1) {
    samples.push(await runMinute(index))
  }

  const summarizeLoads = (label: string, getLoad: (sample: (typeof samples)[number]) => LoadResult): readonly Measurement[] => [
    { what: `soak: ${label}`, unit: '/s', values: samples.map((sample) => getLoad(sample).rate) },
    { what: `soak: ${label}, p99`, unit: 'ms', values: samples.map((sample) => getLoad(sample).p99) },
  ]
  return [
    ...summarizeLoads('callbacks', ({ callbacks }) => callbacks),
    ...summarizeLoads('commands', ({ commands }) => commands),
    ...summarizeLoads('reads', ({ reads }) => reads),
    {
      what: 'soak: projection lag in events, maximum',
      unit: '',
      values: samples.map(({ lag }) => lag),
      target: { atMost: 1000 },
    },
    ...summarizeMemory(
      'soak',
      samples.map(({ memoryMb }) => memoryMb),
    ),
  ]
}

const measureMaxLag = async ({ get }: Service, seconds: number): Promise<number> => {
  let maxLag = 0
  for (const deadline = performance.now() + seconds * 1000; performance.now() < deadline; await delay(1000)) {
    const { items } = (await (await get('/v1/projections')).json()) as { readonly items: readonly { readonly lag: number }[] }
    maxLag = Math.max(maxLag, ...items.map(({ lag }) => lag))
  }
  return maxLag
}

/** @throws Error if the export is truncated */
const downloadExport = async ({ get }: Service): Promise<void> => {
  const { body } = await get('/v1/audit/export?format=ndjson')
  for await (const _ of body!) {
  }
}
