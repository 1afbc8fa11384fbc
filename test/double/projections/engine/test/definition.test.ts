import { describe, expect, it } from 'vitest'
import { project } from './run.js'

describe('EventStoreDB compatibility: the projection compiler', () => {
  it('removes the functions that define a projection from the global scope once the script has run', () => {
    const run = project(`fromAll().when({ Happened: function (s, e) {
      s.types = [typeof fromAll, typeof fromStream, typeof fromStreams, typeof fromCategory, typeof fromCategories, typeof options, typeof on_event, typeof on_any]
    }})`)
    run.feed({})
    expect(run.getState()).toEqual({ types: Array(8).fill('undefined') })
  })

  it('makes emit(), linkTo(), linkStreamTo(), and copyTo() available only in handlers, and log() available everywhere', () => {
    const run = project(`var before = [typeof emit, typeof linkTo, typeof linkStreamTo, typeof copyTo, typeof log]
      fromAll().when({ Happened: function (s, e) {
        s.before = before
        s.after = [typeof emit, typeof linkTo, typeof linkStreamTo, typeof copyTo, typeof log]
      }})`)
    run.feed({})
    expect(run.getState()).toEqual({ before: [...Array(4).fill('undefined'), 'function'], after: Array(5).fill('function') })
  })

  it.each([
    ['foreachStream after fromStream', `fromStream('a').foreachStream().when({ A: function () {} })`],
    ['foreachStream after fromStreams', `fromStreams(['a', 'b']).foreachStream().when({ A: function () {} })`],
    [
      'foreachStream after several categories (which count as several streams)',
      `fromCategory('a', 'b').foreachStream().when({ A: function () {} })`,
    ],
    ['outputState right after foreachStream', `fromAll().foreachStream().outputState()`],
    ['partitionBy after foreachStream', `fromAll().foreachStream().partitionBy(function () {})`],
    ['when after when', `fromAll().when({ A: function () {} }).when({ A: function () {} })`],
    ['transformBy before when', `fromAll().transformBy(function () {})`],
  ])('does not allow %s', (_, source) => {
    expect(() => project(source)).toThrow(/is not a function/)
  })

  it.each([
    [
      `fromAll().foreachStream().when({ A: function () {} }).transformBy(function (s) { return s }).filterBy(function () { return true }).outputState()`,
    ],
    [`fromAll().outputState().transformBy(function (s) { return s }); on_any(function () {})`],
    [`fromCategory('a').partitionBy(function (e) { return 1 }).when({ A: function () {} }).outputState()`],
  ])('accepts the method chain %s', (source) => {
    expect(() => project(source)).not.toThrow()
  })

  it('treats on_event() and on_any() as equivalent to when()', () => {
    const onEventRun = project(`fromAll(); on_event('Happened', function (s) { s.n = (s.n || 0) + 1 })`)
    onEventRun.feed({}, { type: 'Other' })
    expect(onEventRun.getState()).toEqual({ n: 1 })
    const onAnyRun = project(`fromAll(); on_any(function (s) { s.n = (s.n || 0) + 1 })`)
    onAnyRun.feed({}, { type: 'Other' })
    expect(onAnyRun.getState()).toEqual({ n: 2 })
  })

  it('rejects $any combined with named handlers, in either order', () => {
    expect(() => project(`fromAll().when({ $any: function () {}, A: function () {} })`)).toThrow(/\$any cannot be combined with/)
    expect(() => project(`fromAll().when({ A: function () {}, $any: function () {} })`)).toThrow(/\$any cannot be combined with/)
  })

  it('allows the $init and $created handlers to be combined with an $any handler', () => {
    expect(() =>
      project(`fromAll().when({ $init: function () { return {} }, $created: function () {}, $any: function () {} })`),
    ).not.toThrow()
  })

  it('allows a $deleted handler only in a projection that uses foreachStream()', () => {
    expect(() => project(`fromAll().foreachStream().when({ A: function () {}, $deleted: function () {} })`)).not.toThrow()
    expect(() => project(`fromAll().when({ A: function () {}, $deleted: function () {} })`)).toThrow(/foreachStream/)
  })

  it('rejects an unknown option, as EventStoreDB does', () => {
    expect(() => project(`options({ surprise: 1 }); fromAll().when({ A: function () {} })`)).toThrow('Unrecognized option: surprise')
  })

  it('accepts an option that is set to its default value, and treats option names as case-insensitive', () => {
    expect(() => project(`options({ $INCLUDELINKS: false, biState: false }); fromAll().when({ A: function () {} })`)).not.toThrow()
  })

  it('rejects a script that does not parse, has no event source, or throws', () => {
    expect(() => project('fromAll(')).toThrow(/SyntaxError/)
    expect(() => project('var x = 1')).toThrow(/no source/)
    expect(() => project(`throw new Error('no luck')`)).toThrow('no luck')
  })

  it('aborts a definition phase that runs longer than 500 ms', () => {
    expect(() => project('while (true) {}')).toThrow(/500 ms/)
  })

  it('does not expose eval, the Function constructor, require, timers, or console', () => {
    expect(() => project(`eval('1')`)).toThrow(/EvalError/)
    expect(() => project(`new Function('return 1')()`)).toThrow(/EvalError/)
    const run = project(`var types = [typeof require, typeof process, typeof setTimeout, typeof console, typeof fetch]
      fromAll().when({ Happened: function (s) { s.types = types } })`)
    run.feed({})
    expect(run.getState()).toEqual({ types: Array(5).fill('undefined') })
  })
})

describe('an unsupported projection definition', () => {
  it.each([
    ['options({ biState: true })', /biState/],
    ['options({ reorderEvents: true })', /reorderEvents/],
    ['options({ processingLag: 500 })', /processingLag/],
    ['options({ $includeLinks: true })', /\$includeLinks/],
    [`options({ resultStreamName: 'x' })`, /resultStreamName/],
    ['fromAll().when({ $initShared: function () { return {} } })', /\$initShared/],
    [`fromAll().when({ A: function () {} }).outputTo('x')`, /outputTo/],
    [`fromAll().when({ $init: function () {}, $created: function () {} })`, /no handler for any event/],
    [`fromStream('$ce-room').when({ A: function () {} })`, /system streams/],
    ['fromAll().outputState()', /without when/],
    [`fromAll().when({ A: function () {} }); fromStream('x')`, /one source/],
  ])('is rejected with a specific error: %s', (source, message) => {
    expect(() => project(source)).toThrow(message)
  })
})
