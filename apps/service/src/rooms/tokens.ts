/** `OperationRunner`: records a request, calls the vendor, and records the outcome. */
export const OPERATION_RUNNER = Symbol('OPERATION_RUNNER')

/** Caches serialized pages of the room list, the room history, and the owner trail. */
export const PAGE_CACHE = Symbol('PAGE_CACHE')
