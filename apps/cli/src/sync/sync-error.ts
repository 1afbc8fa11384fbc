import { LedgerError } from '#client'

/** A failure of the service or of PostgreSQL. The message names the option to check, and contains no secret. */
export class SyncError extends Error {
  override readonly name = 'SyncError'
  /** True if a later attempt may succeed without anyone's help. */
  readonly isTemporary: boolean

  constructor(message: string, { isTemporary = false, ...options }: ErrorOptions & { readonly isTemporary?: boolean } = {}) {
    super(message, options)
    this.isTemporary = isTemporary
  }
}

/** Returns the type of the service's error response, if that is what caused the failure. */
export const getProblemType = (failure: unknown): LedgerError['type'] | undefined =>
  failure instanceof SyncError && failure.cause instanceof LedgerError ? failure.cause.type : undefined

/** Returns true if an ACL on EventStoreDB keeps the service from reading one room. Other rooms are not affected. */
export const isRoomDenied = (failure: unknown): boolean => getProblemType(failure) === '/problems/room-access-denied'

/** Returns true if the ledger has lost the event of the request's cursor. */
export const isCursorLost = (failure: unknown): boolean => getProblemType(failure) === '/problems/cursor-not-in-ledger'

export const createAlreadyRunningError = (schema: string): SyncError =>
  new SyncError(`--schema: another room-ledger sync is already running for the schema ${schema}.`, { isTemporary: true })

export const createOtherVersionError = (): SyncError =>
  new SyncError('--service: instances of two versions have responded. If an upgrade is in progress, finish it.', { isTemporary: true })
