import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto'
import { ledgerStreamName, readFirstOwnEvent, type EventLog, type JsonObject } from '#store'

const algorithm = 'aes-256-gcm'
const nonceBytes = 12
const tagBytes = 16

/**
 * Loads the cipher for entries of the erasure journal. The key is derived from the random ID of the ledger's first event rather than from a
 * setting. Any instance can therefore resume an erasure, even after a migration or a rotation of all credentials.
 * @throws StoreUnavailableError
 */
export const loadJournalCipher = async (store: EventLog) => {
  const firstEvent = await readFirstOwnEvent(store, ledgerStreamName)
  const key = hash('sha256', `erasure journal ${firstEvent?.id ?? ''}`, 'buffer')
  return {
    encrypt: (content: object): string => {
      const nonce = randomBytes(nonceBytes)
      const cipher = createCipheriv(algorithm, key, nonce)
      return Buffer.concat([nonce, cipher.update(JSON.stringify(content)), cipher.final(), cipher.getAuthTag()]).toString('base64')
    },
    /** Returns undefined if the string was not encrypted with this ledger's key. */
    decrypt: (encrypted: string): JsonObject | undefined => {
      const bytes = Buffer.from(encrypted, 'base64')
      try {
        const decipher = createDecipheriv(algorithm, key, bytes.subarray(0, nonceBytes), { authTagLength: tagBytes })
        decipher.setAuthTag(bytes.subarray(-tagBytes))
        return JSON.parse(
          Buffer.concat([decipher.update(bytes.subarray(nonceBytes, -tagBytes)), decipher.final()]).toString(),
        ) as JsonObject
      } catch {
        return undefined
      }
    },
  }
}
