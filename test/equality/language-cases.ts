/** The handlers of a stateless projection, the events to run them on, and what EventStoreDB emits. */
export interface LanguageCase {
  readonly what: string
  /** `OUT` is a placeholder for the output stream. */
  readonly handlers: string
  /** Default: one event of type `A`. */
  readonly events?: readonly { readonly type: string; readonly metadata?: object }[]
  readonly expected: readonly { readonly data: object; readonly $correlationId?: string }[] | 'fault'
}

const createValueCase = (what: string, expression: string, value: unknown): LanguageCase => ({
  what: `a body with ${what}`,
  handlers: `A: () => { emit('OUT', 'A', { values: [${expression}] }) }`,
  expected: [{ data: { values: [value] } }],
})
const createFaultCase = (what: string, body: string): LanguageCase => ({ what, handlers: `A: () => { ${body} }`, expected: 'fault' })

const numbers = [1e21, 1e20, 1e-7, 1e-6, 2 ** 53, 0.1 + 0.2, Number.MAX_VALUE]

export const languageCases: readonly LanguageCase[] = [
  {
    what: 'event types named after Object.prototype members',
    handlers: `A: () => { emit('OUT', 'A', { by: 'A' }) }, constructor: () => { emit('OUT', 'A', { by: 'constructor' }) }`,
    events: ['toString', 'constructor', 'hasOwnProperty', 'a', 'A'].map((type) => ({ type })),
    expected: [{ data: { by: 'constructor' } }, { data: { by: 'A' } }],
  },
  {
    what: 'correlation IDs',
    handlers: `A: () => { emit('OUT', 'A', {}) }`,
    events: ['x', '', null, 7, { a: 1 }].map(($correlationId) => ({ type: 'A', metadata: { $correlationId, $causationId: 'c' } })),
    expected: ['x', undefined, undefined, '7', '{\n  "a": 1\n}'].map(($correlationId) => ({ data: {}, $correlationId })),
  },
  createValueCase('a date', 'new Date(0)', {}),
  createValueCase('-0', '-0', -0),
  createValueCase('Unicode', "'Zoë 管理员 😀 \\u2028'", 'Zoë 管理员 😀 \u2028'),
  createValueCase('half a surrogate pair', "'a\\ud83d'", 'a\ufffd'),
  createValueCase('a big integer', '12345678901234567890n', '12345678901234567890'),
  createValueCase('large and small numbers', JSON.stringify(numbers), numbers),
  createValueCase('an error', "new Error('x')", { message: 'x' }),
  createValueCase('a sparse array', '[1, , undefined, 3]', [1, null, null, 3]),
  createValueCase('inherited properties', 'Object.create({ inherited: 1 })', {}),
  createValueCase('nested undefined', '{ a: undefined, b: { c: undefined, d: null } }', { b: { d: null } }),
  createFaultCase('a string as the body', "emit('OUT', 'A', 'text')"),
  createFaultCase('undefined as metadata', "emit('OUT', 'A', {}, undefined)"),
  createFaultCase('a blank type', "emit('OUT', ' ', {})"),
]
