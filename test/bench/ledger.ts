import { once } from 'node:events'
import { createWriteStream, existsSync } from 'node:fs'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { runProgram } from '../support/program.js'
import { settingsFor } from '../support/settings-for.js'
import { callbackAt, type Series } from './generator/series.js'
import { checkout } from './service.js'

/** The data folder of a service, filled with callbacks. */
export interface Ledger {
  readonly folder: string
  readonly events: number
  readonly series: Series
  /** Callbacks a second, when it was made. */
  readonly importRate: number
}

/** Makes a data folder once: the next run finds it there, with what was said about it. */
export type Keep = <About extends object>(
  name: string,
  make: (folder: string) => Promise<About>,
) => Promise<About & { readonly folder: string }>

/** @param at where the folders lie, perhaps from an earlier run */
export const keeperOf =
  (at: string): Keep =>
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

/** Ledgers of so many events, about five for each room: made once, since several parts read them, and none adds to them. */
export const createLedgers =
  (keep: Keep) =>
  (events: number): Promise<Ledger> =>
    keep(`ledger-of-${events}`, async (folder) => {
      const series: Series = { run: 'bench', shape: 'lives', rooms: events / 10, startedAt: Date.now() - 24 * 3_600_000 }
      return { events, series, importRate: await importCallbacks(folder, series, events) }
    })

/** Fills a store with the callbacks of a series, by `room-ledger import`. @returns callbacks a second */
export const importCallbacks = async (folder: string, series: Series, count: number): Promise<number> => {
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
  const program = runProgram(['import', file], settingsFor(folder), folder, checkout)
  const { code } = await program.ended
  if (code !== 0 || !program.stdout().startsWith(`${count} recorded`)) {
    throw new Error(`the import failed: ${program.output().slice(0, 2000)}`)
  }
  await rm(file)
  return count / ((performance.now() - begun) / 1000)
}
