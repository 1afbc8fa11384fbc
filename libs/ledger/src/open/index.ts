/** Opens the event store that the settings select. This is the only place that chooses between SQLite and EventStoreDB. */
export { detectWrongPrefix } from './changed-prefix.js'
export { detectMisplacedLedger } from './find-other-ledger.js'
export { retryDuringOutage } from './retry-during-outage.js'
export { saveLastUsedPrefix } from './last-used-prefix.js'
export { addSettingNameToStoreError, assertNoOtherLedger, openLedger } from './open-ledger.js'
export { openEventLog, openLedgerFile, openStore, type OpenedStore, type OpenStoreOptions } from './open-store.js'
export { detectOtherLedger, forgetOwnLedger, saveOwnLedger } from './own-ledger.js'
export {
  hasUnfinishedRestore,
  markLedgerReplaced,
  markRestoreBegun,
  markRestoreFinished,
  readReplacement,
  RestoreMarkError,
  restoreProgressStream,
  type Replacement,
} from '../continuity/restore-progress.js'
export { getRestoreDirectory, removeRestoreDirectory } from './restore-directory.js'
export { isBackedUpStream, isExpiringStream, isLedgerStream, ledgerStreams, nonRoomStreams, stateStreams } from './stream-formats.js'
