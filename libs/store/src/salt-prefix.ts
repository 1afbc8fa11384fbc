import type { JsonObject, RecordedEvent } from './event.js'

/**
 * Returns the start of an event's salt, which survives erasure so that clients can still find their copies of the event. Its 48 bits are
 * too little of the salt to help anyone guess the erased content.
 *
 * @returns eight base64 characters, or `AAAAAAAA` for an event that another program wrote without a salt
 */
export const getSaltPrefix = ({ metadata: { salt, erasure } }: Pick<RecordedEvent, 'metadata'>): string => {
  const saltOrNonce = String(salt ?? (erasure as JsonObject | undefined)?.['nonce'])
  return /^[A-Za-z\d+/]{8}/.exec(saltOrNonce)?.[0] ?? 'AAAAAAAA'
}
