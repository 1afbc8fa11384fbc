import { closeSync, existsSync, fsyncSync, openSync, readFileSync, statSync, writeSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import type { Logger } from 'pino'
import { replaceFileAtomicallySync } from '#files'
import { StoreUnavailableError } from '#store'

// This module detects two silent ways of losing acknowledged events: a truncated write-ahead log, and a database file that is deleted while
// it is open.

/**
 * The newest acknowledged event, which is recorded in a separate `-head` file. SQLite silently ignores everything after the first corrupt
 * frame in a write-ahead log. Without this record, the loss of those events would go unnoticed.
 */
export interface LastAcknowledgedEvent {
  /** The event's position, or 0 if the store is empty. */
  readonly position: number
  readonly checksum: number
}

export interface LastPositionFile {
  readonly write: (head: LastAcknowledgedEvent) => void
  readonly close: () => void
}

export const getLastPositionFilePath = (path: string): string => `${path}-head`

const headFileBytes = 48

const serializeHead = ({ position, checksum }: LastAcknowledgedEvent): string => {
  const fields = `${position} ${checksum}`
  return `${fields} ${crc32(fields)}`.padEnd(headFileBytes - 1).concat('\n')
}

/**
 * Reads the newest acknowledged position from the `-head` file. Returns `absent` if the database was copied without that file, or was
 * written by a release that did not create it.
 */
export const readLastPositionFile = (path: string): LastAcknowledgedEvent | 'absent' | 'damaged' => {
  if (!existsSync(getLastPositionFilePath(path))) {
    return 'absent'
  }
  const content = readFileSync(getLastPositionFilePath(path), 'latin1')
  const [position, checksum] = content.split(' ').map(Number)
  const head = { position: position ?? Number.NaN, checksum: checksum ?? Number.NaN }
  return serializeHead(head) === content ? head : 'damaged'
}

/**
 * Opens the file that tracks the newest acknowledged event. It stays open for the lifetime of the store, and is overwritten in place after
 * each commit, without an fsync. These writes survive a process crash. After a power failure, the file may point to an earlier event than
 * the last one in the store, which is harmless.
 */
export const openLastPositionFile = (path: string, head: LastAcknowledgedEvent): LastPositionFile => {
  const headPath = getLastPositionFilePath(path)
  if (!existsSync(headPath)) {
    // If a power failure left the new file empty, the next start would report it as damaged.
    replaceFileAtomicallySync(headPath, serializeHead(head))
  }
  const descriptor = openSync(headPath, 'r+')
  try {
    writeSync(descriptor, serializeHead(head), 0, 'latin1')
    // Sync once on opening. Later writes need no fsync, because they never change the file's size.
    fsyncSync(descriptor)
  } catch (error) {
    closeSync(descriptor)
    throw error
  }
  return {
    write: (newHead) => {
      try {
        writeSync(descriptor, serializeHead(newHead), 0, 'latin1')
      } catch {
        // Ignore the error. The events are already durable, and the next commit writes this file again.
      }
    },
    close: () => closeSync(descriptor),
  }
}

/** The minimum interval between checks that the database files have not been deleted or replaced. Each check takes a few microseconds. */
const identityCheckIntervalMs = 200

/**
 * Creates a function that checks that the open database and its write-ahead log have not been deleted or replaced. The process can still
 * write to such a file, but everything that it writes is lost when it exits.
 *
 * @param path The database path as configured, so that a changed symbolic link is detected too.
 * @param walPath The path of the write-ahead log, which exists after the first read.
 * @param logger Receives one error each time a file goes missing.
 * @returns A function that throws `StoreUnavailableError` if either file is missing or was replaced. It is cheap enough for every commit.
 */
export const createFileIdentityCheck = (path: string, walPath: string, logger: Logger | undefined): (() => void) => {
  const openFiles = [path, walPath].map((name) => ({ name, identity: getFileIdentity(name) }))
  let lastPassedAt = performance.now()
  let isReported = false
  return () => {
    if (performance.now() - lastPassedAt < identityCheckIntervalMs) {
      return
    }
    const lostFile = openFiles.find(({ name, identity }) => getFileIdentity(name) !== identity)
    if (!lostFile) {
      // Cache only a successful check, so that every call fails while a file is missing and writes resume as soon as it is restored.
      lastPassedAt = performance.now()
      isReported = false
      return
    }
    const remedy = lostFile.name === walPath ? lostWalRemedy : lostDatabaseRemedy
    const message = `SQLite store: ${lostFile.name} was deleted, moved or replaced while it was open. Writes are suspended. ${remedy}`
    if (!isReported) {
      logger?.error({ file: lostFile.name }, message)
    }
    isReported = true
    throw new StoreUnavailableError(message)
  }
}

const lostWalRemedy = 'Stop the service with SIGTERM, which saves the affected events to the database. Then start the service again'
const lostDatabaseRemedy =
  'Do not stop the service yet, because the data can be recovered only while it is running. See docs/how-to/repair-a-damaged-store.md'

const getFileIdentity = (path: string): string | undefined => {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false })
  return stats && `${stats.dev} ${stats.ino}`
}
