import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult } from '../generator/index.js'
import { callbackAt } from '../generator/series.js'
import { waitUntilIdle } from '../idle.js'
import type { Ledger } from '../ledger.js'
import { measureInRounds } from '../rounds.js'

/** The endpoints that describe one room or one of its owners. */
const pages: Readonly<Record<string, (room: string, account: string) => string>> = {
  room: (room) => `/v1/rooms/${room}`,
  'page of the history': (room) => `/v1/rooms/${room}/history?limit=50`,
  'owner trail': (room) => `/v1/rooms/${room}/owners`,
  'list of rooms': () => '/v1/rooms?limit=50',
  'rooms of an owner': (_, account) => `/v1/rooms?owner=${account}`,
  'ownerships of an account': (_, account) => `/v1/accounts/${account}/ownerships`,
}

/** The targets, as fractions of the throughput of bare Fastify. */
const targetRatios = { room: 0.5, 'page of the history': 0.3, 'owner trail': 0.3, 'list of rooms': 0.4 }

interface Creation {
  readonly RoomInfo: { readonly RoomId: string; readonly Owner_Account: string }
}

/** Returns the URLs of an endpoint for 1,000 rooms spread evenly across the ledger. */
export const listEndpointPaths = ({ series }: Ledger, page: string): readonly string[] =>
  Array.from({ length: 1000 }, (_, index) => {
    const { RoomInfo } = callbackAt(series, (index * 7919) % series.rooms) as unknown as Creation
    return pages[page]!(RoomInfo.RoomId, RoomInfo.Owner_Account)
  })

/** Checks that the cost of a read barely depends on the size of the ledger. */
export const measureReads = async (bench: Bench): Promise<readonly Measurement[]> => {
  const generator = bench.generator()
  const seconds = bench.seconds / 2
  const startReader = async (ledger: Ledger) => {
    const { url, secret, pid, caughtUp } = await bench.service(ledger.directory)
    await caughtUp()
    await waitUntilIdle(pid)
    return (page: string, connections: number) => (): Promise<LoadResult> =>
      generator.run({ url, secret, paths: listEndpointPaths(ledger, page), connections, seconds })
  }
  const [small, large] = [await bench.ledger('small'), await bench.ledger('large')]
  const readSmallLedger = await startReader(small)
  const readLargeLedger = await startReader(large)
  const { url } = await bench.baseline()
  const readBaseline = () => generator.run({ url, secret: '', paths: ['/v1/rooms/a-room'], connections: 32, seconds })

  const measurements: Measurement[] = []
  for (const [page, atLeast] of Object.entries(targetRatios)) {
    const measures = { service: readLargeLedger(page, 32), bare: readBaseline }
    // Warm-up round: the rooms are read for the first time, and the JIT is still compiling.
    await measureInRounds(3, measures)
    const loads = await measureInRounds(bench.rounds, measures)
    const [values, baseline] = [loads.service, loads.bare].map((results) => results.map(({ rate }) => rate))
    const label = `${page}, 32 connections`
    measurements.push({
      what: label,
      unit: '/s',
      values: values!,
      baseline: { name: 'bare Fastify', values: baseline! },
      target: { atLeast },
    })
  }
  for (const page of Object.keys(pages)) {
    const loads = await measureInRounds(bench.rounds, { large: readLargeLedger(page, 4), small: readSmallLedger(page, 4) })
    const [values, baseline] = [loads.large, loads.small].map((results) => results.map(({ p99 }) => p99))
    const name = `${small.events.toLocaleString('en')} events`
    const label = `${page} of ${large.events.toLocaleString('en')} events: p99`
    measurements.push({ what: label, unit: 'ms', values: values!, baseline: { name, values: baseline! }, target: { atMost: 1.5 } })
  }
  return measurements
}
