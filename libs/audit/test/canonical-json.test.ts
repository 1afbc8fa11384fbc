import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { toCanonicalJson } from '../src/index.js'
import { toCanonicalJsonIteratively } from '../src/canonical-json.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

/** A naive implementation of RFC 8785 §3.2: no whitespace between tokens, and keys sorted by UTF-16 code units. */
const referenceCanonicalJson = (value: unknown): string => {
  if (Array.isArray(value)) {
    return `[${value.map(referenceCanonicalJson).join(',')}]`
  }
  if (typeof value !== 'object' || value === null) {
    return JSON.stringify(value)
  }
  const members = Object.entries(value).map(([name, value]) => ({
    units: [...toCodeUnits(name)],
    text: `${JSON.stringify(name)}:${referenceCanonicalJson(value)}`,
  }))
  return `{${members
    .toSorted((a, b) => compareCodeUnits(a.units, b.units))
    .map(({ text }) => text)
    .join(',')}}`
}
const toCodeUnits = (name: string): number[] => Array.from({ length: name.length }, (_, index) => name.charCodeAt(index))
const compareCodeUnits = (a: readonly number[], b: readonly number[]): number => {
  const index = a.findIndex((unit, index) => unit !== b[index])
  return index < 0 ? a.length - b.length : a[index]! - (b[index] ?? -1)
}

const names = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.nat({ max: 20 }).map(String),
  fc.constantFrom('', '__proto__', 'constructor', 'toJSON', 'length', '\u{1f600}', '\ufb33', '\u0080', '\ud83d'),
)
const json = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 4 }, tie('leaf'), tie('array'), tie('object')),
  leaf: fc.oneof(
    fc.constant(null),
    fc.boolean(),
    fc.integer(),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.string({ unit: 'binary' }),
    fc.string({ unit: fc.nat({ max: 0xff_ff }).map((unit) => String.fromCharCode(unit)) }),
  ),
  array: fc.array(tie('value')),
  object: fc.array(fc.tuple(names, tie('value'))).map((members) => JSON.parse(serializeMembers(members)) as unknown),
})).value
/** Objects are built by parsing JSON, as a store does, so that `__proto__` becomes an ordinary key. */
const serializeMembers = (members: readonly (readonly [string, unknown])[]): string =>
  `{${members.map(([name, value]) => `${JSON.stringify(name)}:${JSON.stringify(value)}`).join(',')}}`

const parse = (text: string): unknown => JSON.parse(text)

describe('canonical JSON', () => {
  it('matches the example in RFC 8785 §3.2.2', () => {
    const input = String.raw`{
      "numbers": [333333333.33333329, 1E30, 4.50, 2e-3, 0.000000000000000000000000001],
      "string": "\u20ac$\u000F\u000aA'\u0042\u0022\u005c\\\"\/",
      "literals": [null, true, false]
    }`
    expect(toCanonicalJson(parse(input))).toBe(
      String.raw`{"literals":[null,true,false],"numbers":[333333333.3333333,1e+30,4.5,0.002,1e-27],"string":"€$\u000f\nA'B\"\\\\\"/"}`,
    )
  })

  it('matches the bytes in RFC 8785 §3.2.4', () => {
    const input = String.raw`{"string": "\u20ac$\u000F\u000aA'\u0042\u0022\u005c\\\"\/"}`
    expect(Buffer.from(toCanonicalJson(parse(input))).toString('hex')).toBe(
      '7b22737472696e67223a22e282ac245c75303030665c6e4127425c225c5c5c5c5c222f227d',
    )
  })

  it('sorts keys by UTF-16 code units, as in RFC 8785 §3.2.3', () => {
    const input = String.raw`{"\u20ac":"Euro Sign","\r":"Carriage Return","\ufb33":"Hebrew Letter Dalet With Dagesh","1":"One",
      "\ud83d\ude00":"Emoji: Grinning Face","\u0080":"Control","\u00f6":"Latin Small Letter O With Diaeresis"}`
    expect(Object.values(parse(toCanonicalJson(parse(input))) as object).length).toBe(7)
    expect([...toCanonicalJson(parse(input)).matchAll(/:"([^"]+)"/g)].map(([, meaning]) => meaning)).toEqual([
      'Carriage Return',
      'One',
      'Control',
      'Latin Small Letter O With Diaeresis',
      'Euro Sign',
      'Emoji: Grinning Face',
      'Hebrew Letter Dalet With Dagesh',
    ])
  })

  it.each([
    ['0000000000000000', '0'],
    ['8000000000000000', '0'],
    ['0000000000000001', '5e-324'],
    ['8000000000000001', '-5e-324'],
    ['7fefffffffffffff', '1.7976931348623157e+308'],
    ['ffefffffffffffff', '-1.7976931348623157e+308'],
    ['4340000000000000', '9007199254740992'],
    ['c340000000000000', '-9007199254740992'],
    ['4430000000000000', '295147905179352830000'],
    ['44b52d02c7e14af5', '9.999999999999997e+22'],
    ['44b52d02c7e14af6', '1e+23'],
    ['44b52d02c7e14af7', '1.0000000000000001e+23'],
    ['444b1ae4d6e2ef4e', '999999999999999700000'],
    ['444b1ae4d6e2ef4f', '999999999999999900000'],
    ['444b1ae4d6e2ef50', '1e+21'],
    ['3eb0c6f7a0b5ed8c', '9.999999999999997e-7'],
    ['3eb0c6f7a0b5ed8d', '0.000001'],
    ['41b3de4355555553', '333333333.3333332'],
    ['41b3de4355555554', '333333333.33333325'],
    ['41b3de4355555555', '333333333.3333333'],
    ['41b3de4355555556', '333333333.3333334'],
    ['41b3de4355555557', '333333333.33333343'],
    ['becbf647612f3696', '-0.0000033333333333333333'],
    ['43143ff3c1cb0959', '1424953923781206.2'],
  ])('formats the number %s from RFC 8785 appendix B as %s', (bits, text) => {
    expect(toCanonicalJson(Buffer.from(bits, 'hex').readDoubleBE())).toBe(text)
  })

  it('escapes a lone surrogate, so that the output is valid UTF-8', () => {
    expect(toCanonicalJson({ '\udead': '\ud800' })).toBe(String.raw`{"\udead":"\ud800"}`)
  })

  it('serializes a number that is too large for a double as null, as the event store does', () => {
    expect(toCanonicalJson(parse('[1e999]'))).toBe('[null]')
  })

  it('matches the reference implementation, whether it is generated recursively or iteratively', async () => {
    await fc.assert(
      fc.property(json, (value) => {
        expect(toCanonicalJson(value)).toBe(referenceCanonicalJson(value))
        expect(toCanonicalJsonIteratively(value)).toBe(referenceCanonicalJson(value))
      }),
      { numRuns: scaleCaseCount(2000) },
    )
  })

  it('preserves the value and is idempotent', async () => {
    await fc.assert(
      fc.property(json, (value) => {
        const text = toCanonicalJson(value)
        expect(parse(text)).toEqual(parse(JSON.stringify(value)))
        expect(toCanonicalJson(parse(text))).toBe(text)
      }),
    )
  })

  it('sorts the keys of a large object', () => {
    const members = Array.from({ length: 5000 }, (_, n) => [String((n * 7919) % 5000), n] as const)
    expect(toCanonicalJson(Object.fromEntries(members))).toBe(referenceCanonicalJson(Object.fromEntries(members)))
  })

  it('serializes a value that is nested too deeply for recursion', () => {
    const depth = 200_000
    const text = `${'['.repeat(depth)}{"a":1,"b":[2,{}]}${']'.repeat(depth)}`
    expect(toCanonicalJson(parse(text)) === text).toBe(true)
  })
})
