import { Readable } from 'node:stream'
import { erasedListHint, unmatchedBroadcastHint, type MentionPolicy } from '#ledger'
import { groupIntoBatches } from '../common/batches.js'
import { createProgressReporter } from '../common/progress.js'
import { printError, print, formatCount, UserError } from '../common/run-command.js'
import { connectToService, type ServiceOptions } from '../common/service-client.js'
import { readEnv } from '../common/settings.js'
import { readErasedAccounts } from '../lists/read-accounts.js'
import type { ListOptions } from '../lists/read-id-list.js'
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
import { fingerprintFile } from '../common/read-text.js'

/**
 * Runs `room-ledger import`. Returns exit code 0 if every line was imported, and 1 if lines were rejected or the import was
 * interrupted.
 */
export const importCallbacks = async (
  file: string,
  options: ServiceOptions & ListOptions & { readonly erased?: string; readonly mentions?: MentionPolicy },
): Promise<number> => {
  const fingerprint = await fingerprintFile(file)
  const erasure = { erased: await readErasedAccounts(options.erased, options), mentions: options.mentions }
  if (erasure.mentions && !erasure.erased) {
    throw new UserError('--mentions applies to the accounts in --erased.')
  }
  const service = await connectToService(options)
  const importer = service ? createRemoteImporter(service, erasure) : await createLocalImporter(readEnv(), erasure)
  if (erasure.erased?.length) {
    // Only the lines that an interrupted import has recorded show which alias it gave to each account.
    removeImportProgress(file)
  }
  return runImport(file, fingerprint, importer).finally(importer.close)
}

const zeroCounts: ImportCounts = {
  recorded: 0,
  duplicate: 0,
  quarantined: 0,
  kept: 0,
  ignored: 0,
  rejected: 0,
  erased: 0,
  expired: 0,
  omittedValues: 0,
  implausible: 0,
  'no-offset': 0,
  beforeErasure: 0,
}

const runImport = async (
  file: string,
  { identity, bytes }: Awaited<ReturnType<typeof fingerprintFile>>,
  importer: Importer,
): Promise<number> => {
  const saved = await readImportProgress(file, identity, importer)
  if (saved) {
    printError(`Resuming after line ${saved.lines}.`)
  }
  const initialProgress = saved ?? { file: identity, target: importer.target, lines: 0, bytes: 0, rejectedBytes: 0, tally: zeroCounts }
  const records = await readRecords(file, initialProgress)
  const rejected = openRejectedLinesFile(file, initialProgress.rejectedBytes)
  let progress: ImportProgress = initialProgress
  let isStopped = false
  const stop = (): void => void (isStopped = true)
  process.on('SIGINT', stop).on('SIGTERM', stop)
  const runWithProgress = createProgressReporter(process.stderr, 'kB', 1024)
  const toBatches = (source: AsyncIterable<InputRecord>) =>
    groupIntoBatches(source, { ...importer.batch, sizeOf: ({ text }) => text.length })
  // A later line can show which renamed room these lines belong to, so they are sent again at the end.
  const postponed: InputRecord[] = []
  await runWithProgress('Importing', bytes - initialProgress.bytes, async (advance) => {
    for await (const batch of toBatches(records)) {
      const lastRecord = batch.at(-1)!
      const { tally, rejected: rejectedLines, unmatched } = await importBatch(importer, batch, progress.tally, { isFinal: false })
      postponed.push(...unmatched)
      rejected.add(rejectedLines)
      advance(lastRecord.end - progress.bytes)
      const firstEvent = progress.firstEvent ?? (await importer.readFirstEventId())
      progress = { ...progress, firstEvent, lines: lastRecord.number, bytes: lastRecord.end, rejectedBytes: rejected.bytes(), tally }
      if (postponed.length === 0) {
        writeImportProgress(file, progress)
      }
      if (isStopped) {
        return
      }
    }
    for await (const batch of toBatches(Readable.from(postponed))) {
      const { tally, rejected: rejectedLines } = await importBatch(importer, batch, progress.tally, { isFinal: true })
      rejected.add(rejectedLines)
      progress = { ...progress, tally }
      if (isStopped) {
        return
      }
    }
  }).finally(() => process.off('SIGINT', stop).off('SIGTERM', stop))
  const { tally, lines } = progress
  warnAboutTimes(tally)
  if (tally.beforeErasure > 0) {
    printError(
      `Not imported: ${formatCount(tally.beforeErasure, 'new line')} from before an erasure, which could name an erased account. List the erased accounts in a file, which can be empty, and import again with --erased FILE.`,
    )
  }
  if (isStopped) {
    print(`${formatSummary(tally)}\nStopped after line ${lines}. Run the same command again to continue.\n`)
    return 1
  }
  removeImportProgress(file)
  if (Object.values(tally).every((count) => count === 0)) {
    printError(`${file} contains no callbacks. Check the command that created it.`)
  }
  print(`${formatSummary(tally)}${tally.rejected > 0 ? `\nThe rejected lines and the reasons are in ${rejected.path}.` : ''}\n`)
  return tally.rejected > 0 ? 1 : 0
}

const warnAboutTimes = ({ implausible, 'no-offset': withoutOffset }: ImportCounts): void => {
  if (implausible > 0) {
    printError(
      `Warning: ${formatCount(implausible, 'line')} had an implausible time, so receivedAt was used. See the implausible-time anomalies.`,
    )
  }
  if (withoutOffset > 0) {
    printError(`Warning: ${formatCount(withoutOffset, 'line')} had no time except a receivedAt without an offset, which was read as UTC.`)
  }
}

const formatSummary = ({
  recorded,
  duplicate,
  quarantined,
  kept,
  ignored,
  rejected,
  erased,
  expired,
  omittedValues,
}: ImportCounts): string => {
  const counts = `${recorded} recorded, ${formatCount(duplicate, 'duplicate')}, ${quarantined} quarantined, ${kept} stored, ${ignored} ignored, ${rejected} rejected`
  const summary = erased > 0 ? `${counts}, ${erased} erased (not imported, because their data was erased).` : `${counts}.`
  const sentences = [
    summary,
    expired > 0 && `Of the ignored lines, ${expired} had expired (older than RETENTION_DAYS).`,
    omittedValues > 0 &&
      `${formatCount(omittedValues, 'value')} had the wrong type and ${omittedValues === 1 ? 'was' : 'were'} left out. Each event's metadata.ignored names the fields.`,
  ]
  return sentences.filter(Boolean).join(' ')
}

/**
 * Imports one batch, skipping blank lines, and resolves when it is on disk.
 * @param previousCounts the totals of all earlier batches
 * @param options.isFinal if false, the lines that match no broadcast yet are returned as `unmatched`, and are not counted
 */
const importBatch = async (
  importer: Importer,
  batch: readonly InputRecord[],
  previousCounts: ImportCounts,
  { isFinal }: { readonly isFinal: boolean },
) => {
  const lines = batch.filter(({ why, text }) => why !== undefined || text.trim() !== '')
  const readable = lines.filter(({ why }) => why === undefined)
  const texts = readable.map(({ text }) => text)
  const lineNumbers = readable.map(({ number }) => number)
  const results = (await importer.importLines(texts, lineNumbers)).values()
  const rejected: RejectedLine[] = []
  const unmatched: InputRecord[] = []
  // Default each count to zero, because progress files written by earlier releases do not include every count.
  const tally = { ...zeroCounts, ...previousCounts }
  for (const record of lines) {
    const { number, text, why } = record
    const outcome = why === undefined ? results.next().value! : ({ result: 'rejected', why } as const)
    if (!isFinal && outcome.result === 'rejected' && outcome.why === unmatchedBroadcastHint) {
      unmatched.push(record)
      continue
    }
    tally[outcome.result] += 1
    if ('timeWarning' in outcome && outcome.timeWarning) {
      tally[outcome.timeWarning] += 1
    }
    if ('expired' in outcome) {
      tally.expired += 1
    }
    if ('omittedValues' in outcome) {
      tally.omittedValues += outcome.omittedValues ?? 0
    }
    if (outcome.result === 'rejected') {
      tally.beforeErasure += outcome.why === erasedListHint ? 1 : 0
      rejected.push({ line: number, why: outcome.why, text })
    }
  }
  return { tally, rejected, unmatched }
}
