import type { JsonObject, RecordedEvent } from './event.js'

/**
 * The beginning of an event's salt, which it keeps when it is erased: in 48 bits nothing can be found by trial, and clients find their
 * copies by it.
 * @returns eight characters of base64; all `A` for an event that others wrote without a salt
 */
export const getSaltPrefix = ({ metadata: { salt, erasure } }: Pick<RecordedEvent, 'metadata'>): string =>
  /^[A-Za-z\d+/]{8}/.exec(String(salt ?? (erasure as JsonObject | undefined)?.['nonce']))?.[0] ?? 'AAAAAAAA'
