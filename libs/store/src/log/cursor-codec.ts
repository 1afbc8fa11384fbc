import { createCipheriv, createDecipheriv, createSecretKey, hash } from 'node:crypto'
import { tryParseJson } from '#formats'
import type { EventLog } from '../port/event-store.js'
import { readFirstOwnEvent } from './skip-foreign-events.js'

/** Encrypts cursors and other strings that clients send back to the service but must not be able to read. */
export interface CursorCipher {
  /** Encrypts a string and encodes the result as base64url. The same plaintext always gives the same cursor. */
  readonly encrypt: (plaintext: string) => string
  /** Returns undefined for any string that this cipher did not produce. */
  readonly decrypt: (cursor: string) => string | undefined
}

/** AES key wrap (RFC 5649) encrypts and authenticates short strings without a nonce, so its output is deterministic. */
const algorithm = 'id-aes256-wrap-pad'
const initialValue = Buffer.from('a65959a6', 'hex')
/** The first character of every ciphertext. It distinguishes ciphertexts from legacy, unencrypted cursors, which never start with it. */
const ciphertextPrefix = 's'
const ciphertextPattern = /^s[\w-]{22,}$/
/** Encrypted stream names are cached, because creating a cipher accounts for about 20% of the feed's processing time per event. */
const maxCachedStreamNames = 50_000

const createCursorCipher = (secret: string): CursorCipher => {
  const key = createSecretKey(hash('sha256', `cursors ${secret}`, 'buffer'))

  const wrap = (plaintext: string): string =>
    ciphertextPrefix + createCipheriv(algorithm, key, initialValue).update(plaintext).toString('base64url')

  const unwrap = (ciphertext: string): string | undefined => {
    const bytes = Buffer.from(ciphertext.slice(ciphertextPrefix.length), 'base64url')
    const isCanonical = ciphertextPrefix + bytes.toString('base64url') === ciphertext
    if (!isCanonical) {
      return undefined
    }
    try {
      return createDecipheriv(algorithm, key, initialValue).update(bytes).toString()
    } catch {
      return undefined
    }
  }

  const wrappedNames = new Map<string, string>()
  const wrapStreamName = (name: string): string => {
    const cached = wrappedNames.get(name)
    if (cached !== undefined) {
      return cached
    }
    if (wrappedNames.size === maxCachedStreamNames) {
      wrappedNames.clear()
    }
    const wrapped = wrap(name)
    wrappedNames.set(name, wrapped)
    return wrapped
  }

  return {
    encrypt: (plaintext) => {
      // In a stream cursor such as `7@room-a`, only the stream name is secret. The numbers stay readable, so that the start of the
      // cursor does not change when its room is renamed. The letter `a` marks the revision of an on-air event.
      const [numbers] = /^[\d.]+(?:\.a\d+)?(?=@)/.exec(plaintext) ?? []
      if (numbers === undefined) {
        return wrap(plaintext)
      }
      return `${numbers.replaceAll('.', '_')}-${wrapStreamName(plaintext.slice(numbers.length + 1))}`
    },
    decrypt: (cursor) => {
      const [, numbers, ciphertext = cursor] = /^([\d_]+(?:_a\d+)?)-(.+)$/.exec(cursor) ?? []
      const plaintext = ciphertextPattern.test(ciphertext) ? unwrap(ciphertext) : undefined
      if (numbers === undefined || plaintext === undefined) {
        return plaintext
      }
      return `${numbers.replaceAll('_', '.')}@${plaintext}`
    },
  }
}

/**
 * The name of the first stream in every ledger. The ID of its first event is the secret used to encrypt cursors. That ID is random, is
 * preserved when the ledger moves to another store, and is not exposed by any endpoint.
 */
export const ledgerStreamName = 'ledger'

/** The cursor ciphers of all ledgers that this process has opened, keyed by secret. */
const ciphersBySecret = new Map<string, CursorCipher>()
/** The cipher of the most recently opened ledger. */
let currentCipher: CursorCipher | undefined

/**
 * Loads the cipher for a ledger's cursors, and makes `encryptCursor` use it. The cipher stays the same if the ledger moves to another
 * store.
 *
 * @throws StoreUnavailableError
 */
export const loadCursorCipher = async (store: EventLog): Promise<CursorCipher> => {
  const secret = (await readFirstOwnEvent(store, ledgerStreamName))?.id ?? ''
  currentCipher = ciphersBySecret.get(secret) ?? createCursorCipher(secret)
  ciphersBySecret.set(secret, currentCipher)
  return currentCipher
}

/** Encrypts a cursor with the cipher of the ledger that this process serves. Uses plain base64url until a cipher has been loaded. */
export const encryptCursor = (plaintext: string): string => currentCipher?.encrypt(plaintext) ?? encodeLegacyCursor(plaintext)

/** Returns the plaintext of an encrypted or legacy cursor, or undefined for any other string. */
export const decryptCursor = (cursor: string): string | undefined => decryptWithAnyCipher(cursor)?.plaintext ?? decodeLegacyCursor(cursor)

/** The type of one value in a list cursor. `text` is a string, and `count` is a non-negative integer. */
type ValueKind = 'text' | 'count'
type CursorValues<Kinds extends readonly ValueKind[]> = { readonly [Index in keyof Kinds]: Kinds[Index] extends 'text' ? string : number }

/** Encodes the pagination state of a list as a cursor that only this service can read. */
export const encodeListCursor = (...values: readonly (string | number)[]): string => encryptCursor(JSON.stringify(values))

/** Decodes a cursor from `encodeListCursor`. Returns undefined if the cursor's values do not have the given types. */
export const decodeListCursor = <const Kinds extends readonly ValueKind[]>(
  cursor: string,
  kinds: Kinds,
): CursorValues<Kinds> | undefined => {
  const values = tryParseJson(decryptCursor(cursor) ?? '')
  if (!Array.isArray(values) || values.length !== kinds.length) {
    return undefined
  }
  const hasExpectedKind = (value: unknown, index: number): boolean =>
    kinds[index] === 'text' ? typeof value === 'string' : Number.isSafeInteger(value) && (value as number) >= 0
  return values.every(hasExpectedKind) ? (values as unknown as CursorValues<Kinds>) : undefined
}

/** Checks whether a string has the format of an encrypted stream cursor, from this ledger or any other. */
export const isEncryptedStreamCursor = (value: string): boolean => /^[\d_]+(?:_a\d+)?-s[\w-]{22,}$/.test(value)

/**
 * Changes the plaintext inside a stored cursor.
 *
 * @param transform Returns the new plaintext, or its argument if nothing has to change.
 * @returns The new cursor, or undefined if `value` is not a cursor.
 */
export const rewriteCursor = (value: string, transform: (plaintext: string) => string): string | undefined => {
  const decrypted = decryptWithAnyCipher(value)
  if (decrypted) {
    const newPlaintext = transform(decrypted.plaintext)
    return newPlaintext === decrypted.plaintext ? value : decrypted.encrypt(newPlaintext)
  }
  const plaintext = decodeLegacyCursor(value)
  // An ordinary word can happen to be valid base64url, so also check that the decoded text looks like a cursor.
  if (plaintext === undefined || !/^([\da-f]+@.+|\[.*\])$/s.test(plaintext)) {
    return undefined
  }
  const transformed = transform(plaintext)
  return transformed === plaintext ? value : encryptCursor(maskEventIdsInCursor(transformed))
}

/** Masks the two partial event IDs at the start of a legacy feed cursor, because an event ID may be derived from erased data. */
export const maskEventIdsInCursor = (plaintext: string): string => plaintext.replace(/^[\da-f]{16}(?=\d{1,15}@)/, '-'.repeat(16))

const decryptWithAnyCipher = (cursor: string): { plaintext: string; encrypt: CursorCipher['encrypt'] } | undefined => {
  // A failed decryption is slow, and the newest ledger is the most likely to match.
  for (const { decrypt, encrypt } of [...ciphersBySecret.values()].toReversed()) {
    const plaintext = decrypt(cursor)
    if (plaintext !== undefined) {
      return { plaintext, encrypt }
    }
  }
  return undefined
}

/** Encodes a cursor in the legacy, unencrypted format that releases 9db1f1e and 965de60 issued. */
const encodeLegacyCursor = (plaintext: string): string => Buffer.from(plaintext).toString('base64url')

const decodeLegacyCursor = (cursor: string): string | undefined => {
  const plaintext = Buffer.from(cursor, 'base64url').toString()
  return encodeLegacyCursor(plaintext) === cursor ? plaintext : undefined
}
