import { existsSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs'
import { dirname } from 'node:path'
import { replaceFileAtomicallySync, syncDirectory, writeFileDurably } from '#files'
import { tryParseJson } from '#formats'
import type { ImportResult } from '#ledger'
import type { TimeWarning } from '#live-engine'
import { UserError } from '../common/run-command.js'
import type { Importer } from './importers.js'

export type ImportCounts = Readonly<Record<ImportResult['result'] | TimeWarning | 'expired' | 'omittedValues' | 'beforeErasure', number>>

/** The saved progress of an import. All input up to the saved offset has been processed and flushed to disk. */
export interface ImportProgress {
  readonly file: string
  readonly target: string
  readonly firstEvent?: string | undefined
  readonly lines: number
  readonly bytes: number
  /** The size of the `.rejected` file when the progress was saved. A resumed import truncates the file to this size. */
  readonly rejectedBytes: number
  readonly tally: ImportCounts
}

/**
 * Reads the progress that an earlier run of this import saved, if any.
 * @throws UserError if that run imported a different file or used a different ledger
 */
export const readImportProgress = async (
  file: string,
  identity: string,
  { target, readFirstEventId }: Importer,
): Promise<ImportProgress | undefined> => {
  const path = `${file}.progress`
  if (!existsSync(path)) {
    return undefined
  }
  const cannotResumeError = (why: string) =>
    new UserError(`${why}. Delete ${path} to start again from the first line. Lines that were already imported will not be duplicated.`)
  const progress = tryParseJson(readFileSync(path, 'utf8')) as ImportProgress | undefined
  if (!Number.isSafeInteger(progress?.bytes) || typeof progress?.tally !== 'object') {
    throw cannotResumeError(`${path} cannot be read`)
  }
  if (progress.file !== identity) {
    throw cannotResumeError(`${file} has changed since its import started`)
  }
  if (progress.target !== target) {
    throw cannotResumeError(`The import of ${file} was started with a different ledger (${progress.target})`)
  }
  if (progress.firstEvent !== undefined && progress.firstEvent !== (await readFirstEventId())) {
    throw cannotResumeError(`The ledger at ${target} has been replaced since the import of ${file} started`)
  }
  return progress
}

/** Replaces the progress file atomically. */
export const writeImportProgress = (file: string, progress: ImportProgress): void => {
  replaceFileAtomicallySync(`${file}.progress`, `${JSON.stringify(progress)}\n`)
}

export const removeImportProgress = (file: string): void => {
  rmSync(`${file}.progress`, { force: true })
  syncDirectory(dirname(file))
}

export type RejectedLine = Readonly<{ line: number; why: string; text: string }>

/**
 * Opens the file that lists the rejected lines.
 * @param savedBytes the file's size when progress was last saved. Anything beyond that size is left over from an interrupted run, and is
 *   discarded.
 */
export const openRejectedLinesFile = (file: string, savedBytes: number) => {
  const path = `${file}.rejected`
  /** Returns 0 if the file does not exist. */
  const getSize = (): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0
  if (savedBytes === 0) {
    rmSync(path, { force: true })
  } else if (getSize() > savedBytes) {
    truncateSync(path, savedBytes)
  }
  return {
    path,
    bytes: getSize,
    add: (rejected: readonly RejectedLine[]): void => {
      if (rejected.length > 0) {
        writeFileDurably(path, rejected.map((line) => `${JSON.stringify(line)}\n`).join(''), 'a')
      }
    },
  }
}
