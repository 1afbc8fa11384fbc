import { isUtf8 } from 'node:buffer'
import { createHash, createPublicKey, hash, verify, type KeyObject } from 'node:crypto'

// Byte, hash, and signature primitives for Node. `browser.ts` has the same API, and package.json maps `#audit/crypto` to one of the two.

export type Bytes = Buffer
/** An Ed25519 public key. */
export type PublicKey = KeyObject

/** Returns a `Bytes` view of the array, without copying it. */
export const asBytes = ({ buffer, byteOffset, byteLength }: Uint8Array): Bytes => Buffer.from(buffer, byteOffset, byteLength)
/** Concatenates the parts into a new buffer. */
export const joinBytes = (parts: readonly Uint8Array[]): Bytes => Buffer.concat(parts)
export const areBytesEqual = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0

export const encodeUtf8 = (text: string): Bytes => Buffer.from(text)
/** Decodes UTF-8 and keeps any byte order mark. Returns undefined if the bytes are not valid UTF-8. */
export const decodeUtf8 = (bytes: Uint8Array): string | undefined => (isUtf8(bytes) ? asBytes(bytes).toString() : undefined)

export const toBase64 = (bytes: Uint8Array): string => asBytes(bytes).toString('base64')
/** A lenient decoder that accepts several encodings of the same bytes. For invalid base64, it may return undefined or arbitrary bytes. */
export const decodeBase64 = (text: string): Bytes | undefined => Buffer.from(text, 'base64')

/** Hashes strings as UTF-8. The result uses Node's buffer pool, because a separate allocation would cost more than the hash. */
export const sha256 = (data: string | Uint8Array): Bytes => Buffer.from(hash('sha256', data, 'binary'), 'binary')

/** Computes a SHA-256 hash incrementally. */
export interface Sha256Hasher {
  update(chunk: string | Uint8Array): Sha256Hasher
  digest(): Bytes
}
export const createSha256Hasher = (): Sha256Hasher => createHash('sha256')

/** @param raw The 32 bytes of an Ed25519 public key. */
export const importPublicKey = (raw: Uint8Array): PublicKey =>
  createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: asBytes(raw).toString('base64url') }, format: 'jwk' })
/** Returns the 32 bytes of an Ed25519 public key, or undefined for a private key or a key of another type. */
export const exportRawPublicKey = (key: PublicKey): Bytes | undefined =>
  key.type === 'public' && key.asymmetricKeyType === 'ed25519' ? Buffer.from(key.export({ format: 'jwk' }).x!, 'base64url') : undefined
export const verifySignature = (key: PublicKey, body: Uint8Array, signature: Uint8Array): boolean => verify(null, body, key, signature)
