export const isSqliteError = (error: unknown): error is Error & { readonly errcode: number } =>
  error instanceof Error && 'errcode' in error && typeof error.errcode === 'number'

/** SQLite's result code without its details (sqlite.org/rescode.html); undefined for errors of other origin. */
export const getSqliteResultCode = (error: unknown): number | undefined => (isSqliteError(error) ? error.errcode & 0xff : undefined)

/** Another process, or another connection, holds the file. */
export const isSqliteBusyError = (error: unknown): boolean => getSqliteResultCode(error) === 5

/** The file is no longer what SQLite wrote. */
export const isSqliteCorruptionError = (error: unknown): boolean => [11, 26].includes(getSqliteResultCode(error) ?? 0)
