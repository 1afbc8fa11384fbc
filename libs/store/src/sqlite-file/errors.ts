export const isSqliteError = (error: unknown): error is Error & { readonly errcode: number } =>
  error instanceof Error && 'errcode' in error && typeof error.errcode === 'number'

/** Returns SQLite's primary result code (sqlite.org/rescode.html), or undefined if the error did not come from SQLite. */
export const getSqliteResultCode = (error: unknown): number | undefined => (isSqliteError(error) ? error.errcode & 0xff : undefined)

/** Checks for SQLITE_BUSY, which means that another process or connection has locked the file. */
export const isSqliteBusyError = (error: unknown): boolean => getSqliteResultCode(error) === 5

/** Checks for SQLITE_CORRUPT or SQLITE_NOTADB, which mean that the file no longer contains what SQLite wrote. */
export const isSqliteCorruptionError = (error: unknown): boolean => [11, 26].includes(getSqliteResultCode(error) ?? 0)
