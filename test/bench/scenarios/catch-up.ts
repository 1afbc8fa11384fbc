import { copyFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { countEvents } from '../../chaos/checks/feed-count.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { waitUntilIdle } from '../idle.js'
import { measureInRounds } from '../rounds.js'
import type { Service } from '../service.js'

/** Measures one consumer that reads a whole ledger. The baseline reads the same events directly from the store. */
export const measureCatchUp = async (bench: Bench): Promise<readonly Measurement[]> => {
  const { directory, events } = await bench.ledger('middle')
  // The baseline needs a copy because the service locks its database file.
  const copy = join(await bench.createDirectory('scan'), 'room-ledger.db')
  await copyFile(join(directory, 'room-ledger.db'), copy)
  const scanner = bench.child('scan.ts', [copy])
  const service = await bench.service(directory)
  await service.caughtUp()
  await Promise.all([scanner, service].map(({ pid }) => waitUntilIdle(pid)))
  const rates = await measureInRounds(bench.rounds, {
    service: () => measureFeedRate(service, events),
    scan: async () => (await scanner.request<{ rate: number }>({})).rate,
  })
  const baseline = { name: 'direct store scan', values: rates.scan }
  return [
    {
      what: `feed: catch-up of ${events.toLocaleString('en')} events`,
      unit: '/s',
      values: rates.service,
      baseline,
      target: { atLeast: 0.5 },
    },
  ]
}

/** @returns events per second */
const measureFeedRate = ({ url, secret }: Service, count: number): Promise<number> =>
  new Promise((resolve, reject) => {
    const { hostname, port } = new URL(url)
    const startedAt = performance.now()
    const socket = connect(Number(port), hostname)
    const countEventsInChunk = countEvents({
      onHead: (status) => status !== 200 && reject(new Error(`The event stream responded with status ${status}.`)),
    })
    let events = 0
    socket.on('data', (chunk) => {
      events += countEventsInChunk(chunk)
      if (events < count) {
        return
      }
      resolve(events / ((performance.now() - startedAt) / 1000))
      socket.destroy()
    })
    socket.on('error', reject).on('close', () => reject(new Error(`The event stream ended after ${events} of ${count} events.`)))
    socket.write(`GET /v1/events/stream?after=start HTTP/1.1\r\nHost: bench\r\nAuthorization: Bearer ${secret}\r\n\r\n`)
  })
