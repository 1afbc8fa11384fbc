/** `CallbackReader`: parses a callback body and translates it into a room event. */
export const CALLBACK_READER = Symbol('CALLBACK_READER')

/** `CallbackReceiver`: appends the event for a callback, unless it is a duplicate. */
export const CALLBACK_RECEIVER = Symbol('CALLBACK_RECEIVER')

/** `CallbackImporter`: imports historical callbacks. */
export const CALLBACK_IMPORTER = Symbol('CALLBACK_IMPORTER')

/** `Quarantine`: stores the callbacks that could not be converted to room events. */
export const QUARANTINE = Symbol('QUARANTINE')

/** Tells whether a callback import is running. Background reconciliation waits until the import has finished. */
export const IMPORT_TRACKER = Symbol('IMPORT_TRACKER')
