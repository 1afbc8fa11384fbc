/** Resolves operations whose confirming callback never arrived, and runs the drift scan. */
export const RECONCILER = Symbol('RECONCILER')

/** Tells whether a callback import is running. Background reconciliation waits until the import has finished. */
export const IMPORT_MARK = Symbol('IMPORT_MARK')
