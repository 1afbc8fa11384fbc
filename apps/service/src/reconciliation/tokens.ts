/** `Settlement`: resolves the operations that no callback confirms, and runs the drift scan. */
export const RECONCILER = Symbol('RECONCILER')

/** `ImportMark`: tells whether an import is running. Background reconciliation waits until it has ended. */
export const IMPORT_MARK = Symbol('IMPORT_MARK')
