import { once } from 'node:events'
import { createWriteStream, existsSync } from 'node:fs'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { runProgram } from '../support/programs/program.js'
import { buildTestSettings } from '../support/service/test-settings.js'
import { callbackAt, type CallbackSeries } from './generator/series.js'
import { checkout } from './service.js'

/** A service data directory that is filled with callbacks. */
export interface Ledger {
  readonly directory: string
  readonly events: number
  readonly series: CallbackSeries
  /** The import rate in callbacks per second, measured when the ledger was generated. */
  readonly importRate: number
}

/** Generates a data directory, or reuses the directory and its description from an earlier run. */
export type DirectoryCache = <Description extends object>(
  name: string,
  generate: (directory: string) => Promise<Description>,
) => Promise<Description & { readonly directory: string }>

/** @param parentDirectory the parent directory of the ledgers, which may be left from an earlier run */
export const createDirectoryCache =
  (parentDirectory: string): DirectoryCache =>
  async (name, generate) => {
    const directory = join(parentDirectory, name)
    const descriptionFile = join(directory, 'about.json')
    if (existsSync(descriptionFile)) {
      return { ...JSON.parse(await readFile(descriptionFile, 'utf8')), directory }
    }
    await rm(directory, { recursive: true, force: true })
    await mkdir(directory, { recursive: true })
    const description = await generate(directory)
    await writeFile(descriptionFile, JSON.stringify(description))
    return { ...description, directory }
  }

/** Provides ledgers of a given size, with about five events per room. Benchmarks only read them, so each is generated once. */
export const createLedgers =
  (directoryCache: DirectoryCache) =>
  (events: number): Promise<Ledger> =>
    directoryCache(`ledger-of-${events}`, async (directory) => {
      const series: CallbackSeries = { run: 'bench', shape: 'lives', rooms: events / 10, startedAt: Date.now() - 24 * 3_600_000 }
      return { events, series, importRate: await importCallbacks(directory, series, events) }
    })

/** Fills a store with a callback series by running `room-ledger import`. @returns callbacks per second */
export const importCallbacks = (
  directory: string,
  series: CallbackSeries,
  count: number,
  env: Readonly<Record<string, string>> = {},
): Promise<number> => importLines(directory, generateLines(series, count), env).then(({ rate }) => rate)

function* generateLines(series: CallbackSeries, count: number): Generator<string> {
  for (let n = 0; n < count; n += 1) {
    yield JSON.stringify({ body: callbackAt(series, n) })
  }
}

/** Runs `room-ledger import`, and checks that every line was stored. */
export const importLines = async (directory: string, lines: Iterable<string>, env: Readonly<Record<string, string>> = {}) => {
  const file = join(directory, 'callbacks.ndjson')
  const output = createWriteStream(file)
  let count = 0
  for (const line of lines) {
    count += 1
    if (!output.write(`${line}\n`)) {
      await once(output, 'drain')
    }
  }
  output.end()
  await once(output, 'finish')
  const startedAt = performance.now()
  const program = runProgram(['import', file], { ...buildTestSettings(directory), ...env }, directory, checkout)
  const { code } = await program.ended
  const storedCounts = program.stdout().matchAll(/(\d+) (?:recorded|stored|quarantined)/g)
  if (code !== 0 || storedCounts.reduce((sum, [, stored]) => sum + Number(stored), 0) !== count) {
    throw new Error(`The import failed: ${program.output().slice(0, 2000)}`)
  }
  await rm(file)
  return { count, rate: count / ((performance.now() - startedAt) / 1000) }
}
