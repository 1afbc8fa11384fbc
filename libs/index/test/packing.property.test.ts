import { DatabaseSync } from 'node:sqlite'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { packId, packJson, packTime, unpackColumn, unpackJson } from '#index/derived'
import { vocabulary } from '../src/derived/vocabulary.js'

const time = fc.date({ min: new Date('0000-01-01'), max: new Date('9999-12-31'), noInvalidDate: true }).map((date) => date.toISOString())
const oddText = fc.constantFrom('', '__proto__', '\ud800', '\ufeffa', 'ÿ\0', '2026-02-31T00:00:00.000Z', '2026-01-01T24:00:00.000Z')
const upperCaseUuid = fc.uuid().map((id) => id.toUpperCase())
const text = fc.oneof(time, fc.uuid(), upperCaseUuid, oddText, fc.string({ unit: 'binary' }))

describe('packed JSON', () => {
  it('restores the same values as JSON text, with fields in the same order', () => {
    const manyStrings = Array.from({ length: 300 }, (_, n) => `account-${n}`)
    const values = [text, fc.integer(), fc.double(), fc.constantFrom(true, false, null, undefined, 255, 256)]
    fc.assert(
      fc.property(fc.anything({ key: text, values }), (value) => {
        expect(JSON.stringify(unpackJson(packJson([value, value])))).toBe(JSON.stringify([value, value]))
      }),
      { examples: [[vocabulary], [manyStrings], ['直'.repeat(70_000)], [JSON.parse('{"__proto__":{"a":1}}')]] },
    )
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
  ])('restore %s, and sort like them', (_, pack, value) => {
    using db = new DatabaseSync(':memory:')
    const sort = db.prepare('SELECT column1 FROM (VALUES (?), (?), (?)) ORDER BY 1')
    fc.assert(
      fc.property(value, value, value, (...values) => {
        expect(sort.all(...values.map(pack)).map(({ column1 }) => unpackColumn(column1))).toEqual(values.toSorted())
      }),
    )
  })
})
