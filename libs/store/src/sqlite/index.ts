/** The SQLite adapter for the event store. Start reading at `sqlite-event-store.ts`. */
export { unfinishedStoreSuffix } from './create-file.js'
export { getLastPositionFilePath, readLastPositionFile } from './detect-loss.js'
export { UnusableStoreFileError, type StoreFileErrorReason } from './errors.js'
export { isSqliteEventStore } from './inspect-file.js'
export { openSqliteEventLog } from './open-log.js'
export { openSqliteEventStore, type SqliteEventStoreOptions } from './sqlite-event-store.js'
export { backupStoreName, findSplit, identifyFile, isSingleFileStore, type StoreMove } from './split-store.js'
export {
  findStoreWithStagedRestore,
  getRestorePlanPath,
  getStagedRestorePath,
  removeStagedRestore,
  removeStoreFiles,
} from './staged-restore.js'
export { createVerifiedCopy, verifyStoreFile } from './verified-copy.js'
