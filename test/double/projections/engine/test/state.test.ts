import { describe, expect, it } from 'vitest'
import { project } from './run.js'

const a = { stream: 'room-a' }
const b = { stream: 'room-b' }
const projectPerStream = (handlers: string, options = {}) => project(`fromCategory('room').foreachStream().when(${handlers})`, options)

describe('EventStoreDB compatibility: the projection state', () => {
  it('starts as an empty object if there is no $init handler', () => {
    const run = projectPerStream('{ Happened: function (s) { s.was = JSON.stringify(s) } }')
    run.feed(a)
    expect(run.getState('room-a')).toEqual({ was: '{}' })
  })

  it('starts with the result of $init in each partition', () => {
    const run = projectPerStream('{ $init: function () { return { n: 10 } }, Happened: function (s) { s.n += 1 } }')
    run.feed(a, a, b)
    expect([run.getState('room-a'), run.getState('room-b')]).toEqual([{ n: 12 }, { n: 11 }])
  })

  it('keeps the mutated state when the handler returns undefined', () => {
    const run = projectPerStream('{ Happened: function (s) { s.n = 1 } }')
    run.feed(a)
    expect(run.getState('room-a')).toEqual({ n: 1 })
  })

  it("is replaced by the handler's return value unless that is undefined", () => {
    const run = projectPerStream('{ Happened: function (s) { s.n = 1; return { other: 2 } } }')
    run.feed(a)
    expect(run.getState('room-a')).toEqual({ other: 2 })
  })

  it('stays null after a handler returns null, and is reinitialized only after a partition switch', () => {
    const handlers = `{ $init: function () { return { fresh: true } }, ToNull: function () { return null }, Look: function (s) { return { saw: s } } }`
    const samePartitionRun = projectPerStream(handlers)
    samePartitionRun.feed({ ...a, type: 'ToNull' }, { ...a, type: 'Look' })
    expect(samePartitionRun.getState('room-a')).toEqual({ saw: null })
    const switchedPartitionRun = projectPerStream(handlers)
    switchedPartitionRun.feed({ ...a, type: 'ToNull' }, { ...b, type: 'Look' }, { ...a, type: 'Look' })
    expect(switchedPartitionRun.getState('room-a')).toEqual({ saw: { fresh: true } })
  })

  const dateHandlers = `{ Begin: function (s) { s.at = new Date(0); s.gone = undefined }, Look: function (s) { s.kind = typeof s.at; s.has = 'gone' in s } }`
  it('is not serialized between consecutive events of the same partition', () => {
    const run = projectPerStream(dateHandlers)
    run.feed({ ...a, type: 'Begin' }, { ...a, type: 'Look' })
    expect(run.getState('room-a')).toMatchObject({ kind: 'object', has: true })
  })

  it('is restored from JSON after a partition switch', () => {
    const run = projectPerStream(dateHandlers)
    run.feed({ ...a, type: 'Begin' }, { ...b, type: 'Begin' }, { ...a, type: 'Look' })
    expect(run.getState('room-a')).toMatchObject({ kind: 'object', at: {}, has: false })
  })

  it('is restored from JSON after a restart', () => {
    const run = projectPerStream(dateHandlers)
    run.feed({ ...a, type: 'Begin' })
    run.restart()
    run.feed({ ...a, type: 'Look' })
    expect(run.getState('room-a')).toMatchObject({ kind: 'object', at: {}, has: false })
  })

  it('stores a BigInt as a string and a Promise as {}', () => {
    const run = project(`fromAll().when({ Happened: function (s) { s.big = 12345678901234567890n; s.later = Promise.resolve(1) } })`)
    run.feed({})
    expect(run.getState()).toEqual({ big: '12345678901234567890', later: {} })
  })

  it.each(['NaN', 'Infinity', '-Infinity'])('causes a projection fault if a nested property is %s', (value) => {
    const run = project(`fromAll().when({ Happened: function (s) { s.deep = [{ n: ${value} }] } })`)
    expect(() => run.feed({})).toThrow(`state holds ${value} at n`)
  })

  it.each([
    ['function', 'function () {}'],
    ['symbol', 'Symbol()'],
  ])('causes a projection fault if it contains a %s, which cannot be restored from JSON', (kind, value) => {
    const run = project(`fromAll().when({ Happened: function (s) { s.x = ${value} } })`)
    expect(() => run.feed({})).toThrow(`state holds a ${kind} at x`)
  })

  it('stays separate for each partition, even if there are more partitions than fit in the cache', () => {
    const run = projectPerStream('{ Happened: function (s) { s.n = (s.n || 0) + 1 } }', { hotPartitions: 2 })
    const streams = Array.from({ length: 10 }, (_, i) => ({ stream: `room-${i}` }))
    run.feed(...streams)
    run.feed(...streams)
    expect(streams.map(({ stream }) => run.getState(stream))).toEqual(streams.map(() => ({ n: 2 })))
  })
})

describe('EventStoreDB compatibility: the $created handler', () => {
  const handlers = `{ $init: function () { return {} }, $created: function (s, e) { s.by = e.eventId; emit('begun', 'Begun', { of: e.partition }); return { not: 'used' } },
    Happened: function (s) { emit('begun', 'Handled', {}) } }`

  it('runs once per partition before the event handler, and its return value is ignored', () => {
    const run = projectPerStream(handlers)
    run.feed({ ...a, id: 'e-1' }, { ...a, id: 'e-2' }, { ...b, id: 'e-3' }, { ...a, id: 'e-4' })
    expect(run.getState('room-a')).toEqual({ by: 'e-1' })
    expect(run.emitted.map(({ type }) => type)).toEqual(['Begun', 'Handled', 'Handled', 'Begun', 'Handled', 'Handled'])
  })

  it('does not run again after a restart', () => {
    const run = projectPerStream(handlers)
    run.feed(a)
    run.restart()
    run.feed(a)
    expect(run.emitted.map(({ type }) => type)).toEqual(['Begun', 'Handled', 'Handled'])
  })
})

describe('EventStoreDB compatibility: a partitioned projection', () => {
  it('accepts a string or number from partitionBy, and skips the event for any other value', () => {
    const run = project(
      `fromAll().partitionBy(function (e) { return e.body.key }).when({ Happened: function (s, e) { s.partition = e.partition } })`,
    )
    run.feed(
      { data: { key: 'k' } },
      { data: { key: 7 } },
      { data: {} },
      { data: { key: null } },
      { data: { key: true } },
      { data: { key: {} } },
    )
    expect([...run.partitions.keys()]).toEqual(['k', '7'])
    expect(run.getState('7')).toEqual({ partition: '7' })
  })

  it('uses the stream name as the partition with foreachStream', () => {
    const run = projectPerStream('{ Happened: function (s, e) { s.partition = e.partition } }')
    run.feed({ stream: 'room-x-y' })
    expect(run.getState('room-x-y')).toEqual({ partition: 'room-x-y' })
  })
})

describe('EventStoreDB compatibility: a running projection', () => {
  it('faults when a handler throws, and reports the error and the event', () => {
    const run = project(`fromAll().when({ Happened: function () { null.x } })`)
    expect(() => run.feed({ stream: 'room-9' })).toThrow(/TypeError: .*event 0@room-9, Happened/)
  })

  it('aborts a handler that runs longer than 250 ms', () => {
    const run = project(`fromAll().when({ Happened: function () { while (true) {} } })`)
    expect(() => run.feed({})).toThrow(/took more than 250 ms/)
  })

  it('does not count time spent waiting for the CPU toward the handler timeout', () => {
    const waitBuffer = new Int32Array(new SharedArrayBuffer(4))
    const blockThread = (): void => void Atomics.wait(waitBuffer, 0, 0, 150)
    const run = project(`fromAll().when({ Happened: function (s) { log('a'); log('b'); s.done = true } })`, { onLog: blockThread })
    run.feed({})
    expect(run.getState()).toEqual({ done: true })
  })
})
