import { randomUUID } from 'node:crypto'
import { ANY, NO_STREAM, STREAM_EXISTS, type AppendExpectedRevision, type EventData } from '@eventstore/db-client'
import { describe, expect, it } from 'vitest'
import { esdbTestServers, logTestedServers } from '../test-servers.js'
import { useRawClient, createClientEvent, createUniqueStreamName } from './raw-client.js'

logTestedServers('EventStoreDB fidelity')

const ok = (nextExpectedRevision: bigint) => ({ success: true, nextExpectedRevision })
const conflict = (streamName: string, expectedVersion: AppendExpectedRevision, actualVersion: bigint | 'no_stream') => ({
  error: 'wrong-expected-version',
  streamName,
  expectedVersion,
  actualVersion,
})

describe.each(esdbTestServers)('appending on $name', (engine) => {
  const { append, readNumbers, client } = ((rawClient) => ({ ...rawClient, client: () => rawClient.client }))(useRawClient(engine))

  describe.each(['batch', 'classic'] as const)('with the %s protocol', (protocol) => {
    it('enforces each kind of expected revision, and reports the actual revision on a conflict', async () => {
      const stream = createUniqueStreamName()
      expect(await append(stream, [createClientEvent()], STREAM_EXISTS, protocol)).toEqual(conflict(stream, STREAM_EXISTS, 'no_stream'))
      expect(await append(stream, [createClientEvent()], 0n, protocol)).toEqual(conflict(stream, 0n, 'no_stream'))
      expect(await append(stream, [createClientEvent(0), createClientEvent(1)], NO_STREAM, protocol)).toEqual(ok(1n))
      expect(await append(stream, [createClientEvent()], NO_STREAM, protocol)).toEqual(conflict(stream, NO_STREAM, 1n))
      expect(await append(stream, [createClientEvent()], 0n, protocol)).toEqual(conflict(stream, 0n, 1n))
      expect(await append(stream, [createClientEvent()], 5n, protocol)).toEqual(conflict(stream, 5n, 1n))
      expect(await append(stream, [createClientEvent(2)], 1n, protocol)).toEqual(ok(2n))
      expect(await append(stream, [createClientEvent(3)], STREAM_EXISTS, protocol)).toEqual(ok(3n))
      expect(await append(stream, [createClientEvent(4)], ANY, protocol)).toEqual(ok(4n))
      expect(await readNumbers(stream)).toEqual([0, 1, 2, 3, 4])
    })

    it('acknowledges a retry with the original result, and writes nothing', async () => {
      const stream = createUniqueStreamName()
      const events = [createClientEvent(0), createClientEvent(1)]
      await append(stream, events, NO_STREAM, protocol)
      await append(stream, [createClientEvent(2)], ANY, protocol)
      expect(await append(stream, events, NO_STREAM, protocol)).toEqual(ok(1n))
      expect(await append(stream, events, ANY, protocol)).toEqual(ok(1n))
      expect(await append(stream, events, STREAM_EXISTS, protocol)).toEqual(ok(1n))
      expect(await append(stream, events.slice(1), 0n, protocol)).toEqual(ok(1n))
      expect(await append(stream, events.slice(0, 1), NO_STREAM, protocol)).toEqual(ok(0n))
      expect(await readNumbers(stream)).toEqual([0, 1, 2])
    })

    it('appends an event with a duplicate ID if the expected revision matches the current revision', async () => {
      const stream = createUniqueStreamName()
      const existingEvent = createClientEvent(7)
      await append(stream, [existingEvent], NO_STREAM, protocol)
      expect(await append(stream, [existingEvent], 0n, protocol)).toEqual(ok(1n))
      expect(await readNumbers(stream)).toEqual([7, 7])
    })

    it('acknowledges a retry that has the same ID but different data, and keeps the original data', async () => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      await append(stream, [createClientEvent(1, id)], NO_STREAM, protocol)
      expect(await append(stream, [createClientEvent(2, id)], NO_STREAM, protocol)).toEqual(ok(0n))
      expect(await readNumbers(stream)).toEqual([1])
    })

    it.each([
      ['a known ID followed by a new one', NO_STREAM, (knownId: string) => [createClientEvent(0, knownId), createClientEvent(1)]],
      ['a new ID followed by a known one', NO_STREAM, (knownId: string) => [createClientEvent(1), createClientEvent(0, knownId)]],
      ['a known ID followed by a new one', ANY, (knownId: string) => [createClientEvent(0, knownId), createClientEvent(1)]],
    ] as const)('reports a conflict for %s (expected revision: %s)', async (_, expected, createEvents) => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      await append(stream, [createClientEvent(0, id)], NO_STREAM, protocol)
      expect(await append(stream, createEvents(id), expected, protocol)).toEqual(conflict(stream, expected, 0n))
    })

    it('writes both events when the expected revision is "any" and a new event is followed by a duplicate', async () => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      await append(stream, [createClientEvent(0, id)], NO_STREAM, protocol)
      expect(await append(stream, [createClientEvent(1), createClientEvent(0, id)], ANY, protocol)).toEqual(ok(2n))
      expect(await readNumbers(stream)).toEqual([0, 1, 0])
    })

    it('accepts an ID that exists in another stream', async () => {
      const [firstStream, secondStream] = [createUniqueStreamName(), createUniqueStreamName()]
      const id = randomUUID()
      await append(firstStream, [createClientEvent(0, id)], ANY, protocol)
      expect(await append(secondStream, [createClientEvent(0, id)], ANY, protocol)).toEqual(ok(0n))
    })

    it('writes both events if one append contains the same ID twice', async () => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      expect(await append(stream, [createClientEvent(0, id), createClientEvent(1, id)], NO_STREAM, protocol)).toEqual(ok(1n))
    })

    it('rejects more than 1 MiB of data with an error that names the limit', async () => {
      const stream = createUniqueStreamName()
      const createLargeEvent = (bytes: number) =>
        ({ ...createClientEvent(), data: { text: 'x'.repeat(bytes - '{"text":""}'.length) } }) as EventData
      expect(await append(stream, [createLargeEvent(1_048_577)], ANY, protocol)).toEqual({
        error: 'maximum-append-size-exceeded',
        maxAppendSize: 1_048_576,
      })
      expect(await append(stream, [createLargeEvent(524_288), createLargeEvent(524_289)], ANY, protocol)).toMatchObject({
        error: 'maximum-append-size-exceeded',
      })
      expect(await append(stream, [createLargeEvent(1_048_576)], NO_STREAM, protocol)).toEqual(ok(0n))
    })

    it('does not count metadata toward the size limit', async () => {
      const stream = createUniqueStreamName()
      const eventWithMetadata = { ...createClientEvent(), metadata: { text: 'x'.repeat(1_100_000) } }
      expect(await append(stream, [eventWithMetadata], NO_STREAM, protocol)).toEqual(ok(0n))
    })

    it('accepts 5,000 small events in one append', async () => {
      const stream = createUniqueStreamName()
      const events = Array.from({ length: 5_000 }, (_, n) => createClientEvent(n))
      expect(await append(stream, events, NO_STREAM, protocol)).toEqual(ok(4_999n))
    })

    it('checks the expected revision and writes nothing if the append has no events', async () => {
      const stream = createUniqueStreamName()
      await append(stream, [createClientEvent()], NO_STREAM, protocol)
      expect(await append(stream, [], 0n, protocol)).toMatchObject(ok(0n))
      expect(await append(stream, [], NO_STREAM, protocol)).toEqual(conflict(stream, NO_STREAM, 0n))
    })
  })

  it('returns the same log position for an append and its retry, and the commit and prepare positions are equal', async () => {
    const stream = createUniqueStreamName()
    const events = [createClientEvent(0), createClientEvent(1), createClientEvent(2)]
    const first = await client().appendToStream(stream, events, { expectedRevision: NO_STREAM })
    const retry = await client().appendToStream(stream, events, { expectedRevision: NO_STREAM })
    const positions: unknown[] = []
    for await (const { event } of client().readStream(stream)) {
      positions.push(event?.position)
    }
    expect(first.position?.commit).toBe(first.position?.prepare)
    expect(positions.at(-1)).toEqual(first.position)
    expect(retry.position).toEqual(first.position)
    expect(new Set(positions.map((position) => (position as { commit: bigint }).commit)).size).toBe(3)
  })

  it('returns no position for a retried append if the original event has been truncated from the stream', async () => {
    const stream = createUniqueStreamName()
    const first = createClientEvent(0)
    await append(stream, [first], NO_STREAM)
    await append(stream, [createClientEvent(1)], 0n)
    await client().setStreamMetadata(stream, { maxCount: 1 })
    const retry = await client().appendToStream(stream, first, { expectedRevision: NO_STREAM })
    expect(retry).toEqual({ success: true, nextExpectedRevision: 0n, position: undefined })
  })

  it('rejects an empty stream name', async () => {
    expect(await append('', [createClientEvent()], ANY, 'batch')).toEqual({ error: 'unknown' })
    expect(await append('', [createClientEvent()], ANY, 'classic')).toEqual({ error: 'unknown' })
  })
})
