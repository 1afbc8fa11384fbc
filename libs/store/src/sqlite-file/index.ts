/** Tools for every SQLite file of the service: transactions, the meaning of errors, locks, and a clean-shutdown mark. */
export { takeCleanMark, writeCleanMark } from './clean-shutdown-mark.js'
export { isBusy, isDamage, isSqliteError, resultCodeOf } from './errors.js'
export { lockFile, lockFileNames } from './lock-file.js'
export { inTransaction } from './transaction.js'
