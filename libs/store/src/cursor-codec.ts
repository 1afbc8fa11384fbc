import { createCipheriv, createDecipheriv, createSecretKey, hash } from 'node:crypto'
import { tryParseJson } from '#formats'
import type { EventLog } from './event-store.js'

/** Closes texts that clients carry back and are not to read, such as cursors. */
export interface CursorCipher {
  /** @returns base64url; the same for the same text */
  readonly encrypt: (text: string) => string
  /** @returns undefined for anything that this seal did not make */
  readonly decrypt: (opaque: string) => string | undefined
}

/** AES key wrap (RFC 5649) encrypts and authenticates short texts without a nonce: the same text comes out the same. */
const cipher = 'id-aes256-wrap-pad'
const initialValue = Buffer.from('a65959a6', 'hex')
/** Begins what is sealed: no text that earlier releases gave out in plain base64url begins with it. */
const mark = 's'
const isClosed = /^s[\w-]{22,}$/
/** Names whose sealed form is held, because a new cipher costs a fifth of what the feed does with an event. */
const maxNames = 50_000

const createSeal = (secret: string): CursorCipher => {
  const key = createSecretKey(hash('sha256', `cursors ${secret}`, 'buffer'))
  const close = (text: string): string => mark + createCipheriv(cipher, key, initialValue).update(text).toString('base64url')
  const open = (sealed: string): string | undefined => {
    const bytes = Buffer.from(sealed.slice(mark.length), 'base64url')
    if (mark + bytes.toString('base64url') !== sealed) {
      return undefined
    }
    try {
      return createDecipheriv(cipher, key, initialValue).update(bytes).toString()
    } catch {
      return undefined
    }
  }
  const names = new Map<string, string>()
  const closeName = (name: string): string => {
    const known = names.get(name)
    if (known !== undefined) {
      return known
    }
    if (names.size === maxNames) {
      names.clear()
    }
    const closed = close(name)
    names.set(name, closed)
    return closed
  }
  return {
    // Of `7@room-a` only the name is secret.
    encrypt: (text) => {
      const [numbers] = /^[\d.]+(?=@)/.exec(text) ?? []
      return numbers === undefined ? close(text) : `${numbers.replaceAll('.', '_')}-${closeName(text.slice(numbers.length + 1))}`
    },
    decrypt: (opaque) => {
      const [, numbers, sealed = opaque] = /^([\d_]+)-(.+)$/.exec(opaque) ?? []
      const text = isClosed.test(sealed) ? open(sealed) : undefined
      return numbers === undefined || text === undefined ? text : `${numbers.replaceAll('_', '.')}@${text}`
    },
  }
}

/** The stream that a ledger begins with. The id of its first event is random, goes along to another store, and no route shows it. */
export const ledgerStream = 'ledger'

/** Of the ledgers that this process has opened, by the id of the first event. */
const seals = new Map<string, CursorCipher>()
/** Of the ledger that was opened last. */
let newest: CursorCipher | undefined

/**
 * The seal of a ledger, the same wherever it is kept. From then on `toOpaque` uses it.
 * @throws StoreUnavailable
 */
export const loadCursorCipher = async (store: EventLog): Promise<CursorCipher> => {
  let secret = ''
  for await (const { id } of store.readStream(ledgerStream, { limit: 1 })) {
    secret = id
  }
  newest = seals.get(secret) ?? createSeal(secret)
  seals.set(secret, newest)
  return newest
}

/** Texts that clients carry back and are not to read, sealed for the ledger that this process serves. */
export const encryptCursor = (text: string): string => newest?.encrypt(text) ?? toPlain(text)

/** @returns undefined for anything that `toOpaque`, here or in an earlier release, did not make */
export const decryptCursor = (opaque: string): string | undefined => openAny(opaque)?.text ?? fromPlain(opaque)

/** `count`: a whole number from 0 on. */
type Kind = 'text' | 'count'
type Parts<Kinds extends readonly Kind[]> = { readonly [Place in keyof Kinds]: Kinds[Place] extends 'text' ? string : number }

/** The cursor of a list: a few values that only this service reads. */
export const encodeListCursor = (...parts: readonly (string | number)[]): string => encryptCursor(JSON.stringify(parts))

/** @returns undefined for a cursor that does not hold such values */
export const decodeListCursor = <const Kinds extends readonly Kind[]>(cursor: string, kinds: Kinds): Parts<Kinds> | undefined => {
  const parts = tryParseJson(decryptCursor(cursor) ?? '')
  if (!Array.isArray(parts) || parts.length !== kinds.length) {
    return undefined
  }
  const fits = (part: unknown, place: number): boolean =>
    kinds[place] === 'text' ? typeof part === 'string' : Number.isSafeInteger(part) && (part as number) >= 0
  return parts.every(fits) ? (parts as unknown as Parts<Kinds>) : undefined
}

/** True if it looks like a sealed place in a stream, of whichever ledger. */
export const isEncryptedStreamCursor = (text: string): boolean => /^[\d_]+-s[\w-]{22,}$/.test(text)

/**
 * Changes what a cursor holds, wherever one is kept.
 * @param reword its text; the same one where nothing is to change
 * @returns undefined for what is no cursor
 */
export const rewriteCursor = (text: string, reword: (inside: string) => string): string | undefined => {
  const sealed = openAny(text)
  if (sealed) {
    return sealed.seal(reword(sealed.text))
  }
  const inside = fromPlain(text)
  // Other words may be base64url by chance.
  if (inside === undefined || !/^([\da-f]+@.+|\[.*\])$/s.test(inside)) {
    return undefined
  }
  const reworded = reword(inside)
  return reworded === inside ? text : encryptCursor(maskEventIdsInCursor(reworded))
}

/** Cursors of the feed began with parts of two event ids, which may be computed from what is erased. */
export const maskEventIdsInCursor = (inside: string): string => inside.replace(/^[\da-f]{16}(?=\d{1,15}@)/, '-'.repeat(16))

const openAny = (opaque: string) => {
  for (const { decrypt: open, encrypt: seal } of seals.values()) {
    const text = open(opaque)
    if (text !== undefined) {
      return { text, seal }
    }
  }
  return undefined
}

/** As releases 9db1f1e and 965de60 gave them out. */
const toPlain = (text: string): string => Buffer.from(text).toString('base64url')
const fromPlain = (opaque: string): string | undefined => {
  const text = Buffer.from(opaque, 'base64url').toString()
  return toPlain(text) === opaque ? text : undefined
}
