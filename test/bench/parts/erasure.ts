import { glob, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult, CallbackSeries } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'

/** Erases accounts that each appear in 1 of 40 events while callbacks arrive, then searches the files for their IDs. */
export const measureErasure = async (bench: Bench): Promise<readonly Measurement[]> => {
  const count = bench.isQuick ? 20_000 : 200_000
  const people = 40
  const { folder } = await bench.keep(`erasure-${count}-${Date.now()}`, async (at) => {
    await importCallbacks(at, { run: 'show', shape: 'broadcasts', rooms: people, startedAt: Date.now() - count * 3000 - 3_600_000 }, count)
    return {}
  })
  const service = await bench.service(folder)
  await service.caughtUp()
  await waitUntilIdle(service.pid)

  const vendor = bench.generator()
  // These callbacks mention only accounts that are not being erased.
  const series: CallbackSeries = { run: 'live', shape: 'lives', rooms: 1_000_000, startedAt: Date.now() - 3_600_000 }
  let from = 100_000
  const load = async (): Promise<LoadResult> => {
    const sent = await vendor.run({ url: service.url, series, from, connections: 32, seconds: bench.seconds })
    from += sent.count
    return sent
  }
  const rounds: { calm: LoadResult; busy: LoadResult; answered: number; done: number; filesLeft: number }[] = []
  for (let round = 0; round < bench.rounds; round += 1) {
    const account = `host-${round + 10}`
    const calm = await load()
    const begun = performance.now()
    const [busy, times] = await Promise.all([load(), erase(service, account, begun)])
    rounds.push({ calm, busy, ...times, filesLeft: await filesWith(folder, account) })
  }
  const of = `of ${(count / people).toLocaleString('en')} events in ${count.toLocaleString('en')}`
  return [
    { what: `erasing a person ${of}: time to respond`, unit: 's', values: rounds.map(({ answered }) => answered) },
    { what: 'time until the data is gone from disk', unit: 's', values: rounds.map(({ done }) => done) },
    { what: 'files that still hold the account', unit: '', values: rounds.map(({ filesLeft }) => filesLeft), target: { atMost: 0 } },
    {
      what: 'callback p99 during the erasure, relative to no erasure',
      unit: '',
      values: rounds.map(({ calm, busy }) => busy.p99 / calm.p99),
      target: { atMost: 2 },
    },
  ]
}

const erase = async ({ url, secret }: { readonly url: string; readonly secret: string }, account: string, begun: number) => {
  const headers = { authorization: `Bearer ${secret}`, 'content-type': 'application/json' }
  const answer = await fetch(`${url}/v1/erasures`, { method: 'POST', headers, body: JSON.stringify({ account, reason: 'Measured' }) })
  if (answer.status !== 202) {
    throw new Error(`the erasure was refused: ${await answer.text()}`)
  }
  const answered = (performance.now() - begun) / 1000
  const { erasureId } = (await answer.json()) as { readonly erasureId: string }
  for (;;) {
    const { status } = (await (await fetch(`${url}/v1/erasures/${erasureId}`, { headers })).json()) as { readonly status: string }
    if (status === 'done') {
      return { answered, done: (performance.now() - begun) / 1000 }
    }
    await delay(50)
  }
}

const filesWith = async (folder: string, account: string): Promise<number> => {
  const name = new RegExp(`(?<![A-Za-z0-9])${account}(?![A-Za-z0-9])`)
  let found = 0
  for await (const file of glob(join(folder, '**/*.db*'))) {
    found += Number(name.test((await readFile(file)).toString('latin1')))
  }
  return found
}
