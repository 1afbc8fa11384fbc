import { hashes, verify } from '@noble/ed25519'
import { sha256 as hashOf, sha512 } from '@noble/hashes/sha2.js'
import { concatBytes } from '@noble/hashes/utils.js'

// `index.ts` for a page. A browser's own `crypto.subtle` is not there on a page that came over plain HTTP, answers each of many
// thousand small hashes only later, and takes no data in pieces.

hashes.sha512 = sha512

export type Bytes = Uint8Array
export type PublicKey = Uint8Array

export const asBytes = (bytes: Uint8Array): Bytes => bytes
export const joinBytes = (parts: readonly Uint8Array[]): Bytes => concatBytes(...parts)
export const areBytesEqual = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && a.every((byte, at) => byte === b[at])

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
export const encodeUtf8 = (text: string): Bytes => encoder.encode(text)
export const decodeUtf8 = (bytes: Uint8Array): string | undefined => {
  try {
    return decoder.decode(bytes)
  } catch {
    return undefined
  }
}

export const toBase64 = (bytes: Uint8Array): string => {
  let text = ''
  for (const byte of bytes) {
    text += String.fromCharCode(byte)
  }
  return btoa(text)
}
export const decodeBase64 = (text: string): Bytes | undefined => {
  try {
    const decoded = atob(text)
    const bytes = new Uint8Array(decoded.length)
    for (let at = 0; at < bytes.length; at += 1) {
      bytes[at] = decoded.charCodeAt(at)
    }
    return bytes
  } catch {
    return undefined
  }
}

const dataOf = (piece: string | Uint8Array): Uint8Array => (typeof piece === 'string' ? encodeUtf8(piece) : piece)
export const sha256 = (data: string | Uint8Array): Bytes => hashOf(dataOf(data))

export interface Sha256Hasher {
  update(piece: string | Uint8Array): Sha256Hasher
  digest(): Bytes
}
export const createSha256Hasher = (): Sha256Hasher => {
  const begun = hashOf.create()
  const sum: Sha256Hasher = {
    update: (piece) => {
      begun.update(dataOf(piece))
      return sum
    },
    digest: () => begun.digest(),
  }
  return sum
}

export const importPublicKey = (raw: Uint8Array): PublicKey => raw
export const exportRawPublicKey = (key: PublicKey): Bytes | undefined => (key.length === 32 ? key : undefined)
export const verifySignature = (key: PublicKey, body: Uint8Array, signature: Uint8Array): boolean =>
  signature.length === 64 && verify(signature, body, key, { zip215: false })
