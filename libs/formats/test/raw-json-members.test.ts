import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readRawJsonMembers } from '../src/index.js'

describe('readRawJsonMembers', () => {
  it('preserves long numbers, whitespace, escapes, and duplicate keys', () => {
    const text = String.raw`  { "a" : 144115216631667826 , "\u0061":{"b": [1, {"c":"}\\"}]},"d":"\",:\\\"" , "e" :[ ],"f":{}}  `
    expect(readRawJsonMembers(text)).toEqual([
      ['a', '144115216631667826'],
      ['a', String.raw`{"b": [1, {"c":"}\\"}]}`],
      ['d', String.raw`"\",:\\\""`],
      ['e', '[ ]'],
      ['f', '{}'],
    ])
    expect(readRawJsonMembers(' { } ')).toEqual([])
  })

  it('returns members that parse to the same values as the whole object', async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue()), fc.constantFrom(0, 1, '\t'), (object, space) => {
        const text = JSON.stringify(object, undefined, space)
        const members = readRawJsonMembers(text).map(([name, value]) => [name, JSON.parse(value)])
        expect(members).toEqual(Object.entries(JSON.parse(text)))
      }),
      { numRuns: 1000 },
    )
  })
})
