import { randomUUID } from 'node:crypto'
import fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { ledgerStream, decryptCursor, loadCursorCipher, rewriteCursor, encryptCursor, type CursorCipher } from '../src/index.js'
import { createMemoryStore } from './memory-store.js'

const sealOfLedger = async (id: string = randomUUID()): Promise<CursorCipher> => {
  const store = createMemoryStore()
  await store.append(ledgerStream, [{ id, type: 'LedgerBegun', data: {}, metadata: {} }], 'noStream')
  return loadCursorCipher(store)
}
/** As earlier releases gave texts out. */
const plain = (text: string): string => Buffer.from(text).toString('base64url')
const text = fc.string({ minLength: 1, maxLength: 100, unit: 'grapheme' })

describe('what is sealed for a ledger', () => {
  let one: CursorCipher
  let other: CursorCipher
  beforeAll(async () => void ([one, other] = await Promise.all([sealOfLedger(), sealOfLedger()])))

  it('given any text, then only its ledger opens it, wherever that is kept, and it is always the same', async () => {
    const id = randomUUID()
    const [first, second] = [await sealOfLedger(id), await sealOfLedger(id)]
    fc.assert(
      fc.property(text, (inside) => {
        const sealed = first.encrypt(inside)
        expect(sealed).toMatch(/^[\w-]+$/)
        expect(sealed.length).toBeLessThan(25 + Buffer.byteLength(inside) * 1.34)
        expect([second.encrypt(inside), second.decrypt(sealed), other.decrypt(sealed)]).toEqual([sealed, inside, undefined])
      }),
    )
  })

  it('given a place in a room, then its numbers are to be seen, and the name of the room is not', () => {
    expect(one.encrypt('1774546156000.7@live_ann')).toMatch(/^1774546156000_7-s[\w-]{22}$/)
    expect(one.decrypt(one.encrypt('1774546156000.7@live_ann'))).toBe('1774546156000.7@live_ann')
  })

  it('given a name that was altered anywhere, then it is not opened', () => {
    const sealed = one.encrypt('room-live_ann')
    for (let at = 0; at < sealed.length; at += 1) {
      for (const altered of [sealed.slice(0, at), sealed.slice(0, at) + (sealed[at] === 'A' ? 'B' : 'A') + sealed.slice(at + 1)]) {
        expect(one.decrypt(altered)).toBeUndefined()
      }
    }
  })

  it('given several ledgers in one process, then what was given out for each is read, and what earlier releases gave out', () => {
    fc.assert(
      fc.property(text, (inside) => {
        for (const opaque of [one.encrypt(inside), other.encrypt(inside), encryptCursor(inside), plain(inside)]) {
          expect(decryptCursor(opaque)).toBe(inside)
        }
      }),
    )
  })
})

describe('a cursor that is reworded', () => {
  const forget = (inside: string) => inside.replaceAll('ann', 'erased:7')

  it.each(['7@room-live_ann', '1774546156000.7@live_ann', '["live_ann",0]'])(
    'given %s, then the name in it is replaced',
    async (inside) => {
      const { encrypt: seal } = await sealOfLedger()
      expect(rewriteCursor(seal(inside), forget)).toBe(seal(forget(inside)))
      expect(decryptCursor(rewriteCursor(plain('7@room-live_ann'), forget)!)).toBe('7@room-live_erased:7')
    },
  )

  it('given one of the feed from an earlier release, then it loses its parts of event ids too', () => {
    expect(decryptCursor(rewriteCursor(plain('0123abcd0123abcd7@live_ann'), forget)!)).toBe('----------------7@live_erased:7')
    const other = plain('0123abcd0123abcd7@live_ben')
    expect(rewriteCursor(other, forget)).toBe(other)
  })

  it.each(['', 'start', 'now', 'live_ann', 'ann', '7@room-live_ann'])('given %j, which is no cursor, then it is left to others', (other) =>
    expect(rewriteCursor(other, forget)).toBeUndefined(),
  )
})
