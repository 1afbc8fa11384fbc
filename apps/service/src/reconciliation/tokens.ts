/** Resolves operations that no callback has confirmed, and periodically compares active rooms with the vendor's state. */
export const RECONCILER = Symbol('RECONCILER')

/** `SeatCheck`: reconciles a room's seats. Undefined unless `LIVE_RECORD_ON_AIR` is enabled. */
export const SEAT_CHECK = Symbol('SEAT_CHECK')
