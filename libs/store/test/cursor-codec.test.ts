import { randomUUID } from 'node:crypto'
import fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { ledgerStreamName, decryptCursor, loadCursorCipher, rewriteCursor, encryptCursor, type CursorCipher } from '../src/index.js'
import { createMemoryStore } from './memory-store.js'

const createLedgerCipher = async (id: string = randomUUID()): Promise<CursorCipher> => {
  const store = createMemoryStore()
  await store.append(ledgerStreamName, [{ id, type: 'LedgerBegun', data: {}, metadata: {} }], 'noStream')
  return loadCursorCipher(store)
}
/** Encodes a cursor in the legacy, unencrypted format. */
const plain = (text: string): string => Buffer.from(text).toString('base64url')
const text = fc.string({ minLength: 1, maxLength: 100, unit: 'grapheme' })

describe('cursor encryption', () => {
  let one: CursorCipher
  let other: CursorCipher
  beforeAll(async () => void ([one, other] = await Promise.all([createLedgerCipher(), createLedgerCipher()])))

  it("is deterministic, and only the same ledger's secret can decrypt a cursor", async () => {
    const id = randomUUID()
    const [first, second] = [await createLedgerCipher(id), await createLedgerCipher(id)]
    fc.assert(
      fc.property(text, (plaintext) => {
        const cursor = first.encrypt(plaintext)
        expect(cursor).toMatch(/^[\w-]+$/)
        expect(cursor.length).toBeLessThan(25 + Buffer.byteLength(plaintext) * 1.34)
        expect([second.encrypt(plaintext), second.decrypt(cursor), other.decrypt(cursor)]).toEqual([cursor, plaintext, undefined])
      }),
    )
  })

  it('encrypts the room name in a stream cursor and leaves the numeric prefix in plaintext', () => {
    expect(one.encrypt('1774546156000.7@live_ann')).toMatch(/^1774546156000_7-s[\w-]{22}$/)
    expect(one.decrypt(one.encrypt('1774546156000.7@live_ann'))).toBe('1774546156000.7@live_ann')
  })

  it('rejects a cursor that was truncated or altered at any position', () => {
    const cursor = one.encrypt('room-live_ann')
    for (let at = 0; at < cursor.length; at += 1) {
      for (const altered of [cursor.slice(0, at), cursor.slice(0, at) + (cursor[at] === 'A' ? 'B' : 'A') + cursor.slice(at + 1)]) {
        expect(one.decrypt(altered)).toBeUndefined()
      }
    }
  })

  it('decrypts legacy cursors, and cursors issued by any ledger that this process has opened', () => {
    fc.assert(
      fc.property(text, (plaintext) => {
        for (const cursor of [one.encrypt(plaintext), other.encrypt(plaintext), encryptCursor(plaintext), plain(plaintext)]) {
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
      expect(decryptCursor(rewriteCursor(plain('7@room-live_ann'), eraseAnn)!)).toBe('7@room-live_erased:7')
    },
  )

  it('masks the partial event IDs in a legacy feed cursor when it rewrites that cursor', () => {
    expect(decryptCursor(rewriteCursor(plain('0123abcd0123abcd7@live_ann'), eraseAnn)!)).toBe('----------------7@live_erased:7')
    const other = plain('0123abcd0123abcd7@live_ben')
    expect(rewriteCursor(other, eraseAnn)).toBe(other)
  })

  it.each(['', 'start', 'now', 'live_ann', 'ann', '7@room-live_ann'])('returns undefined for %j, which is not a cursor', (other) =>
    expect(rewriteCursor(other, eraseAnn)).toBeUndefined(),
  )
})
