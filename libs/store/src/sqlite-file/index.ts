/** Helpers that all of the service's SQLite files share: transactions, errors, locks, copies, free space, and the clean shutdown marker. */
export { consumeCleanShutdownMarker, writeCleanShutdownMarker } from './clean-shutdown-marker.js'
export { createCompactedCopy, syncDatabaseDuring } from './copy-file.js'
export { isSqliteBusyError, isSqliteCorruptionError, isSqliteError, getSqliteResultCode } from './errors.js'
export { assertFreeSpace, measureUsedBytes, NotEnoughSpaceError, readDiskSpace } from './free-space.js'
export { lockSqliteFile, acquireFileSwapLock } from './lock-file.js'
export { inTransaction } from './transaction.js'
