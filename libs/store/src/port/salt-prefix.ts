import type { JsonObject, RecordedEvent } from './event.js'

/**
 * Returns the first 48 bits of an event's salt. This prefix is kept when the event's personal data is erased, so that clients can still
 * match the event to their own copies. The prefix is too short to help anyone guess the erased content.
 *
 * @returns Eight base64 characters, or `AAAAAAAA` for an event that another program wrote without a salt.
 */
export const getSaltPrefix = ({ metadata: { salt, erasure } }: Pick<RecordedEvent, 'metadata'>): string => {
  const saltOrNonce = String(salt ?? (erasure as JsonObject | undefined)?.['nonce'])
  return /^[A-Za-z\d+/]{8}/.exec(saltOrNonce)?.[0] ?? 'AAAAAAAA'
}
