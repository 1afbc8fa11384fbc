import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readRawJsonMembers } from '../src/index.js'

describe('the members of an object as they are written', () => {
  it('given numbers of many digits, white space, escapes and a key twice, then all of it stands there', () => {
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

  it('given any object, then the parts parse to what the whole parses to', () => {
    fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue()), fc.constantFrom(0, 1, '\t'), (object, space) => {
        const text = JSON.stringify(object, undefined, space)
        const parts = readRawJsonMembers(text).map(([name, value]) => [name, JSON.parse(value)])
        expect(parts).toEqual(Object.entries(JSON.parse(text)))
      }),
      { numRuns: 1000 },
    )
  })
})
