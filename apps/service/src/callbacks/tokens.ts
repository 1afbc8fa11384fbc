import type { CallbackImporter, CallbackReceiver, ImportTracker, Quarantine } from '#ledger'
import type { CallbackReader } from '#live-engine'
import { createToken } from '#platform/injection'

/** Parses a callback body and translates it into a room event. */
export const CALLBACK_READER = createToken<CallbackReader>('CALLBACK_READER')

/** Appends the event for a callback, unless it is a duplicate. */
export const CALLBACK_RECEIVER = createToken<CallbackReceiver>('CALLBACK_RECEIVER')

/** Imports historical callbacks. */
export const CALLBACK_IMPORTER = createToken<CallbackImporter>('CALLBACK_IMPORTER')

/** Stores the callbacks that could not be converted to room events. */
export const QUARANTINE = createToken<Quarantine>('QUARANTINE')

/** Tells whether a callback import is running. Background reconciliation waits until the import has finished. */
export const IMPORT_TRACKER = createToken<ImportTracker>('IMPORT_TRACKER')
