import { describe, expect, it } from 'vitest'
import { project } from './run.js'

const recordEventTypes = '.when({ $any: function (s, e) { s.seen = (s.seen || []).concat(e.eventType) } })'

describe('EventStoreDB compatibility: the event source of a projection', () => {
  it('matches the fromCategory argument exactly against the stream name up to the first dash', () => {
    const run = project(`fromCategory('room')${recordEventTypes}`)
    run.feed(
      { stream: 'room-a-b', type: 'A' },
      { stream: 'rooms-a', type: 'B' },
      { stream: 'roomHistory-a', type: 'C' },
      { stream: 'room', type: 'D' },
    )
    expect(run.getState()).toEqual({ seen: ['A'] })
  })

  it('delivers only events from the streams passed to fromStream() or fromStreams()', () => {
    const singleStreamRun = project(`fromStream('room-a')${recordEventTypes}`)
    singleStreamRun.feed({ stream: 'room-a', type: 'A' }, { stream: 'room-ab', type: 'B' })
    expect(singleStreamRun.getState()).toEqual({ seen: ['A'] })
    const multiStreamRun = project(`fromStreams(['a-1', 'b-1'])${recordEventTypes}`)
    multiStreamRun.feed({ stream: 'a-1', type: 'A' }, { stream: 'b-1', type: 'B' }, { stream: 'c-1', type: 'C' })
    expect(multiStreamRun.getState()).toEqual({ seen: ['A', 'B'] })
  })

  it('accepts multiple categories as an array or as separate arguments', () => {
    for (const names of [`['a', 'b']`, `'a', 'b'`]) {
      const run = project(`fromCategory(${names})${recordEventTypes}`)
      run.feed({ stream: 'a-1', type: 'A' }, { stream: 'b-1', type: 'B' }, { stream: 'c-1', type: 'C' })
      expect(run.getState()).toEqual({ seen: ['A', 'B'] })
    }
  })

  it('delivers events from all non-system streams when the projection uses fromAll()', () => {
    const run = project(`fromAll()${recordEventTypes}`)
    run.feed({ stream: 'a-1', type: 'A' }, { stream: '$settings', type: 'B' }, { stream: 'plain', type: 'C' })
    expect(run.getState()).toEqual({ seen: ['A', 'C'] })
  })

  it('ignores events that have no handler, without creating a partition', () => {
    const run = project(`fromAll().foreachStream().when({ A: function (s) { s.a = 1 } })`)
    run.feed({ stream: 'x-1', type: 'B' }, { stream: 'x-2', type: 'A' })
    expect([...run.partitions.keys()]).toEqual(['x-2'])
  })
})

describe('EventStoreDB compatibility: the event object', () => {
  const event = { stream: 'room-1', type: 'A', id: 'e-1', data: { x: 1 }, metadata: { m: 2 } }

  it("exposes the event's identifiers and its raw and parsed body and metadata", () => {
    const run = project(`fromCategory('room').foreachStream().when({ A: function (s, e) {
      return { partition: e.partition, streamId: e.streamId, eventId: e.eventId, eventType: e.eventType, sequenceNumber: e.sequenceNumber,
        isJson: e.isJson, category: e.category, bodyRaw: e.bodyRaw, metadataRaw: e.metadataRaw, body: e.body, same: e.body === e.data, metadata: e.metadata }
    } })`)
    run.feed(event)
    expect(run.getState('room-1')).toEqual({
      partition: 'room-1',
      streamId: 'room-1',
      eventId: 'e-1',
      eventType: 'A',
      sequenceNumber: 0,
      isJson: true,
      category: 'room',
      bodyRaw: '{"x":1}',
      metadataRaw: '{"m":2}',
      body: { x: 1 },
      same: true,
      metadata: { m: 2 },
    })
  })

  it('has a null category if the projection reads several categories or uses fromAll()', () => {
    for (const sourceCall of [`fromCategory('room', 'b')`, 'fromAll()']) {
      const run = project(`${sourceCall}.when({ A: function (s, e) { s.category = e.category } })`)
      run.feed(event)
      expect(run.getState()).toEqual({ category: null })
    }
  })

  it('is read-only', () => {
    const run = project(
      `fromAll().when({ A: function (s, e) { e.eventType = 'Z'; e.body = null; s.type = e.eventType; s.body = e.body } })`,
    )
    run.feed(event)
    expect(run.getState()).toEqual({ type: 'A', body: { x: 1 } })
  })

  it("parses the body inside the projection's VM context, so that instanceof works", () => {
    const run = project(`fromAll().when({ A: function (s, e) { s.array = e.body.list instanceof Array } })`)
    run.feed({ ...event, data: { list: [1] } })
    expect(run.getState()).toEqual({ array: true })
  })

  it.each(['created', 'linkMetadata', 'linkMetadataRaw'])('throws on access to the unsupported property %s', (name) => {
    const run = project(`fromAll().when({ A: function (s, e) { s.x = e.${name} } })`)
    expect(() => run.feed(event)).toThrow(`event.${name}`)
  })
})
