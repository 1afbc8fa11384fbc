/** `Erasures`: erases accounts and lists past erasures. */
export const ERASURES = Symbol('ERASURES')

/** `Retention`: empties rooms that are older than `RETENTION_DAYS`. */
export const RETENTION = Symbol('RETENTION')
