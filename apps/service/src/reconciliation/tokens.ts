/** Resolves operations that no callback has confirmed, and periodically compares active rooms with the vendor's state. */
export const RECONCILER = Symbol('RECONCILER')

/** Tells whether a callback import is running. Background reconciliation waits until the import has finished. */
export const IMPORT_TRACKER = Symbol('IMPORT_TRACKER')
