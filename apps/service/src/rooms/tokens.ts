import type { OperationRunner, PageCache } from '#ledger'
import { createToken } from '#platform/injection'

/** Records a request, calls the vendor, and records the outcome. */
export const OPERATION_RUNNER = createToken<OperationRunner>('OPERATION_RUNNER')

/** Caches serialized pages of the room list, the room history, and the owner trail. */
export const PAGE_CACHE = createToken<PageCache>('PAGE_CACHE')
