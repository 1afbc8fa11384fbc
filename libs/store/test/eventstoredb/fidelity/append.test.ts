import { randomUUID } from 'node:crypto'
import { ANY, NO_STREAM, STREAM_EXISTS, type AppendExpectedRevision, type EventData } from '@eventstore/db-client'
import { describe, expect, it } from 'vitest'
import { esdbTestServers, logTestedServers } from '../test-servers.js'
import { useRawClient, createClientEvent, createUniqueStreamName } from './raw-client.js'

logTestedServers('EventStoreDB fidelity')

const ok = (nextExpectedRevision: bigint) => ({ success: true, nextExpectedRevision })
const wrong = (streamName: string, expectedVersion: AppendExpectedRevision, actualVersion: bigint | 'no_stream') => ({
  error: 'wrong-expected-version',
  streamName,
  expectedVersion,
  actualVersion,
})

describe.each(esdbTestServers)('appending on $name', (engine) => {
  const { append, numbers, client } = ((bare) => ({ ...bare, client: () => bare.client }))(useRawClient(engine))

  describe.each(['batch', 'classic'] as const)('with the %s protocol', (path) => {
    it('enforces each kind of expected revision, and reports the actual revision on a conflict', async () => {
      const stream = createUniqueStreamName()
      expect(await append(stream, [createClientEvent()], STREAM_EXISTS, path)).toEqual(wrong(stream, STREAM_EXISTS, 'no_stream'))
      expect(await append(stream, [createClientEvent()], 0n, path)).toEqual(wrong(stream, 0n, 'no_stream'))
      expect(await append(stream, [createClientEvent(0), createClientEvent(1)], NO_STREAM, path)).toEqual(ok(1n))
      expect(await append(stream, [createClientEvent()], NO_STREAM, path)).toEqual(wrong(stream, NO_STREAM, 1n))
      expect(await append(stream, [createClientEvent()], 0n, path)).toEqual(wrong(stream, 0n, 1n))
      expect(await append(stream, [createClientEvent()], 5n, path)).toEqual(wrong(stream, 5n, 1n))
      expect(await append(stream, [createClientEvent(2)], 1n, path)).toEqual(ok(2n))
      expect(await append(stream, [createClientEvent(3)], STREAM_EXISTS, path)).toEqual(ok(3n))
      expect(await append(stream, [createClientEvent(4)], ANY, path)).toEqual(ok(4n))
      expect(await numbers(stream)).toEqual([0, 1, 2, 3, 4])
    })

    it('acknowledges a retry with the original result, and writes nothing', async () => {
      const stream = createUniqueStreamName()
      const events = [createClientEvent(0), createClientEvent(1)]
      await append(stream, events, NO_STREAM, path)
      await append(stream, [createClientEvent(2)], ANY, path)
      expect(await append(stream, events, NO_STREAM, path)).toEqual(ok(1n))
      expect(await append(stream, events, ANY, path)).toEqual(ok(1n))
      expect(await append(stream, events, STREAM_EXISTS, path)).toEqual(ok(1n))
      expect(await append(stream, events.slice(1), 0n, path)).toEqual(ok(1n))
      expect(await append(stream, events.slice(0, 1), NO_STREAM, path)).toEqual(ok(0n))
      expect(await numbers(stream)).toEqual([0, 1, 2])
    })

    it('appends an event with a duplicate ID if the expected revision matches the current revision', async () => {
      const stream = createUniqueStreamName()
      const known = createClientEvent(7)
      await append(stream, [known], NO_STREAM, path)
      expect(await append(stream, [known], 0n, path)).toEqual(ok(1n))
      expect(await numbers(stream)).toEqual([7, 7])
    })

    it('acknowledges a retry that has the same ID but different data, and keeps the original data', async () => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      await append(stream, [createClientEvent(1, id)], NO_STREAM, path)
      expect(await append(stream, [createClientEvent(2, id)], NO_STREAM, path)).toEqual(ok(0n))
      expect(await numbers(stream)).toEqual([1])
    })

    it.each([
      ['a known ID followed by a new one', NO_STREAM, (a: string) => [createClientEvent(0, a), createClientEvent(1)]],
      ['a new ID followed by a known one', NO_STREAM, (a: string) => [createClientEvent(1), createClientEvent(0, a)]],
      ['a known ID followed by a new one', ANY, (a: string) => [createClientEvent(0, a), createClientEvent(1)]],
    ] as const)('reports a conflict for %s (expected revision: %s)', async (_, expected, make) => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      await append(stream, [createClientEvent(0, id)], NO_STREAM, path)
      expect(await append(stream, make(id), expected, path)).toEqual(wrong(stream, expected, 0n))
    })

    it('writes both events when the expected revision is "any" and a new event is followed by a duplicate', async () => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      await append(stream, [createClientEvent(0, id)], NO_STREAM, path)
      expect(await append(stream, [createClientEvent(1), createClientEvent(0, id)], ANY, path)).toEqual(ok(2n))
      expect(await numbers(stream)).toEqual([0, 1, 0])
    })

    it('accepts an ID that exists in another stream', async () => {
      const [one, other] = [createUniqueStreamName(), createUniqueStreamName()]
      const id = randomUUID()
      await append(one, [createClientEvent(0, id)], ANY, path)
      expect(await append(other, [createClientEvent(0, id)], ANY, path)).toEqual(ok(0n))
    })

    it('writes both events if one append contains the same ID twice', async () => {
      const stream = createUniqueStreamName()
      const id = randomUUID()
      expect(await append(stream, [createClientEvent(0, id), createClientEvent(1, id)], NO_STREAM, path)).toEqual(ok(1n))
    })

    it('rejects more than 1 MiB of data with an error that names the limit', async () => {
      const stream = createUniqueStreamName()
      const large = (bytes: number) => ({ ...createClientEvent(), data: { text: 'x'.repeat(bytes - '{"text":""}'.length) } }) as EventData
      expect(await append(stream, [large(1_048_577)], ANY, path)).toEqual({
        error: 'maximum-append-size-exceeded',
        maxAppendSize: 1_048_576,
      })
      expect(await append(stream, [large(524_288), large(524_289)], ANY, path)).toMatchObject({ error: 'maximum-append-size-exceeded' })
      expect(await append(stream, [large(1_048_576)], NO_STREAM, path)).toEqual(ok(0n))
    })

    it('does not count metadata toward the size limit', async () => {
      const stream = createUniqueStreamName()
      const withMetadata = { ...createClientEvent(), metadata: { text: 'x'.repeat(1_100_000) } }
      expect(await append(stream, [withMetadata], NO_STREAM, path)).toEqual(ok(0n))
    })

    it('accepts 5,000 small events in one append', async () => {
      const stream = createUniqueStreamName()
      const many = Array.from({ length: 5_000 }, (_, n) => createClientEvent(n))
      expect(await append(stream, many, NO_STREAM, path)).toEqual(ok(4_999n))
    })

    it('checks the expected revision and writes nothing if the append has no events', async () => {
      const stream = createUniqueStreamName()
      await append(stream, [createClientEvent()], NO_STREAM, path)
      expect(await append(stream, [], 0n, path)).toMatchObject(ok(0n))
      expect(await append(stream, [], NO_STREAM, path)).toEqual(wrong(stream, NO_STREAM, 0n))
    })
  })

  it('returns the same log position for an append and its retry, and the commit and prepare positions are equal', async () => {
    const stream = createUniqueStreamName()
    const events = [createClientEvent(0), createClientEvent(1), createClientEvent(2)]
    const first = await client().appendToStream(stream, events, { expectedRevision: NO_STREAM })
    const again = await client().appendToStream(stream, events, { expectedRevision: NO_STREAM })
    const positions: unknown[] = []
    for await (const { event } of client().readStream(stream)) {
      positions.push(event?.position)
    }
    expect(first.position?.commit).toBe(first.position?.prepare)
    expect(positions.at(-1)).toEqual(first.position)
    expect(again.position).toEqual(first.position)
    expect(new Set(positions.map((position) => (position as { commit: bigint }).commit)).size).toBe(3)
  })

  it('returns no position for a retried append if the original event has been truncated from the stream', async () => {
    const stream = createUniqueStreamName()
    const first = createClientEvent(0)
    await append(stream, [first], NO_STREAM)
    await append(stream, [createClientEvent(1)], 0n)
    await client().setStreamMetadata(stream, { maxCount: 1 })
    const again = await client().appendToStream(stream, first, { expectedRevision: NO_STREAM })
    expect(again).toEqual({ success: true, nextExpectedRevision: 0n, position: undefined })
  })

  it('rejects an empty stream name', async () => {
    expect(await append('', [createClientEvent()], ANY, 'batch')).toEqual({ error: 'unknown' })
    expect(await append('', [createClientEvent()], ANY, 'classic')).toEqual({ error: 'unknown' })
  })
})
