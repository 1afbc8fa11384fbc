import { closeSync, constants, existsSync, fsyncSync, openSync, readFileSync, statSync, writeSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import type { Logger } from 'pino'
import { StoreUnavailable } from '#store'

// Two ways in which acknowledged events could be lost unnoticed: a write-ahead log that is cut short, and a file that is deleted while open.

/**
 * The newest event that was acknowledged. SQLite reads a write-ahead log up to the first damaged frame and takes that for its
 * end: without this record the loss of the events behind it would go unnoticed.
 */
export interface AcknowledgedHead {
  /** 0 while there is no event. */
  readonly position: number
  readonly checksum: number
}

export type HeadFile = ReturnType<typeof openHeadFile>

export const getHeadFilePath = (path: string): string => `${path}-head`

const lengthOfText = 48

const toText = ({ position, checksum }: AcknowledgedHead): string => {
  const text = `${position} ${checksum}`
  return `${text} ${crc32(text)}`.padEnd(lengthOfText - 1).concat('\n')
}

/** @returns `absent` beside a file that was copied alone, or comes from a release that wrote none */
export const readHeadFile = (path: string): AcknowledgedHead | 'absent' | 'damaged' => {
  if (!existsSync(getHeadFilePath(path))) {
    return 'absent'
  }
  const text = readFileSync(getHeadFilePath(path), 'latin1')
  const [position, checksum] = text.split(' ').map(Number)
  const head = { position: position ?? Number.NaN, checksum: checksum ?? Number.NaN }
  return toText(head) === text ? head : 'damaged'
}

/**
 * Opens it for as long as the store is open. It is written after each commit, over the same few bytes and without waiting for
 * the disk: a killed process loses none of that, and after a power cut it names an earlier event than the store's last.
 */
export const openHeadFile = (path: string, head: AcknowledgedHead) => {
  const file = openSync(getHeadFilePath(path), constants.O_RDWR | constants.O_CREAT, 0o600)
  try {
    writeSync(file, toText(head), 0, 'latin1')
    // A new file must be on the disk once; from then on only its bytes change.
    fsyncSync(file)
  } catch (error) {
    closeSync(file)
    throw error
  }
  return {
    write: (next: AcknowledgedHead): void => {
      try {
        writeSync(file, toText(next), 0, 'latin1')
      } catch {
        // The events themselves are on disk, and the next commit writes this again.
      }
    },
    close: () => closeSync(file),
  }
}

/** Milliseconds between two looks, which take some microseconds each. */
const lookEveryMs = 200

/**
 * Watches that the names of open files still lead to them. A file that is deleted or replaced stays open, and whatever is
 * written into it is lost when the process ends.
 *
 * @param path as the settings name it: a link that leads elsewhere now is noticed too
 * @param wal write-ahead log of the file, which exists since the first read
 * @param log gets the loss once
 * @returns an assertion, cheap enough for each commit, that throws StoreUnavailable when a name leads to no file or to another one
 */
export const createFileIdentityCheck = (path: string, wal: string, logger: Logger | undefined): (() => void) => {
  const opened = [path, wal].map((name) => ({ name, identity: identityOf(name) }))
  let lookedAt = performance.now()
  let isReported = false
  return () => {
    if (performance.now() - lookedAt < lookEveryMs) {
      return
    }
    const lost = opened.find(({ name, identity }) => identityOf(name) !== identity)
    if (!lost) {
      // Only a good look counts: a lost file is refused each time, and one that was put back is used at once.
      lookedAt = performance.now()
      isReported = false
      return
    }
    const message = `SQLite store: ${lost.name} was deleted, moved or replaced while it was open. ${remedyFor(lost.name === wal)}`
    if (!isReported) {
      logger?.error({ file: lost.name }, message)
    }
    isReported = true
    throw new StoreUnavailable(message)
  }
}

const remedyFor = (isWal: boolean): string =>
  isWal
    ? 'Nothing is written any more. Stop the service with SIGTERM and start it again: what it holds goes into the ledger as it stops'
    : 'Nothing is written any more. Do not stop the service yet, it still holds the ledger: see docs/how-to/repair-a-damaged-store.md'

const identityOf = (name: string): string | undefined => {
  const found = statSync(name, { bigint: true, throwIfNoEntry: false })
  return found && `${found.dev} ${found.ino}`
}
