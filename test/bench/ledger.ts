import { once } from 'node:events'
import { createWriteStream, existsSync } from 'node:fs'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { runProgram } from '../support/program.js'
import { settingsFor } from '../support/settings-for.js'
import { callbackAt, type CallbackSeries } from './generator/series.js'
import { checkout } from './service.js'

/** A service data directory that is filled with callbacks. */
export interface Ledger {
  readonly folder: string
  readonly events: number
  readonly series: CallbackSeries
  /** The import rate in callbacks per second, measured when the ledger was generated. */
  readonly importRate: number
}

/** Generates a data directory, or reuses the directory and its description from an earlier run. */
export type DirectoryCache = <About extends object>(
  name: string,
  make: (folder: string) => Promise<About>,
) => Promise<About & { readonly folder: string }>

/** @param at the parent directory of the ledgers, which may be left from an earlier run */
export const createDirectoryCache =
  (at: string): DirectoryCache =>
  async (name, make) => {
    const folder = join(at, name)
    const about = join(folder, 'about.json')
    if (existsSync(about)) {
      return { ...JSON.parse(await readFile(about, 'utf8')), folder }
    }
    await rm(folder, { recursive: true, force: true })
    await mkdir(folder, { recursive: true })
    const made = await make(folder)
    await writeFile(about, JSON.stringify(made))
    return { ...made, folder }
  }

/** Provides ledgers of a given size, with about five events per room. Benchmarks only read them, so each is generated once. */
export const createLedgers =
  (keep: DirectoryCache) =>
  (events: number): Promise<Ledger> =>
    keep(`ledger-of-${events}`, async (folder) => {
      const series: CallbackSeries = { run: 'bench', shape: 'lives', rooms: events / 10, startedAt: Date.now() - 24 * 3_600_000 }
      return { events, series, importRate: await importCallbacks(folder, series, events) }
    })

/** Fills a store with a callback series by running `room-ledger import`. @returns callbacks per second */
export const importCallbacks = async (
  folder: string,
  series: CallbackSeries,
  count: number,
  env: Readonly<Record<string, string>> = {},
): Promise<number> => {
  const file = join(folder, 'callbacks.ndjson')
  const lines = createWriteStream(file)
  for (let n = 0; n < count; n += 1) {
    if (!lines.write(`${JSON.stringify({ body: callbackAt(series, n) })}\n`)) {
      await once(lines, 'drain')
    }
  }
  lines.end()
  await once(lines, 'finish')
  const begun = performance.now()
  const program = runProgram(['import', file], { ...settingsFor(folder), ...env }, folder, checkout)
  const { code } = await program.ended
  if (code !== 0 || !program.stdout().startsWith(`${count} recorded`)) {
    throw new Error(`the import failed: ${program.output().slice(0, 2000)}`)
  }
  await rm(file)
  return count / ((performance.now() - begun) / 1000)
}
