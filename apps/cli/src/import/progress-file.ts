import { appendFileSync, existsSync, readFileSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tryParseJson } from '#formats'
import type { ImportResult } from '#ledger'
import { UserError } from '../run-command.js'
import type { Importer } from './importers.js'

export type ImportCounts = Readonly<Record<ImportResult['result'], number>>

/** How far an import is: everything up to here is on disk. */
export interface ImportProgress {
  readonly file: string
  readonly target: string
  readonly firstEvent?: string | undefined
  readonly lines: number
  readonly bytes: number
  /** Size of the file with the rejected lines. Anything beyond it is written again. */
  readonly rejectedBytes: number
  readonly tally: ImportCounts
}

/** The progress of an earlier run of the same import. @throws Refused when it was of another file or into another ledger */
export const readImportProgress = async (
  file: string,
  identity: string,
  { target, readFirstEventId: firstEvent }: Importer,
): Promise<ImportProgress | undefined> => {
  const path = `${file}.progress`
  if (!existsSync(path)) {
    return undefined
  }
  const refused = (why: string) =>
    new UserError(`${why}. Delete ${path} to begin at the first line: what is in the ledger already adds nothing.`)
  const progress = tryParseJson(readFileSync(path, 'utf8')) as ImportProgress | undefined
  if (!Number.isSafeInteger(progress?.bytes) || typeof progress?.tally !== 'object') {
    throw refused(`${path} cannot be read`)
  }
  if (progress.file !== identity) {
    throw refused(`${file} has changed since its import was begun`)
  }
  if (progress.target !== target) {
    throw refused(`The import of ${file} was begun into ${progress.target}`)
  }
  if (progress.firstEvent !== undefined && progress.firstEvent !== (await firstEvent())) {
    throw refused(`The ledger at ${target} is not the one that the import of ${file} was begun into`)
  }
  return progress
}

/** Replaces what was there in one step. */
export const writeImportProgress = (file: string, progress: ImportProgress): void => {
  writeFileSync(`${file}.progress.new`, `${JSON.stringify(progress)}\n`, { mode: 0o600 })
  renameSync(`${file}.progress.new`, `${file}.progress`)
}

export const removeImportProgress = (file: string): void => rmSync(`${file}.progress`, { force: true })

export type RejectedLine = Readonly<{ line: number; why: string; text: string }>

/**
 * The file with the rejected lines.
 * @param bytes that it holds of the lines that are done: the rest is of a run that was cut off, and comes again
 */
export const openRejectedLinesFile = (file: string, bytes: number) => {
  const path = `${file}.rejected`
  /** 0 when the file was removed. */
  const size = (): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0
  if (bytes === 0) {
    rmSync(path, { force: true })
  } else if (size() > bytes) {
    truncateSync(path, bytes)
  }
  return {
    path,
    bytes: size,
    add: (rejected: readonly RejectedLine[]): void => {
      if (rejected.length > 0) {
        appendFileSync(path, rejected.map((one) => `${JSON.stringify(one)}\n`).join(''), { mode: 0o600 })
      }
    },
  }
}
