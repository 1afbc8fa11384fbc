import { groupIntoBatches } from '../batches.js'
import { createProgressReporter } from '../progress.js'
import { printError, print } from '../run-command.js'
import { connectToService, type ServiceOptions } from '../service-client.js'
import { readEnv } from '../settings.js'
import { createLocalImporter, createRemoteImporter, type Importer } from './importers.js'
import {
  openRejectedLinesFile,
  readImportProgress,
  removeImportProgress,
  writeImportProgress,
  type ImportProgress,
  type RejectedLine,
  type ImportCounts,
} from './progress-file.js'
import { readRecords, type InputRecord } from './read-records.js'
import { fingerprintFile } from './read-text.js'

/** The command. Exit code 0: every line was imported; 1: some were rejected, or it was stopped. */
export const importCallbacks = async (file: string, options: ServiceOptions): Promise<number> => {
  const read = await fingerprintFile(file)
  const service = await connectToService(options)
  const importer = service ? createRemoteImporter(service) : await createLocalImporter(readEnv())
  return run(file, read, importer).finally(importer.close)
}

const noTally: ImportCounts = { recorded: 0, duplicate: 0, quarantined: 0, kept: 0, ignored: 0, rejected: 0 }

const run = async (file: string, { identity, bytes }: Awaited<ReturnType<typeof fingerprintFile>>, importer: Importer): Promise<number> => {
  const before = await readImportProgress(file, identity, importer)
  if (before) {
    printError(`Going on behind line ${before.lines}.`)
  }
  const begun = before ?? { file: identity, target: importer.target, lines: 0, bytes: 0, rejectedBytes: 0, tally: noTally }
  const records = await readRecords(file, begun)
  const rejected = openRejectedLinesFile(file, begun.rejectedBytes)
  let progress: ImportProgress = begun
  let isStopped = false
  const stop = (): void => void (isStopped = true)
  process.on('SIGINT', stop).on('SIGTERM', stop)
  const inStep = createProgressReporter(process.stderr, 'kB', 1024)
  await inStep('Importing', bytes - begun.bytes, async (advance) => {
    for await (const batch of groupIntoBatches(records, { ...importer.batch, sizeOf: ({ text }) => text.length })) {
      const last = batch.at(-1)!
      const { tally, rejected: some } = await importBatch(importer, batch, progress.tally)
      rejected.add(some)
      advance(last.end - progress.bytes)
      const firstEvent = progress.firstEvent ?? (await importer.readFirstEventId())
      progress = { ...progress, firstEvent, lines: last.number, bytes: last.end, rejectedBytes: rejected.bytes(), tally }
      writeImportProgress(file, progress)
      if (isStopped) {
        break
      }
    }
  }).finally(() => process.off('SIGINT', stop).off('SIGTERM', stop))
  const { tally, lines } = progress
  if (isStopped) {
    print(`${summary(tally)}\nStopped after line ${lines}. Run the same command again to continue.\n`)
    return 1
  }
  removeImportProgress(file)
  print(`${summary(tally)}${tally.rejected > 0 ? `\nThe rejected lines, each with the reason, are in ${rejected.path}.` : ''}\n`)
  return tally.rejected > 0 ? 1 : 0
}

const summary = ({ recorded, duplicate, quarantined, kept, ignored, rejected }: ImportCounts): string =>
  `${recorded} recorded, ${duplicate} in the ledger already, ${quarantined} not recognised and kept in quarantine, ${kept} kept, ${ignored} of no room's facts, ${rejected} rejected.`

/** Resolves when the lines are on disk. Blank ones are skipped. @param before the tally of all earlier lines */
const importBatch = async (importer: Importer, batch: readonly InputRecord[], before: ImportCounts) => {
  const lines = batch.filter(({ why, text }) => why !== undefined || text.trim() !== '')
  const readable = lines.filter(({ why }) => why === undefined)
  const texts = readable.map(({ text }) => text)
  const lineNumbers = readable.map(({ number }) => number)
  const results = (await importer.importLines(texts, lineNumbers)).values()
  const rejected: RejectedLine[] = []
  const tally = { ...before }
  for (const { number, text, why } of lines) {
    const one = why === undefined ? results.next().value! : ({ result: 'rejected', why } as const)
    tally[one.result] += 1
    if (one.result === 'rejected') {
      rejected.push({ line: number, why: one.why, text })
    }
  }
  return { tally, rejected }
}
