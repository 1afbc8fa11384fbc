// The dated directories that `backup --keep` writes and prunes.
import { readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { formatCount, getErrorCode, print, printError, UserError } from '../run-command.js'
import { removeInterruptedBackup } from './partial-backup.js'

/** Marks a directory as one that pruning may delete. */
interface SeriesMarker {
  /** A backup that someone has renamed or copied does not match this name, and is left alone. */
  readonly name: string
  /** Keeps a new, empty ledger from pruning the backups of a lost one. */
  readonly ledgerId: string
  /** Orders the backups even if the clock was wrong. */
  readonly sequence: number
}

const markerFileName = 'series.json'
const datedName = /^\d{4}-\d\d-\d\dT\d{6}\.\d{3}Z$/
const ownFileName = /^(\.gitignore|series\.json|audit-key\.pem(\.rotation)?|room-ledger\.db(-(wal|shm|head|seal|lock))?)$/

/** @throws UserError */
export const parseKeepCount = (text: string): number => {
  if (!/^[1-9]\d{0,5}$/.test(text)) {
    throw new UserError('--keep must be a whole number from 1 to 999999.')
  }
  return Number(text)
}

export const getDatedDirectory = (parent: string, time: Date): string => join(parent, time.toISOString().replaceAll(':', ''))

/** Symbolic links are not listed. */
const listDatedDirectories = (parent: string): readonly string[] =>
  readdirSync(parent, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && datedName.test(entry.name))
    .map(({ name }) => join(parent, name))

/** No later run reuses the directory of a killed one, so its partial copy would stay forever. */
export const removeInterruptedDatedBackups = (parent: string): void => {
  for (const directory of listDatedDirectories(parent)) {
    try {
      if (removeInterruptedBackup(directory)) {
        rmdirSync(directory)
      }
    } catch (error) {
      printError(`Warning: ${directory} could not be checked for an interrupted backup (${getErrorCode(error)}).`)
    }
  }
}

const readMarker = (directory: string): SeriesMarker | undefined => {
  try {
    const marker = JSON.parse(readFileSync(join(directory, markerFileName), 'utf8')) as SeriesMarker
    const isUntouched = marker.name === basename(directory) && readdirSync(directory).every((name) => ownFileName.test(name))
    return isUntouched ? marker : undefined
  } catch {
    return undefined
  }
}

/**
 * Adds a verified backup to the series in its parent directory.
 * @returns the directories of the older backups, newest first
 */
export const addToSeries = (directory: string, ledgerId: string): readonly string[] => {
  const parent = dirname(directory)
  const older = listDatedDirectories(parent)
    .flatMap((other) => readMarker(other) ?? [])
    .filter((marker) => marker.ledgerId === ledgerId)
    .toSorted((a, b) => b.sequence - a.sequence)
  const marker: SeriesMarker = { name: basename(directory), ledgerId, sequence: (older[0]?.sequence ?? 0) + 1 }
  writeFileSync(join(directory, markerFileName), JSON.stringify(marker), { mode: 0o600, flush: true })
  return older.map(({ name }) => join(parent, name))
}

/** @throws UserError */
export const deleteOldBackups = (directories: readonly string[]): void => {
  for (const directory of directories) {
    try {
      rmSync(directory, { recursive: true })
    } catch (error) {
      throw new UserError(`The new backup is complete, but ${directory} could not be deleted (${getErrorCode(error)}).`, { cause: error })
    }
  }
  if (directories.length > 0) {
    print(`Deleted ${formatCount(directories.length, 'old backup')}: ${directories.map((directory) => basename(directory)).join(', ')}\n`)
  }
}
