import type { Reconciler, SeatCheck } from '#ledger'
import { createToken } from '#platform/injection'

/** Resolves operations that no callback has confirmed, and periodically compares active rooms with the vendor's state. */
export const RECONCILER = createToken<Reconciler>('RECONCILER')

/** Reconciles a room's seats. Undefined unless `LIVE_RECORD_ON_AIR` is enabled. */
export const SEAT_CHECK = createToken<SeatCheck | undefined>('SEAT_CHECK')
