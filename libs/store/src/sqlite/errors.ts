import { StoreUnavailableError } from '#store'
import { getSqliteResultCode } from '#store/sqlite-file'

export type StoreFileErrorReason = 'notADatabase' | 'notOurs' | 'newerFormat' | 'inUse' | 'inaccessible' | 'damaged' | 'split'

/** The file cannot be used as this service's event store. It has not been modified. */
export class UnusableStoreFileError extends Error {
  override readonly name = 'UnusableStoreFileError'
  readonly reason: StoreFileErrorReason

  constructor(reason: StoreFileErrorReason, message: string, options?: ErrorOptions) {
    super(message, options)
    this.reason = reason
  }
}

const damagedFileRemedy = 'The file was not modified. Restore a backup, or see docs/how-to/repair-a-damaged-store.md to salvage its events'

export const createDamagedFileError = (path: string, problem: string, cause?: unknown): UnusableStoreFileError =>
  new UnusableStoreFileError('damaged', `${path} is damaged: ${problem}. ${damagedFileRemedy}`, { cause })

/** The SQLite result codes for failures caused by the disk, the operating system, or another program: https://sqlite.org/rescode.html */
const unavailableReasonsByCode = new Map([
  [5, 'the file is locked by another program'],
  [6, 'the file is locked'],
  [7, 'out of memory'],
  [8, 'the file is read-only'],
  [10, 'the disk reported an I/O error'],
  [11, 'the file is damaged'],
  [13, 'the disk is full'],
  [14, 'the file cannot be opened'],
])

/** Converts a disk or locking error to `StoreUnavailableError`. Any other error indicates a bug and is returned unchanged. */
export const translateSqliteError = (error: unknown): unknown => {
  const reason = unavailableReasonsByCode.get(getSqliteResultCode(error) ?? -1)
  return reason ? new StoreUnavailableError(`SQLite store: ${reason}`, { cause: error }) : error
}
