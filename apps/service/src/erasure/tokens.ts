/** `Erasures`: erases accounts and lists past erasures. */
export const ERASURES = Symbol('ERASURES')

/** `Retention`: redacts the data of rooms that ended more than `RETENTION_DAYS` ago. */
export const RETENTION = Symbol('RETENTION')
