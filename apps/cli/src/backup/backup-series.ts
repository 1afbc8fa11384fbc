// The dated directories that `backup --keep` writes and prunes.
import { readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { syncDirectory, writeFileDurably } from '#files'
import { sqliteFileSuffixes } from '#formats'
import { formatCount, getErrorCode, print, printError, UserError } from '../common/run-command.js'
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
const ownFileNames = new Set([
  '.gitignore',
  markerFileName,
  'audit-key.pem',
  'audit-key.pem.rotation',
  ...sqliteFileSuffixes.map((suffix) => `room-ledger.db${suffix}`),
])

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

interface DatedBackup {
  readonly directory: string
  /** 0 for a backup outside the series. */
  readonly sequence: number
  /** Why pruning leaves the backup alone. */
  readonly exemption?: string
}

const inspectBackup = (directory: string, ledgerId: string): DatedBackup => {
  try {
    const marker = JSON.parse(readFileSync(join(directory, markerFileName), 'utf8')) as SeriesMarker
    if (marker.name !== basename(directory)) {
      return { directory, sequence: 0, exemption: 'it was renamed or copied' }
    }
    if (marker.ledgerId !== ledgerId) {
      return { directory, sequence: 0, exemption: 'it belongs to another ledger' }
    }
    const backup = { directory, sequence: marker.sequence }
    const addedFile = readdirSync(directory).find((name) => !ownFileNames.has(name))
    return addedFile === undefined ? backup : { ...backup, exemption: `${JSON.stringify(addedFile)} was added to it` }
  } catch {
    return { directory, sequence: 0, exemption: `its ${markerFileName} is missing or unreadable` }
  }
}

/**
 * Adds a verified backup to the series in its parent directory, and names the dated backups that pruning leaves alone.
 * @returns the directories of the other older backups, newest first
 */
export const addToSeries = (newDirectory: string, ledgerId: string): readonly string[] => {
  const older = listDatedDirectories(dirname(newDirectory))
    .filter((directory) => directory !== newDirectory)
    .map((directory) => inspectBackup(directory, ledgerId))
    // Version 0.4.0 reused the sequence number of a backup with an added file.
    .toSorted((a, b) => b.sequence - a.sequence || b.directory.localeCompare(a.directory))
  const marker: SeriesMarker = { name: basename(newDirectory), ledgerId, sequence: (older[0]?.sequence ?? 0) + 1 }
  writeFileDurably(join(newDirectory, markerFileName), JSON.stringify(marker), 'w')
  for (const { directory, exemption } of older) {
    if (exemption !== undefined) {
      print(`Warning: --keep will not delete ${directory}, because ${exemption}. Erased data stays there until you delete it.\n`)
    }
  }
  return older.filter(({ exemption }) => exemption === undefined).map(({ directory }) => directory)
}

/** @throws UserError */
export const deleteOldBackups = (directories: readonly string[]): void => {
  for (const directory of directories) {
    try {
      rmSync(directory, { recursive: true })
      syncDirectory(dirname(directory))
    } catch (error) {
      throw new UserError(`The new backup is complete, but ${directory} could not be deleted (${getErrorCode(error)}).`, { cause: error })
    }
  }
  if (directories.length > 0) {
    print(`Deleted ${formatCount(directories.length, 'old backup')}: ${directories.map((directory) => basename(directory)).join(', ')}\n`)
  }
}
