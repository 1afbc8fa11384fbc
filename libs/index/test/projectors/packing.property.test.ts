import { hash } from 'node:crypto'
import { DatabaseSync } from 'node:sqlite'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { packId, packJson, packTime, unpackColumn, unpackJson } from '#index/projectors'
import { vocabulary } from '../../src/projectors/vocabulary.js'

const time = fc.date({ min: new Date('0000-01-01'), max: new Date('9999-12-31'), noInvalidDate: true }).map((date) => date.toISOString())
const oddText = fc.constantFrom('', '__proto__', '\ud800', '\ufeffa', 'ÿ\0', '2026-02-31T00:00:00.000Z', '2026-01-01T24:00:00.000Z')
const upperCaseUuid = fc.uuid().map((id) => id.toUpperCase())
const text = fc.oneof(time, fc.uuid(), upperCaseUuid, oddText, fc.string({ unit: 'binary' }))

describe('packed JSON', () => {
  it('restores the same values as JSON text, with fields in the same order', async () => {
    const manyStrings = Array.from({ length: 300 }, (_, n) => `account-${n}`)
    const values = [text, fc.integer(), fc.double(), fc.constantFrom(true, false, null, undefined, 255, 256)]
    await fc.assert(
      fc.property(fc.anything({ key: text, values }), (value) => {
        expect(JSON.stringify(unpackJson(packJson([value, value])))).toBe(JSON.stringify([value, value]))
      }),
      { examples: [[vocabulary], [manyStrings], ['直'.repeat(70_000)], [JSON.parse('{"__proto__":{"a":1}}')]] },
    )
  })

  it('keeps the released words in their places, because stored rows refer to them by index', () => {
    expect(hash('sha256', vocabulary.slice(0, 105).join(' '))).toBe('7fd6bff80713c8eac37e480019e98ada4600a5543e386dbbbfdb2cb900cdf2ec')
  })

  it('reads a row that version 0.4.0 stored', () => {
    const row =
      '0457070b8f3c1e5a524d0b9c573f1d2e6a7b908d03045a05e5ae89e5a89cff640680ae94083d4265008b0a000000000000f83fffff55092c0100008002630dff'

    expect(unpackJson(Buffer.from(row, 'hex'))).toEqual({
      eventId: '0b8f3c1e-5a52-4d0b-9c57-3f1d2e6a7b90',
      owners: [{ account: '安娜', since: '2026-03-26T17:00:00.000Z', until: null, seconds: 1.5 }],
      life: 300,
      late: true,
      to: '安娜',
    })
  })

  it('rejects a truncated row', () => {
    const row = packJson({ owners: [{ account: 'anna', since: '2026-03-26T17:00:00.000Z', seconds: 1.5 }] })
    for (let length = 0; length < row.length; length += 1) {
      expect(() => unpackJson(row.subarray(0, length))).toThrow(RangeError)
    }
  })
})

describe('packed columns', () => {
  it.each([
    ['times', packTime, fc.oneof(time, fc.constantFrom('', '~'))],
    ['IDs', packId, fc.uuid()],
  ])('restore %s, and sort like them', async (_, pack, value) => {
    using db = new DatabaseSync(':memory:')
    const sort = db.prepare('SELECT column1 FROM (VALUES (?), (?), (?)) ORDER BY 1')
    await fc.assert(
      fc.property(fc.tuple(value, value, value), (values) => {
        expect(sort.all(...values.map(pack)).map(({ column1 }) => unpackColumn(column1))).toEqual(values.toSorted())
      }),
    )
  })
})
