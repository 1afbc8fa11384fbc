import { StoreUnavailable } from '#store'
import { getSqliteResultCode } from '#store/sqlite-file'

export type StoreFileErrorReason = 'notADatabase' | 'notOurs' | 'newerFormat' | 'inUse' | 'inaccessible' | 'damaged'

/** The file cannot be this service's store. It was left as it is. */
export class UnusableStoreFile extends Error {
  override readonly name = 'StoreFileRefused'
  readonly reason: StoreFileErrorReason

  constructor(reason: StoreFileErrorReason, message: string, options?: ErrorOptions) {
    super(message, options)
    this.reason = reason
  }
}

const remedy =
  'It is left as it is. Restore a backup of it, or see docs/how-to/repair-a-damaged-store.md for what can still be read out of it'

export const createDamagedFileError = (path: string, flaw: string, cause?: unknown): UnusableStoreFile =>
  new UnusableStoreFile('damaged', `${path} is damaged: ${flaw}. ${remedy}`, { cause })

/** SQLite result codes that say that the disk, or another program, is in the way: https://sqlite.org/rescode.html */
const unavailable = new Map([
  [5, 'the file is locked by another program'],
  [6, 'the file is locked'],
  [7, 'out of memory'],
  [8, 'the file is read-only'],
  [10, 'the disk reports an error'],
  [11, 'the file is damaged'],
  [13, 'the disk is full'],
  [14, 'the file cannot be opened'],
])

/** The error as the port promises it: trouble with the disk is `StoreUnavailable`, anything else a defect as it was thrown. */
export const translateSqliteError = (error: unknown): unknown => {
  const reason = unavailable.get(getSqliteResultCode(error) ?? -1)
  return reason ? new StoreUnavailable(`SQLite store: ${reason}`, { cause: error }) : error
}
