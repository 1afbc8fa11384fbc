/** Tools for every SQLite file of the service: transactions, the meaning of errors, locks, and a clean-shutdown mark. */
export { consumeCleanShutdownMarker, writeCleanShutdownMarker } from './clean-shutdown-marker.js'
export { isSqliteBusyError, isSqliteCorruptionError, isSqliteError, getSqliteResultCode } from './errors.js'
export { lockSqliteFile, acquireFileSwapLock } from './lock-file.js'
export { inTransaction } from './transaction.js'
