import { hashes, verify } from '@noble/ed25519'
import { sha256 as nobleSha256, sha512 } from '@noble/hashes/sha2.js'
import { concatBytes } from '@noble/hashes/utils.js'

// The browser implementation of `index.ts`. It avoids `crypto.subtle`, which is unavailable on pages served over plain HTTP, cannot hash
// incrementally, and is asynchronous, which is slow for thousands of small hashes.

hashes.sha512 = sha512

export type Bytes = Uint8Array
export type PublicKey = Uint8Array

export const asBytes = (bytes: Uint8Array): Bytes => bytes
export const joinBytes = (parts: readonly Uint8Array[]): Bytes => concatBytes(...parts)
export const areBytesEqual = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && a.every((byte, index) => byte === b[index])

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
    for (let index = 0; index < bytes.length; index += 1) {
      bytes[index] = decoded.charCodeAt(index)
    }
    return bytes
  } catch {
    return undefined
  }
}

const toBytes = (chunk: string | Uint8Array): Uint8Array => (typeof chunk === 'string' ? encodeUtf8(chunk) : chunk)
export const sha256 = (data: string | Uint8Array): Bytes => nobleSha256(toBytes(data))

export interface Sha256Hasher {
  update(chunk: string | Uint8Array): Sha256Hasher
  digest(): Bytes
}
export const createSha256Hasher = (): Sha256Hasher => {
  const state = nobleSha256.create()
  const hasher: Sha256Hasher = {
    update: (chunk) => {
      state.update(toBytes(chunk))
      return hasher
    },
    digest: () => state.digest(),
  }
  return hasher
}

export const importPublicKey = (raw: Uint8Array): PublicKey => raw
export const exportRawPublicKey = (key: PublicKey): Bytes | undefined => (key.length === 32 ? key : undefined)
export const verifySignature = (key: PublicKey, body: Uint8Array, signature: Uint8Array): boolean =>
  signature.length === 64 && verify(signature, body, key, { zip215: false })
