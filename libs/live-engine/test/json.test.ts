import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseVendorJson } from '#live-engine/wire'
import { casesOf } from '../../../test/support/random-cases.js'

const value = (text: string | Uint8Array) => {
  const parsed = parseVendorJson(text)
  if (!parsed.ok) {
    throw new Error(parsed.problem)
  }
  return parsed.value
}

describe('JSON of the vendor', () => {
  it('keeps every digit of a number that a number cannot hold', () => {
    expect(value('{"a":144115216631667826,"b":-9007199254740993,"c":9007199254740991}')).toEqual({
      a: '144115216631667826',
      b: '-9007199254740993',
      c: 9007199254740991,
    })
    expect(value('{"a":9007199254740993}')).toEqual({ a: '9007199254740993' })
    expect(value('{"a":1.5,"b":2.0,"c":1e3}')).toEqual({ a: 1.5, b: 2, c: 1000 })
  })

  it('says what the built-in parser says of all that it can hold', () => {
    fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 5 })), (object) => {
        const text = JSON.stringify(object)
        fc.pre(!/\d{16}/.test(text))
        expect(JSON.stringify(value(text))).toBe(JSON.stringify(JSON.parse(text)))
        expect(value(Buffer.from(text.toWellFormed()))).toEqual(JSON.parse(text.toWellFormed()))
      }),
      { numRuns: casesOf(1000) },
    )
  })

  it('reads a number of any form, wherever it stands, as itself or as its digits', () => {
    const literals = fc.stringMatching(/^-?(0|[1-9]\d{0,18})(\.\d{1,18})?([eE][+-]?\d{1,3})?$/)
    const places = fc.constantFrom('{"a":@}', '{"a": \n@,"b":1}', '{"a":[@]}', '{"a":["x",@]}', '{"a":{"b":[1,{"c":@}]}}')
    fc.assert(
      fc.property(literals, places, (literal, place) => {
        const number = Number(literal)
        const isLost = !Number.isFinite(number) || (/^-?\d+$/.test(literal) && !Number.isSafeInteger(number))
        expect(value(place.replace('@', literal))).toEqual(JSON.parse(place.replace('@', isLost ? JSON.stringify(literal) : literal)))
      }),
      { numRuns: casesOf(2000) },
    )
  })

  it('keeps the digits of any integer as an account', () => {
    fc.assert(
      fc.property(fc.bigInt(), (integer) => {
        expect(String(value(`{"id":${integer}}`)['id'])).toBe(String(integer))
      }),
      { numRuns: casesOf(1000) },
    )
  })

  it('treats __proto__ as a key like any other', () => {
    const parsed = value('{"__proto__":{"polluted":true},"constructor":1}')
    expect(Object.keys(parsed)).toEqual(['__proto__', 'constructor'])
    expect(Object.getPrototypeOf(parsed)).toBe(Object.prototype)
    expect('polluted' in {}).toBe(false)
  })

  it('tolerates a byte order mark and white space around it', () => {
    expect(value(Buffer.from('\uFEFF {"a":"é"}\n'))).toEqual({ a: 'é' })
    expect(value('\uFEFF{"a":1}')).toEqual({ a: 1 })
  })

  it('is not misled by quotes, colons and braces inside texts', () => {
    expect(value(String.raw`{"a\":":"{\"b\":[\\","c":{"d":":"}}`)).toEqual({ 'a":': '{"b":[\\', c: { d: ':' } })
  })

  it('keeps a number that is too large for any number', () => {
    expect(value('{"a":1e400,"b":-1e400,"c":1e20}')).toEqual({ a: '1e400', b: '-1e400', c: 1e20 })
  })

  it.each([
    ['nothing', '', 'empty'],
    ['white space', ' \n', 'empty'],
    ['a byte order mark alone', '\uFEFF', 'empty'],
    ['no JSON', 'RoomId=1', 'not JSON'],
    ['JSON cut short', '{"a":', 'not JSON'],
    ['something behind it', '{} {}', 'not JSON'],
    ['a key twice, and no JSON', '{"a":1,"a":2,}', 'not JSON'],
    ['far too deep, and cut short', `{"a":${'['.repeat(200_000)}`, 'not JSON'],
    ['invalid UTF-8', Buffer.from([0x7b, 0x22, 0xff, 0x22, 0x7d]), 'not valid UTF-8'],
    ['half a character', Buffer.from([0x7b, 0x22, 0xc3, 0x22, 0x7d]), 'not valid UTF-8'],
  ])('refuses %s', (_what, text, problem) => {
    expect(parseVendorJson(text)).toEqual({ ok: false, isJson: false, problem })
  })

  it.each([
    ['a list', '[1]', 'not a JSON object', [1]],
    ['null', 'null', 'not a JSON object', null],
    ['a text', '"a"', 'not a JSON object', 'a'],
    ['a number', '7', 'not a JSON object', 7],
    ['a flag', ' true\n', 'not a JSON object', true],
    ['a key twice', '{"a":1,"a":2}', 'a key comes twice', undefined],
    ['a key twice with the same value', '{"a":1,"a":1}', 'a key comes twice', undefined],
    ['a key twice deep inside', '{"x":[{"b":{"a":"1","a":"1"}}]}', 'a key comes twice', undefined],
    ['a key twice, once escaped', String.raw`{"a":1,"\u0061":1}`, 'a key comes twice', undefined],
    ['__proto__ twice', '{"__proto__":1,"__proto__":2}', 'a key comes twice', undefined],
    ['a key twice in a list', '[{"a":1,"a":2}]', 'a key comes twice', undefined],
    ['too deep', `{"a":${'['.repeat(64)}${']'.repeat(64)}}`, 'nested deeper than 64', undefined],
    ['far too deep', `${'['.repeat(100_000)}${']'.repeat(100_000)}`, 'nested deeper than 64', undefined],
  ])('tells %s, which is JSON all the same, from what is none', (_what, text, problem, value) => {
    expect(parseVendorJson(text)).toEqual({ ok: false, isJson: true, problem, ...(value !== undefined && { value }) })
  })

  it('calls JSON what the built-in parser takes, and nothing else', () => {
    const pieces = fc.constantFrom('{', '}', '[', ']', '"a"', ':', ',', '1', 'null', ' ', '{"a":1,"a":1}', '01', '"\\u00', 'tru')
    fc.assert(
      fc.property(fc.array(pieces, { minLength: 1, maxLength: 8 }), (parts) => {
        const text = parts.join('')
        const parsed = parseVendorJson(text)
        expect(parsed.ok || parsed.isJson).toBe(isJson(text))
      }),
      { numRuns: casesOf(5000) },
    )
  })

  it('never throws, whatever the bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        expect(typeof parseVendorJson(bytes).ok).toBe('boolean')
      }),
      { numRuns: casesOf(2000) },
    )
  })
})

const isJson = (text: string): boolean => {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
