import { randomUUID } from 'node:crypto'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { ledgerStreamName, decryptCursor, loadCursorCipher, rewriteCursor, encryptCursor, type CursorCipher } from '../../src/index.js'
import { createMemoryStore } from '../support/memory-store.js'

const createLedgerCipher = async (id: string = randomUUID()): Promise<CursorCipher> => {
  const store = createMemoryStore()
  await store.append(ledgerStreamName, [{ id, type: 'LedgerBegun', data: {}, metadata: {} }], 'noStream')
  return loadCursorCipher(store)
}
/** Encodes a cursor in the legacy, unencrypted format. */
const encodeLegacyCursor = (text: string): string => Buffer.from(text).toString('base64url')
const plaintexts = fc.string({ minLength: 1, maxLength: 100, unit: 'grapheme' })

describe('cursor encryption', () => {
  let cipher: CursorCipher
  let otherCipher: CursorCipher
  beforeAll(async () => void ([cipher, otherCipher] = await Promise.all([createLedgerCipher(), createLedgerCipher()])))

  it("is deterministic, and only the same ledger's secret can decrypt a cursor", async () => {
    const id = randomUUID()
    const [first, second] = [await createLedgerCipher(id), await createLedgerCipher(id)]
    await fc.assert(
      fc.property(plaintexts, (plaintext) => {
        const cursor = first.encrypt(plaintext)
        expect(cursor).toMatch(/^[\w-]+$/)
        expect(cursor.length).toBeLessThan(25 + Buffer.byteLength(plaintext) * 1.34)
        expect([second.encrypt(plaintext), second.decrypt(cursor), otherCipher.decrypt(cursor)]).toEqual([cursor, plaintext, undefined])
      }),
    )
  })

  it('encrypts the room name in a stream cursor and leaves the numeric prefix in plaintext', () => {
    expect(cipher.encrypt('1774546156000.7@live_ann')).toMatch(/^1774546156000_7-s[\w-]{22}$/)
    expect(cipher.decrypt(cipher.encrypt('1774546156000.7@live_ann'))).toBe('1774546156000.7@live_ann')
  })

  it('rejects a cursor that was truncated or altered at any position', () => {
    const cursor = cipher.encrypt('room-live_ann')
    for (let index = 0; index < cursor.length; index += 1) {
      for (const altered of [
        cursor.slice(0, index),
        cursor.slice(0, index) + (cursor[index] === 'A' ? 'B' : 'A') + cursor.slice(index + 1),
      ]) {
        expect(cipher.decrypt(altered)).toBeUndefined()
      }
    }
  })

  it('decrypts legacy cursors, and cursors issued by any ledger that this process has opened', async () => {
    await fc.assert(
      fc.property(plaintexts, (plaintext) => {
        for (const cursor of [
          cipher.encrypt(plaintext),
          otherCipher.encrypt(plaintext),
          encryptCursor(plaintext),
          encodeLegacyCursor(plaintext),
        ]) {
          expect(decryptCursor(cursor)).toBe(plaintext)
        }
      }),
    )
  })
})

describe('rewriteCursor', () => {
  const eraseAnn = (plaintext: string) => plaintext.replaceAll('ann', 'erased:7')

  it.each(['7@room-live_ann', '1774546156000.7@live_ann', '["live_ann",0]'])(
    'replaces the account name in the cursor for %s',
    async (plaintext) => {
      const { encrypt } = await createLedgerCipher()
      expect(rewriteCursor(encrypt(plaintext), eraseAnn)).toBe(encrypt(eraseAnn(plaintext)))
      expect(decryptCursor(rewriteCursor(encodeLegacyCursor('7@room-live_ann'), eraseAnn)!)).toBe('7@room-live_erased:7')
    },
  )

  it('masks the partial event IDs in a legacy feed cursor when it rewrites that cursor', () => {
    expect(decryptCursor(rewriteCursor(encodeLegacyCursor('0123abcd0123abcd7@live_ann'), eraseAnn)!)).toBe(
      '----------------7@live_erased:7',
    )
    const unrelatedCursor = encodeLegacyCursor('0123abcd0123abcd7@live_ben')
    expect(rewriteCursor(unrelatedCursor, eraseAnn)).toBe(unrelatedCursor)
  })

  it.each(['', 'start', 'now', 'live_ann', 'ann', '7@room-live_ann'])('returns undefined for %j, which is not a cursor', (value) =>
    expect(rewriteCursor(value, eraseAnn)).toBeUndefined(),
  )
})
