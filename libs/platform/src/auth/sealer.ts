import { hkdfSync } from 'node:crypto'
import type { JWTPayload } from 'jose'

const header = { alg: 'dir', enc: 'A256GCM' }
const keyBytes = 32

/** The first session loads the library, so that it does not slow down every start. */
const loadJose = () => import('jose')

/**
 * Encrypts and authenticates JSON objects, as encrypted JWTs.
 * @param purpose The key depends on it, so that a value sealed for one purpose cannot be used for another.
 */
export const createSealer = <Value extends object>(secret: Uint8Array | string, purpose: string) => {
  const key = new Uint8Array(hkdfSync('sha256', secret, '', `room-ledger ${purpose}`, keyBytes))
  return {
    seal: async (value: Value): Promise<string> => {
      const { EncryptJWT } = await loadJose()
      return new EncryptJWT(value as JWTPayload).setProtectedHeader(header).encrypt(key)
    },
    /** Returns undefined if the string was altered, or was not sealed with this key. */
    unseal: async (sealed: string): Promise<Value | undefined> => {
      const { jwtDecrypt } = await loadJose()
      const algorithms = { keyManagementAlgorithms: [header.alg], contentEncryptionAlgorithms: [header.enc] }
      return (await jwtDecrypt<Value>(sealed, key, algorithms).catch(() => undefined))?.payload
    },
  }
}
