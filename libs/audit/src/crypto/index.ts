import { isUtf8 } from 'node:buffer'
import { createHash, createPublicKey, hash, verify, type KeyObject } from 'node:crypto'

// Bytes, hashes and signatures in Node. `browser.ts` has the same for a page; package.json chooses between them for `#audit/crypto`.

export type Bytes = Buffer
/** Ed25519. */
export type PublicKey = KeyObject

/** The same memory as `Bytes`. */
export const asBytes = ({ buffer, byteOffset, byteLength }: Uint8Array): Bytes => Buffer.from(buffer, byteOffset, byteLength)
/** The bytes of all, copied. */
export const joinBytes = (parts: readonly Uint8Array[]): Bytes => Buffer.concat(parts)
export const areBytesEqual = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0

/** UTF-8. */
export const encodeUtf8 = (text: string): Bytes => Buffer.from(text)
/** The text of bytes in UTF-8, with its byte order mark; undefined where they are something else. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined => (isUtf8(bytes) ? asBytes(bytes).toString() : undefined)

export const toBase64 = (bytes: Uint8Array): string => asBytes(bytes).toString('base64')
/** Takes more than one spelling of the same bytes. @returns undefined, or some other bytes, for a text that is not base64 */
export const decodeBase64 = (text: string): Bytes | undefined => Buffer.from(text, 'base64')

/** SHA-256; a text counts as UTF-8. The bytes lie in Node's pool: memory of their own would cost more than the hash. */
export const sha256 = (data: string | Uint8Array): Bytes => Buffer.from(hash('sha256', data, 'binary'), 'binary')

/** SHA-256 of what comes in pieces. */
export interface Sha256Hasher {
  update(piece: string | Uint8Array): Sha256Hasher
  digest(): Bytes
}
export const createSha256Hasher = (): Sha256Hasher => createHash('sha256')

/** @param raw 32 bytes */
export const importPublicKey = (raw: Uint8Array): PublicKey =>
  createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: asBytes(raw).toString('base64url') }, format: 'jwk' })
/** The 32 bytes of a key; undefined for a private one, and one of another kind. */
export const exportRawPublicKey = (key: PublicKey): Bytes | undefined =>
  key.type === 'public' && key.asymmetricKeyType === 'ed25519' ? Buffer.from(key.export({ format: 'jwk' }).x!, 'base64url') : undefined
export const verifySignature = (key: PublicKey, body: Uint8Array, signature: Uint8Array): boolean => verify(null, body, key, signature)
