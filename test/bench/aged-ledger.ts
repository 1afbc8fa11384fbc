import { hash } from 'node:crypto'
import { cp } from 'node:fs/promises'
import { basename } from 'node:path'
import { generateActivity, toImportLine } from '../support/activity/generate-activity.js'
import { activitySettings } from '../support/activity/activity.js'
import { buildCreateCallback, buildDestroyCallback } from '../support/steps/on-air-steps.js'
import type { Bench } from './bench.js'
import { importLines } from './ledger.js'
import { checkout } from './service.js'

/** The end of the generated activity. It is fixed, so that ledgers from different runs have the same last days. */
export const activityEnd = Date.parse('2026-03-01T00:00:00Z')
/** An account with one broadcast on the last day, in a room of the same name. */
export const newcomer = 'newcomer'

/** Yields about `events` import lines. A larger number adds older days. */
export function* generateAgedLines(hosts: number, events: number): Generator<string> {
  const options = { hosts, until: activityEnd }
  const eventsPerDay = generateActivity({ ...options, days: 30 }).reduce((count) => count + 1, 0) / 30
  yield* generateActivity({ ...options, days: Math.round(events / eventsPerDay) }).map(toImportLine)
  const lastBodies = [
    buildCreateCallback(newcomer, newcomer, activityEnd - 2_000),
    buildDestroyCallback(newcomer, activityEnd - 1_000),
    { CallbackCommand: 'Live.CallbackAfterSomethingNew' },
  ]
  yield* lastBodies.map((body) => toImportLine({ body, roomId: newcomer, time: activityEnd }))
}

/** Provides the ledger of an application that reaches `bench.events` after about a year. It has no derived files. */
export const getAgedLedger = (bench: Bench, events: number) => {
  const hosts = Math.ceil(bench.events / 1_700)
  return bench.keep(`aged-${hosts}-hosts-${events}`, (directory) =>
    importLines(directory, generateAgedLines(hosts, events), activitySettings),
  )
}

/** Builds the derived files of a ledger, so that later runs can skip the rebuild. */
export const buildDerivedFiles = async (bench: Bench, ...args: Parameters<Bench['service']>): Promise<object> => {
  const service = await bench.service(...args)
  await service.caughtUp()
  await service.stop()
  return {}
}

/** Copies an aged ledger with the derived files that `build` writes. Another version's files could force a rebuild, and skew the result. */
export const copyIndexedLedger = async (bench: Bench, events = bench.events, build = checkout): Promise<string> => {
  const ledger = await getAgedLedger(bench, events)
  const { directory } = await bench.keep(`${basename(ledger.directory)}-indexed-${hash('sha256', build).slice(0, 8)}`, async (copy) => {
    await cp(ledger.directory, copy, { recursive: true, preserveTimestamps: true, filter: (file) => basename(file) !== 'about.json' })
    return buildDerivedFiles(bench, copy, activitySettings, build)
  })
  return bench.copyDirectory(directory)
}
