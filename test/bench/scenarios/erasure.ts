import { glob, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import type { LoadResult, CallbackSeries } from '../generator/index.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'
import { erase } from '../erase.js'

/** Erases accounts that each appear in 1 of 40 events while callbacks arrive, then searches the files for their IDs. */
export const measureErasure = async (bench: Bench): Promise<readonly Measurement[]> => {
  const count = bench.isQuick ? 20_000 : 200_000
  const accountCount = 40
  const { directory } = await bench.keep(`erasure-${count}-${Date.now()}`, async (ledgerDirectory) => {
    await importCallbacks(
      ledgerDirectory,
      { run: 'show', shape: 'broadcasts', rooms: accountCount, startedAt: Date.now() - count * 3000 - 3_600_000 },
      count,
    )
    return {}
  })
  const service = await bench.service(directory)
  await service.caughtUp()
  await waitUntilIdle(service.pid)

  const vendor = bench.generator()
  // These callbacks mention only accounts that are not being erased.
  const series: CallbackSeries = { run: 'live', shape: 'lives', rooms: 1_000_000, startedAt: Date.now() - 3_600_000 }
  let from = 100_000
  const sendCallbacks = async (): Promise<LoadResult> => {
    const load = await vendor.run({ url: service.url, series, from, connections: 32, seconds: bench.seconds })
    from += load.count
    return load
  }
  const rounds: {
    withoutErasure: LoadResult
    duringErasure: LoadResult
    responseSeconds: number
    completionSeconds: number
    filesLeft: number
  }[] = []
  for (let round = 0; round < bench.rounds; round += 1) {
    const account = `host-${round + 10}`
    const withoutErasure = await sendCallbacks()
    const [duringErasure, times] = await Promise.all([sendCallbacks(), erase(service, account)])
    rounds.push({ withoutErasure, duringErasure, ...times, filesLeft: await countFilesContaining(directory, account) })
  }
  const sizeLabel = `of ${(count / accountCount).toLocaleString('en')} events in ${count.toLocaleString('en')}`
  return [
    { what: `erasing a person ${sizeLabel}: time to respond`, unit: 's', values: rounds.map(({ responseSeconds }) => responseSeconds) },
    { what: 'time until the data is gone from disk', unit: 's', values: rounds.map(({ completionSeconds }) => completionSeconds) },
    { what: 'files that still hold the account', unit: '', values: rounds.map(({ filesLeft }) => filesLeft), target: { atMost: 0 } },
    {
      what: 'callback p99 during the erasure, relative to no erasure',
      unit: '',
      values: rounds.map(({ withoutErasure, duringErasure }) => duringErasure.p99 / withoutErasure.p99),
      target: { atMost: 2 },
    },
  ]
}

const countFilesContaining = async (directory: string, account: string): Promise<number> => {
  const accountPattern = new RegExp(`(?<![A-Za-z0-9])${account}(?![A-Za-z0-9])`)
  let fileCount = 0
  for await (const file of glob(join(directory, '**/*.db*'))) {
    fileCount += Number(accountPattern.test((await readFile(file)).toString('latin1')))
  }
  return fileCount
}
