import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseVendorJson } from '#live-engine/wire'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

const parseOrThrow = (text: string | Uint8Array) => {
  const parsed = parseVendorJson(text)
  if (!parsed.ok) {
    throw new Error(parsed.problem)
  }
  return parsed.value
}

describe('parseVendorJson', () => {
  it('keeps every digit of an integer beyond the safe range', () => {
    expect(parseOrThrow('{"a":144115216631667826,"b":-9007199254740993,"c":9007199254740991}')).toEqual({
      a: '144115216631667826',
      b: '-9007199254740993',
      c: 9007199254740991,
    })
    expect(parseOrThrow('{"a":9007199254740993}')).toEqual({ a: '9007199254740993' })
    expect(parseOrThrow('{"a":1.5,"b":2.0,"c":1e3}')).toEqual({ a: 1.5, b: 2, c: 1000 })
  })

  it('matches JSON.parse for all values that JavaScript can represent', async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 5 })), (object) => {
        const text = JSON.stringify(object)
        fc.pre(!/\d{16}/.test(text))
        expect(JSON.stringify(parseOrThrow(text))).toBe(JSON.stringify(JSON.parse(text)))
        expect(parseOrThrow(Buffer.from(text.toWellFormed()))).toEqual(JSON.parse(text.toWellFormed()))
      }),
      { numRuns: scaleCaseCount(1000) },
    )
  })

  it('parses numbers in any notation, and returns a string if precision would be lost', async () => {
    const literals = fc.stringMatching(/^-?(0|[1-9]\d{0,18})(\.\d{1,18})?([eE][+-]?\d{1,3})?$/)
    const templates = fc.constantFrom('{"a":@}', '{"a": \n@,"b":1}', '{"a":[@]}', '{"a":["x",@]}', '{"a":{"b":[1,{"c":@}]}}')
    await fc.assert(
      fc.property(literals, templates, (literal, template) => {
        const number = Number(literal)
        const losesPrecision = !Number.isFinite(number) || (/^-?\d+$/.test(literal) && !Number.isSafeInteger(number))
        expect(parseOrThrow(template.replace('@', literal))).toEqual(
          JSON.parse(template.replace('@', losesPrecision ? JSON.stringify(literal) : literal)),
        )
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })

  it('keeps the digits of an integer of any size', async () => {
    await fc.assert(
      fc.property(fc.bigInt(), (integer) => {
        expect(String(parseOrThrow(`{"id":${integer}}`)['id'])).toBe(String(integer))
      }),
      { numRuns: scaleCaseCount(1000) },
    )
  })

  it('treats __proto__ as a key like any other', () => {
    const parsed = parseOrThrow('{"__proto__":{"polluted":true},"constructor":1}')
    expect(Object.keys(parsed)).toEqual(['__proto__', 'constructor'])
    expect(Object.getPrototypeOf(parsed)).toBe(Object.prototype)
    expect('polluted' in {}).toBe(false)
  })

  it('allows a byte order mark and surrounding whitespace', () => {
    expect(parseOrThrow(Buffer.from('\uFEFF {"a":"é"}\n'))).toEqual({ a: 'é' })
    expect(parseOrThrow('\uFEFF{"a":1}')).toEqual({ a: 1 })
  })

  it('treats quotes, colons, and braces inside strings as ordinary characters', () => {
    expect(parseOrThrow(String.raw`{"a\":":"{\"b\":[\\","c":{"d":":"}}`)).toEqual({ 'a":': '{"b":[\\', c: { d: ':' } })
  })

  it('keeps a number that overflows to Infinity as a string', () => {
    expect(parseOrThrow('{"a":1e400,"b":-1e400,"c":1e20}')).toEqual({ a: '1e400', b: '-1e400', c: 1e20 })
  })

  it.each([
    ['an empty body', '', 'empty'],
    ['a body of only whitespace', ' \n', 'empty'],
    ['a byte order mark alone', '\uFEFF', 'empty'],
    ['a form-encoded body', 'RoomId=1', 'not JSON'],
    ['truncated JSON', '{"a":', 'not JSON'],
    ['trailing content', '{} {}', 'not JSON'],
    ['invalid JSON with a duplicate key', '{"a":1,"a":2,}', 'not JSON'],
    ['truncated JSON with extreme nesting', `{"a":${'['.repeat(200_000)}`, 'not JSON'],
    ['invalid UTF-8', Buffer.from([0x7b, 0x22, 0xff, 0x22, 0x7d]), 'not valid UTF-8'],
    ['an incomplete UTF-8 sequence', Buffer.from([0x7b, 0x22, 0xc3, 0x22, 0x7d]), 'not valid UTF-8'],
  ])('rejects %s', (_description, text, problem) => {
    expect(parseVendorJson(text)).toEqual({ ok: false, isJson: false, problem })
  })

  it.each([
    ['an array', '[1]', 'not a JSON object', [1]],
    ['null', 'null', 'not a JSON object', null],
    ['a string', '"a"', 'not a JSON object', 'a'],
    ['a number', '7', 'not a JSON object', 7],
    ['a boolean', ' true\n', 'not a JSON object', true],
    ['a duplicate key', '{"a":1,"a":2}', 'a key comes twice', undefined],
    ['a duplicate key with the same value', '{"a":1,"a":1}', 'a key comes twice', undefined],
    ['a nested duplicate key', '{"x":[{"b":{"a":"1","a":"1"}}]}', 'a key comes twice', undefined],
    ['a duplicate key that is escaped once', String.raw`{"a":1,"\u0061":1}`, 'a key comes twice', undefined],
    ['a duplicate __proto__ key', '{"__proto__":1,"__proto__":2}', 'a key comes twice', undefined],
    ['a duplicate key inside an array', '[{"a":1,"a":2}]', 'a key comes twice', undefined],
    ['nesting just over the limit', `{"a":${'['.repeat(64)}${']'.repeat(64)}}`, 'nested deeper than 64', undefined],
    ['extreme nesting', `${'['.repeat(100_000)}${']'.repeat(100_000)}`, 'nested deeper than 64', undefined],
  ])('reports %s as valid but unsupported JSON', (_description, text, problem, value) => {
    expect(parseVendorJson(text)).toEqual({ ok: false, isJson: true, problem, ...(value !== undefined && { value }) })
  })

  it('agrees with JSON.parse on what is valid JSON', async () => {
    const fragments = fc.constantFrom('{', '}', '[', ']', '"a"', ':', ',', '1', 'null', ' ', '{"a":1,"a":1}', '01', '"\\u00', 'tru')
    await fc.assert(
      fc.property(fc.array(fragments, { minLength: 1, maxLength: 8 }), (parts) => {
        const text = parts.join('')
        const parsed = parseVendorJson(text)
        expect(parsed.ok || parsed.isJson).toBe(isJson(text))
      }),
      { numRuns: scaleCaseCount(5000) },
    )
  })

  it('never throws for any input bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        expect(typeof parseVendorJson(bytes).ok).toBe('boolean')
      }),
      { numRuns: scaleCaseCount(2000) },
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
