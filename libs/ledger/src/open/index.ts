/** The one place that chooses a store. */
export { findOtherLedger } from './find-other-ledger.js'
export { namingStoreIfUnavailable, openLedger } from './open-ledger.js'
export { openEventLog, openStore, type OpenedStore, type OpenOptions } from './open-store.js'
