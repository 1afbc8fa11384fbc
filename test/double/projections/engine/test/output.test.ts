import { describe, expect, it } from 'vitest'
import { project } from './run.js'

const projectWithHandler = (body: string, options = {}) => project(`fromAll().when({ Happened: function (s, e) { ${body} } })`, options)

describe('EventStoreDB compatibility: a projection that emits events', () => {
  it('writes the stream, type, body, and metadata passed to emit', () => {
    const run = projectWithHandler(`emit('out', 'Said', { a: e.body.a }, { extra: 1 })`)
    run.feed({ data: { a: [1] } })
    expect(run.emitted).toEqual([{ stream: 'out', type: 'Said', data: { a: [1] }, metadata: { extra: 1 } }])
  })

  it.each([
    [`emit('out', 'Said')`, /stream, type and body/],
    [`emit('out', 'Said', 'text')`, /object expected/],
    [`emit('out', 'Said', null)`, /object expected/],
    [`emit('out', 'Said', {}, 'text')`, /object expected/],
    [`emit(' ', 'Said', {})`, /not blank/],
    [`emit('out', 5, {})`, /event type/],
    [`emit('out', 'Said', { n: NaN })`, /NaN/],
    [`linkTo('out')`, /linkTo/],
    [`linkTo('out', {})`, /Invalid link to event/],
  ])('faults on %s', (call, message) => {
    expect(() => projectWithHandler(call).feed({})).toThrow(message)
  })

  it('writes a link event (type "$>") with the body "revision@stream" for linkTo()', () => {
    const run = projectWithHandler(`linkTo('out', e, { why: 'x' })`)
    run.feed({ stream: 'room-1' }, { stream: 'room-1' })
    expect(run.emitted.map(({ type, data, metadata }) => [type, data, metadata])).toEqual([
      ['$>', '0@room-1', { why: 'x' }],
      ['$>', '1@room-1', { why: 'x' }],
    ])
  })

  it('writes a stream link event (type "$@") for linkStreamTo(), which throws if called with three arguments', () => {
    const run = projectWithHandler(`linkStreamTo('out', e.streamId)`)
    run.feed({ stream: 'room-1' })
    expect(run.emitted).toMatchObject([{ stream: 'out', type: '$@', data: 'room-1' }])
    expect(() => projectWithHandler(`linkStreamTo('out', 'x', {})`).feed({})).toThrow(/two arguments/)
  })

  it('treats copyTo() as a no-op', () => {
    const run = projectWithHandler(`copyTo('out', e)`)
    run.feed({})
    expect(run.emitted).toEqual([])
  })

  it('passes log messages to the logger', () => {
    const run = projectWithHandler(`log('seen', { n: 1 })`)
    run.feed({})
    expect(run.logged).toEqual(['seen ,{"n":1}'])
  })

  it('faults if emit() is called while emitting is disabled, but still allows results to be written', () => {
    expect(() => projectWithHandler(`emit('out', 'Said', {})`, { emits: false }).feed({})).toThrow(/not allowed/)
    const run = project(`fromAll().when({ Happened: function (s) { s.n = 1 } }).outputState()`, { emits: false })
    run.feed({})
    expect(run.emitted).toHaveLength(1)
  })
})

describe('EventStoreDB compatibility: a projection that produces results', () => {
  it('writes a result only when it has changed, and writes it after any events that the handler emitted', () => {
    const run = project(`fromAll().when({ Set: function (s, e) { s.v = e.body.v; emit('out', 'Said', {}) } }).outputState()`)
    run.feed({ type: 'Set', data: { v: 1 } }, { type: 'Set', data: { v: 1 } }, { type: 'Set', data: { v: 2 } })
    expect(run.emitted.map(({ stream, type, data }) => [stream, type, data])).toEqual([
      ['out', 'Said', {}],
      ['$projections-p-result', 'Result', { v: 1 }],
      ['out', 'Said', {}],
      ['out', 'Said', {}],
      ['$projections-p-result', 'Result', { v: 2 }],
    ])
  })

  it("writes each partition's result to its own stream and links to it from the shared result stream", () => {
    const run = project(`fromAll().foreachStream().when({ Happened: function (s) { s.n = (s.n || 0) + 1 } }).outputState()`)
    run.feed({ stream: 'a' }, { stream: 'a' })
    expect(run.emitted.map(({ stream, type, data }) => [stream, type, data])).toEqual([
      ['$projections-p-partitions', '$partition', 'a'],
      ['$projections-p-a-result', 'Result', { n: 1 }],
      ['$projections-p-result', '$>', 'last@$projections-p-a-result'],
      ['$projections-p-a-result', 'Result', { n: 2 }],
      ['$projections-p-result', '$>', 'last@$projections-p-a-result'],
    ])
  })

  it('writes transformed results even if outputState() is not called, and removes results that no longer pass the filter', () => {
    const run = project(`fromAll().when({ Set: function (s, e) { s.v = e.body.v } })
      .transformBy(function (s) { return { doubled: s.v * 2 } }).filterBy(function (r) { return r.doubled > 2 ? true : 'almost' })`)
    run.feed(...[1, 2, 1, 1].map((v) => ({ type: 'Set', data: { v } })))
    expect(run.emitted.map(({ type, data }) => [type, data])).toEqual([
      ['Result', { doubled: 4 }],
      ['ResultRemoved', ''],
    ])
  })
})
