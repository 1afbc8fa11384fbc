/** The source of an EventStoreDB projection, and the events to run it on. */
export interface LanguageCase {
  readonly what: string
  /** `CATEGORY` is a placeholder for the input category, and `OUT` for the output stream. */
  readonly source: string
  /** Each entry is an event. A `-` waits for the projection to catch up, which forces its state to be saved and reloaded. */
  readonly events: readonly (readonly [room: string, type: string, data?: object, metadata?: object] | '-')[]
  /** Defaults to one partition per room, plus the root partition of an unpartitioned projection. */
  readonly partitions?: readonly string[]
  /** Set when the source is invalid, so that both engines must fault. */
  readonly faults?: true
}

const perStreamSource = (handlers: string): string => `fromCategory('CATEGORY').foreachStream().when(${handlers})`
const unpartitionedSource = (handlers: string): string => `fromCategory('CATEGORY').when(${handlers})`
const partitionedSource = (partition: string, handlers: string): string =>
  `fromCategory('CATEGORY').partitionBy(${partition}).when(${handlers})`

/** Stores a value in the state, processes an event of another room, and then emits the reloaded value. */
const createStateCase = (what: string, value: string): LanguageCase => ({
  what: `a state that holds ${what}`,
  source: perStreamSource(`{
    Put: (s) => { s.v = ${value}; emit('OUT', 'Put', { v: [${value}] }, { v: ${value} }) },
    Look: (s) => { emit('OUT', 'Found', { type: typeof s.v, has: 'v' in s, json: String(JSON.stringify(s.v)), minus: Object.is(s.v, -0) }) },
  }`),
  events: [['a', 'Put'], '-', ['b', 'Look'], '-', ['a', 'Look']],
})
const createFaultCase = (what: string, body: string): LanguageCase => ({
  what,
  source: perStreamSource(`{ A: (s, e) => { ${body} } }`),
  events: [['a', 'A']],
  faults: true,
})

const partitionKeys = [
  'k',
  7,
  1.5,
  '0',
  -1,
  0.1,
  1e21,
  1e15,
  1e16,
  2 ** 53,
  123456789012345680000,
  0.0001,
  0.00001,
  1e-7,
  ' ',
  'a/b',
  'Zoë 管理员 😀',
]
const dotNetNumberStrings = ['1E+21', '1E+17', '-1.5E+17', '1.2345678901234568E+20', '1E-05', '1E-07']
const twoRoomEvents: LanguageCase['events'] = [
  ['a', 'A', { n: 1 }],
  ['b', 'A', { n: 2 }],
  ['a', 'A', { n: 3 }],
  ['b', 'A', { n: 0 }],
]

export const languageCases: readonly LanguageCase[] = [
  {
    what: 'partitionBy with strings, numbers, and other values that skip the event',
    source: partitionedSource(
      '(e) => e.data.key',
      `{ A: (s, e) => { s.n = (s.n || 0) + 1; emit('OUT', 'In', { partition: e.partition, type: typeof e.partition }) } }`,
    ),
    events: [...partitionKeys, null, true, [], {}, ...partitionKeys, 'end'].map((key) => ['a', 'A', { key }] as const),
    partitions: [...partitionKeys.map(String), ...dotNetNumberStrings, 'end'],
  },
  {
    what: 'partitionBy -0',
    source: partitionedSource('() => -0', '{ A: (s) => { s.n = 1 } }'),
    events: [['a', 'A']],
    partitions: ['-0', '0'],
  },
  {
    what: 'partitionBy with an empty string',
    source: partitionedSource("() => ''", '{ A: () => {} }'),
    events: [['a', 'A']],
    faults: true,
  },
  {
    what: 'partitionBy that throws',
    source: partitionedSource("() => { throw new Error('x') }", '{ A: () => {} }'),
    events: [['a', 'A']],
    faults: true,
  },
  {
    what: 'partitionBy receiving the event without a partition',
    source: partitionedSource(
      '(e) => [e.partition, e.sequenceNumber, e.eventType, e.category.length > 1, e.body.n].join()',
      `{ A: (s, e) => { emit('OUT', 'In', { of: e.partition }) } }`,
    ),
    events: twoRoomEvents,
  },
  {
    what: 'linkTo',
    source: perStreamSource(`{ A: (s, e) => { linkTo('OUT', e) }, B: (s, e) => { linkTo('OUT', e, { why: 'x', n: 1 }) } }`),
    events: [
      ['a', 'A'],
      ['b', 'B'],
      ['a', 'B'],
    ],
  },
  { what: 'linkStreamTo', source: unpartitionedSource(`{ A: (s, e) => { linkStreamTo('OUT', e.streamId) } }`), events: twoRoomEvents },
  {
    what: 'copyTo, which does nothing, and log',
    source: perStreamSource(`{ A: (s, e) => { copyTo('OUT', e); log('x', { a: 1 }, null); log(); s.n = 1 } }`),
    events: twoRoomEvents,
  },
  {
    what: '$created, once for each partition',
    source: perStreamSource(`{
      $init: () => ({ n: 0 }),
      $created: (s, e) => { s.by = e.sequenceNumber; emit('OUT', 'Created', { category: e.category, type: e.eventType }); return { not: 'used' } },
      A: (s) => { s.n += 1; emit('OUT', 'A', { n: s.n }) },
    }`),
    events: twoRoomEvents,
  },
  {
    what: '$created and $init again after a null state',
    source: perStreamSource(
      `{ $init: () => ({ n: 0 }), $created: () => { emit('OUT', 'Created', {}) }, A: (s) => { emit('OUT', 'A', { s: JSON.stringify(s) }); return null } }`,
    ),
    events: ['-', ['a', 'A'], '-', ['a', 'A'], '-', ['b', 'A'], '-', ['a', 'A']],
  },
  {
    what: 'emit in $init',
    source: perStreamSource(`{ $init: () => { emit('OUT', 'Init', {}); return {} }, A: () => { emit('OUT', 'A', {}) } }`),
    events: twoRoomEvents,
    faults: true,
  },
  {
    what: '$deleted when nothing is deleted',
    source: perStreamSource(`{ $deleted: (s) => { emit('OUT', 'Deleted', {}) }, A: (s) => { s.n = (s.n || 0) + 1 } }`),
    events: twoRoomEvents,
  },
  {
    what: '$any',
    source: perStreamSource(
      `{ $any: (s, e) => { s[e.eventType] = (s[e.eventType] || 0) + 1; emit('OUT', 'Any', { type: e.eventType }) } }`,
    ),
    events: [
      ['a', 'A'],
      ['b', 'B'],
      ['a', 'ключ'],
      ['a', ' A'],
      ['a', 'A'],
    ],
  },
  {
    what: 'event types named after Object.prototype members',
    source: perStreamSource(`{ A: () => { emit('OUT', 'A', {}) }, constructor: () => { emit('OUT', 'constructor', {}) } }`),
    events: [
      ['a', 'toString'],
      ['a', 'constructor'],
      ['a', 'hasOwnProperty'],
      ['a', 'a'],
      ['a', 'A'],
    ],
  },
  {
    what: 'a number as the state, by partition',
    source: perStreamSource('{ $init: () => 5, A: (s, e) => s + e.data.n }'),
    events: twoRoomEvents,
  },
  {
    what: 'a number as the state and the result',
    source: `${unpartitionedSource('{ $init: () => 5, A: (s, e) => s + e.data.n }')}.outputState()`,
    events: twoRoomEvents,
  },
  {
    what: 'an array as the state',
    source: perStreamSource('{ $init: () => [], A: (s, e) => { s.push(e.data.n) } }'),
    events: twoRoomEvents,
  },
  { what: 'a boolean as the state', source: perStreamSource('{ $init: () => false, A: (s) => !s }'), events: twoRoomEvents },
  { what: "the event's body as the state", source: perStreamSource('{ A: (s, e) => e.data }'), events: twoRoomEvents },
  {
    what: 'a string as the state',
    source: perStreamSource("{ $init: () => 'x', A: (s) => s + 'y' }"),
    events: [['a', 'A'], '-', ['b', 'A'], '-', ['a', 'A']],
    faults: true,
  },
  {
    what: 'outputState with partitions',
    source: `${perStreamSource(`{ $init: () => ({ n: 0 }), A: (s, e) => { s.n += e.data.n; emit('OUT', 'A', {}) } }`)}.outputState()`,
    events: twoRoomEvents,
  },
  {
    what: 'transformBy and filterBy',
    source: `${unpartitionedSource('{ A: (s, e) => { s.n = e.data.n } }')}.transformBy((s) => ({ d: s.n * 2 })).filterBy((r) => r.d > 2 ? true : 'almost')`,
    events: twoRoomEvents,
  },
  createStateCase('undefined', 'undefined'),
  createStateCase('a date', 'new Date(0)'),
  createStateCase('an invalid date', 'new Date(NaN)'),
  createStateCase('-0', '-0'),
  createStateCase('unicode', "'Zoë 管理员 😀 \\u2028'"),
  createStateCase('half a surrogate pair', "'a\\ud83d'"),
  createStateCase('a big integer', '12345678901234567890n'),
  createStateCase('large and small numbers', '[1e21, 1e20, 1e-7, 1e-6, 2 ** 53, 0.1 + 0.2, 1.7976931348623157e308]'),
  createStateCase('a map, a set, a promise', "[new Map([['a', 1]]), new Set([1]), Promise.resolve(1)]"),
  createStateCase('an error', "new Error('x')"),
  createStateCase('a regular expression', '/a/g'),
  createStateCase('a sparse array', '[1, , undefined, 3]'),
  createStateCase('inherited properties', 'Object.create({ inherited: 1 })'),
  createStateCase('numeric keys', '({ b: 1, 10: 1, 2: 1, a: 1 })'),
  createStateCase('nested undefined', '({ a: undefined, b: { c: undefined, d: null } })'),
  createFaultCase('a state that holds NaN', 's.v = [{ n: NaN }]'),
  createFaultCase('a state that holds a symbol', "s.v = Symbol('x')"),
  createFaultCase('emit with a string as the body', "emit('OUT', 'A', 'text')"),
  createFaultCase('emit with undefined as metadata', "emit('OUT', 'A', {}, undefined)"),
  createFaultCase('linkTo with undefined as metadata', "linkTo('OUT', e, undefined)"),
  createFaultCase('linkStreamTo with three arguments', "linkStreamTo('OUT', 'x', {})"),
  createFaultCase('a blank type', "emit('OUT', ' ', {})"),
  {
    what: 'emit with five arguments, which ignores the metadata',
    source: perStreamSource(`{ A: () => { emit('OUT', 'A', {}, { m: 1 }, 1) } }`),
    events: twoRoomEvents,
  },
  {
    what: 'correlation',
    source: perStreamSource(
      `{ A: () => { emit('OUT', 'A', {}) }, B: () => { emit('OUT', 'B', {}, { $correlationId: 'own', $causedBy: 'me' }) } }`,
    ),
    events: ['x', '', null, 7, { a: 1 }].flatMap(($correlationId) =>
      (['A', 'B'] as const).map((type) => ['a', type, {}, { $correlationId, $causationId: 'c' }] as const),
    ),
  },
]
