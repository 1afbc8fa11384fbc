import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto'

const algorithm = 'aes-256-gcm'
const keyBytes = 32
const nonceBytes = 12
const tagBytes = 16

/**
 * Encrypts and authenticates JSON values.
 * @param purpose The key depends on it, so that a value sealed for one purpose cannot be used for another.
 */
export const createSealer = <Value>(secret: Uint8Array | string, purpose: string) => {
  const key = new Uint8Array(hkdfSync('sha256', secret, '', `room-ledger ${purpose}`, keyBytes))
  return {
    seal: (value: Value): string => {
      const nonce = randomBytes(nonceBytes)
      const cipher = createCipheriv(algorithm, key, nonce)
      return Buffer.concat([nonce, cipher.update(JSON.stringify(value)), cipher.final(), cipher.getAuthTag()]).toString('base64url')
    },
    /** Returns undefined if the string was altered, or was not sealed with this key. */
    unseal: (sealed: string): Value | undefined => {
      const bytes = Buffer.from(sealed, 'base64url')
      if (bytes.length < nonceBytes + tagBytes) {
        return undefined
      }
      const decipher = createDecipheriv(algorithm, key, bytes.subarray(0, nonceBytes), { authTagLength: tagBytes })
      decipher.setAuthTag(bytes.subarray(-tagBytes))
      try {
        return JSON.parse(Buffer.concat([decipher.update(bytes.subarray(nonceBytes, -tagBytes)), decipher.final()]).toString()) as Value
      } catch {
        return undefined
      }
    },
  }
}
