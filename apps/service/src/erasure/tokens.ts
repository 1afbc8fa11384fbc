import type { AccountErasureService, RetentionService } from '#ledger'
import { createToken } from '#platform/injection'

/** Erases accounts and lists past erasures. */
export const ERASURES = createToken<AccountErasureService>('ERASURES')

/** Redacts the data of rooms that ended more than `RETENTION_DAYS` ago. */
export const RETENTION = createToken<RetentionService>('RETENTION')
