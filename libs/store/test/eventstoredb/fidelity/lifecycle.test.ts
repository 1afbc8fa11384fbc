import { ANY, BACKWARDS, END, NO_STREAM, START, STREAM_EXISTS, type AppendExpectedRevision } from '@eventstore/db-client'
import { describe, expect, it } from 'vitest'
import { esdbTestServers } from '../test-servers.js'
import { useRawClient, createClientEvent, captureOutcome, createUniqueStreamName } from './raw-client.js'

const ok = (nextExpectedRevision: bigint) => ({ success: true, nextExpectedRevision })
const conflict = (streamName: string, expectedVersion: bigint | string, actualVersion: bigint) => ({
  error: 'wrong-expected-version',
  streamName,
  expectedVersion,
  actualVersion,
})
const notFoundError = (streamName: string) => ({ error: 'stream-not-found', streamName })
const deletedError = (streamName: string) => ({ error: 'stream-deleted', streamName })
const createEvents = (count: number) => Array.from({ length: count }, (_, n) => createClientEvent(n))

describe.each(esdbTestServers)('the stream lifecycle on $name', (engine) => {
  const raw = useRawClient(engine)
  const createStream = async (count: number): Promise<string> => {
    const stream = createUniqueStreamName()
    await raw.append(stream, createEvents(count), NO_STREAM)
    return stream
  }

  describe('a soft delete', () => {
    it('hides the stream from readers, but lets the next append continue from the last revision', async () => {
      const stream = await createStream(3)
      expect(await captureOutcome(raw.client.deleteStream(stream))).toMatchObject({ position: { commit: expect.any(BigInt) } })
      expect(await raw.readNumbers(stream)).toEqual(notFoundError(stream))
      expect(await raw.append(stream, [createClientEvent(3)], STREAM_EXISTS)).toEqual(deletedError(stream))
      expect(await raw.append(stream, [createClientEvent(3)], 1n)).toEqual(conflict(stream, 1n, 2n))
      expect(await raw.append(stream, [createClientEvent(3)], NO_STREAM)).toEqual(ok(3n))
      expect(await raw.readNumbers(stream)).toEqual([3])
      expect(await raw.append(stream, [createClientEvent(4)], 3n)).toEqual(ok(4n))
    })

    it.each<AppendExpectedRevision>([ANY, 2n])(
      'allows the stream to be recreated by an append with expected revision %s',
      async (expected) => {
        const stream = await createStream(3)
        await raw.client.deleteStream(stream)
        expect(await raw.append(stream, [createClientEvent(3)], expected)).toEqual(ok(3n))
        expect(await raw.readNumbers(stream)).toEqual([3])
        expect(await raw.client.getStreamMetadata(stream)).toMatchObject({ metadata: { truncateBefore: 3 } })
      },
    )

    it('is undone by a metadata write, which recreates the stream with no events', async () => {
      const stream = await createStream(2)
      await raw.client.deleteStream(stream)
      await raw.client.setStreamMetadata(stream, { mine: 'yes' })
      expect(await raw.readNumbers(stream)).toEqual([])
      expect(await raw.client.getStreamMetadata(stream)).toMatchObject({ metadata: { mine: 'yes', truncateBefore: 2 } })
    })

    it('fails with a conflict if the expected revision is wrong or the stream does not exist', async () => {
      const stream = await createStream(3)
      const missingStream = createUniqueStreamName()
      expect(await captureOutcome(raw.client.deleteStream(stream, { expectedRevision: 1n }))).toEqual(conflict(stream, 1n, 2n))
      expect(await captureOutcome(raw.client.deleteStream(missingStream))).toEqual(conflict(missingStream, -2n, -1n))
      expect(await captureOutcome(raw.client.deleteStream(stream, { expectedRevision: 2n }))).toHaveProperty('position')
    })

    it('succeeds on a stream that is already deleted', async () => {
      const stream = await createStream(1)
      await raw.client.deleteStream(stream)
      expect(await captureOutcome(raw.client.deleteStream(stream))).toHaveProperty('position')
    })
  })

  describe('a tombstone', () => {
    it('blocks all reads, appends, deletes, and metadata access', async () => {
      const stream = await createStream(2)
      expect(await captureOutcome(raw.client.tombstoneStream(stream))).toHaveProperty('position')
      expect(await raw.readNumbers(stream)).toEqual(deletedError(stream))
      for (const protocol of ['batch', 'classic'] as const) {
        expect(await raw.append(stream, [createClientEvent()], ANY, protocol)).toEqual(deletedError(stream))
      }
      expect(await captureOutcome(raw.client.deleteStream(stream))).toEqual(deletedError(stream))
      expect(await captureOutcome(raw.client.tombstoneStream(stream))).toEqual(deletedError(stream))
      expect(await captureOutcome(raw.client.getStreamMetadata(stream))).toEqual(deletedError(`$$${stream}`))
      expect(await captureOutcome(raw.client.setStreamMetadata(stream, { maxCount: 1 }))).toEqual(deletedError(`$$${stream}`))
    })

    it('can be written for a stream that never existed', async () => {
      const stream = createUniqueStreamName()
      expect(await captureOutcome(raw.client.tombstoneStream(stream, { expectedRevision: NO_STREAM }))).toHaveProperty('position')
      expect(await raw.append(stream, [createClientEvent()], NO_STREAM)).toEqual(deletedError(stream))
      const otherStream = createUniqueStreamName()
      expect(await captureOutcome(raw.client.tombstoneStream(otherStream, { expectedRevision: 5n }))).toEqual(
        conflict(otherStream, 5n, -1n),
      )
    })
  })

  describe('metadata', () => {
    it('contains only the stream name by default, and can be read back once it is set', async () => {
      const stream = await createStream(1)
      expect(await raw.client.getStreamMetadata(stream)).toEqual({ streamName: stream })
      const metadata = { maxCount: 5, maxAge: 60, cacheControl: 7, mine: { a: 1 }, acl: { readRoles: ['x'], writeRoles: ['$all'] } }
      await raw.client.setStreamMetadata(stream, metadata)
      const result = await raw.client.getStreamMetadata(stream)
      expect(result.metadata).toEqual(metadata)
      const [metadataEvent] = await raw.read(`$$${stream}`)
      // The client calls this value a revision, but it is actually a position.
      expect(result.metastreamRevision).toBe(metadataEvent?.event?.position?.commit)
    })

    it('makes an empty stream satisfy the expected revision STREAM_EXISTS, although reads report the stream as missing', async () => {
      const stream = createUniqueStreamName()
      await raw.client.setStreamMetadata(stream, { maxCount: 3 })
      expect(await raw.readNumbers(stream)).toEqual(notFoundError(stream))
      expect(await raw.append(stream, [createClientEvent()], STREAM_EXISTS)).toEqual(ok(0n))
    })

    it('limits reads in both directions to the last $maxCount events', async () => {
      const stream = await createStream(5)
      await raw.client.setStreamMetadata(stream, { maxCount: 2 })
      expect(await raw.readNumbers(stream)).toEqual([3, 4])
      expect(await raw.readNumbers(stream, { maxCount: 1 })).toEqual([3])
      expect(await raw.readNumbers(stream, { direction: BACKWARDS, fromRevision: END })).toEqual([4, 3])
      expect(await raw.readNumbers(stream, { direction: BACKWARDS, fromRevision: 1n })).toEqual([])
      await raw.append(stream, [createClientEvent(5)], ANY)
      expect(await raw.readNumbers(stream)).toEqual([4, 5])
    })

    it('hides events before the truncation point ($tb), and keeps the stream readable even if all events are hidden', async () => {
      const stream = await createStream(5)
      await raw.client.setStreamMetadata(stream, { truncateBefore: 3 })
      expect(await raw.readNumbers(stream)).toEqual([3, 4])
      await raw.client.setStreamMetadata(stream, { truncateBefore: 99 })
      expect(await raw.readNumbers(stream)).toEqual([])
      expect(await raw.append(stream, [createClientEvent(5)], 4n)).toEqual(ok(5n))
      expect(await raw.readNumbers(stream)).toEqual([])
    })

    it('keeps only the latest version in the metadata stream', async () => {
      const stream = await createStream(1)
      for (const maxCount of [1, 2, 3]) {
        await raw.client.setStreamMetadata(stream, { maxCount })
      }
      const metadataEvents = await raw.read(`$$${stream}`, { fromRevision: START })
      expect(metadataEvents.map(({ event }) => [event?.revision, event?.type, event?.data])).toEqual([[2n, '$metadata', { $maxCount: 3 }]])
    })
  })
})
