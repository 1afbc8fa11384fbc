/** The one place that chooses a store. */
export { findOtherLedger } from './find-other-ledger.js'
export { withStoreSettingHint, openLedger } from './open-ledger.js'
export { openEventLog, openStore, type OpenedStore, type OpenStoreOptions } from './open-store.js'
