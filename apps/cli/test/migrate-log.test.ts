import { setImmediate as nextRound } from 'node:timers/promises'
import { beforeEach, describe, expect, it } from 'vitest'
import type { EventStore, RecordedEvent } from '#store'
import { createMemoryStore } from '../../../libs/store/test/support/memory-store.js'
import { findCopyObstacle } from '../../../libs/store/src/eventstoredb/appending/copy-obstacle.js'
import { batchByStream, migrateLog } from '../src/migrate/migrate-log.js'
import { createTestEvent, readLogContent, withoutProgress, appendToStreams } from './migrate-fixture.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const interleavedStreams = ['room-a', 'room-b', 'room-a', 'erasures', 'room-a', 'room-a', 'room-b']

describe('migrateLog', () => {
  let source: EventStore
  let target: EventStore
  beforeEach(async () => {
    source = createMemoryStore()
    target = createMemoryStore()
    await appendToStreams(source, interleavedStreams)
  })

  const copyFirst = async (count: number, change: (event: RecordedEvent) => Partial<RecordedEvent> = () => ({})) => {
    for await (const event of source.readAll({ limit: count })) {
      const { stream, id, type, data, metadata } = { ...event, ...change(event) }
      await target.append(stream, [{ id, type, data, metadata }], 'any')
    }
  }

  it('verifies an empty source and leaves the target empty', async () => {
    const result = await migrateLog(createMemoryStore(), target, withoutProgress)
    expect(result).toMatchObject({ found: 0, copied: 0, difference: undefined, source: { count: 0 } })
    expect(await readLogContent(target)).toEqual([])
  })

  it('reports 100% progress at the end of the copy and verification steps', async () => {
    const steps: Record<string, readonly [done: number, of: number]> = {}
    await migrateLog(source, target, async (name, total, task) => {
      let done = 0
      const result = await task((count = 1) => void (done += count))
      if (total !== undefined) {
        steps[name] = [done, total]
      }
      return result
    })
    expect(steps).toEqual({ Copying: [7, 7], Verifying: [14, 14] })
  })

  it('verifies the copy again on a second run without writing any events', async () => {
    const first = await migrateLog(source, target, withoutProgress)
    const head = await target.head()
    expect(await migrateLog(source, target, withoutProgress)).toEqual({ ...first, found: 7, copied: 0 })
    expect(await target.head()).toBe(head)
  })

  it('verifies what it copied from a source that keeps growing, and counts the rest without heartbeats', async () => {
    const result = await migrateLog(source, target, async (name, _total, task) => {
      await appendToStreams(source, name === 'Copying' || name === 'Verifying' ? ['room-a', 'instances'] : [])
      return task(() => undefined)
    })
    expect(result).toMatchObject({ copied: 7, remaining: 2, difference: undefined })
    expect(await migrateLog(source, target, withoutProgress)).toMatchObject({ copied: 4, remaining: 0 })
  })

  it('copies only the new events on a second run', async () => {
    await migrateLog(source, target, withoutProgress)
    await appendToStreams(source, ['room-c', 'room-a'])
    expect(await migrateLog(source, target, withoutProgress)).toMatchObject({ found: 7, copied: 2, difference: undefined })
    expect(await readLogContent(target)).toEqual(await readLogContent(source))
  })

  it.each([
    ['id', () => ({ id: '00000000-0000-4000-8000-000000000000' })],
    ['type', () => ({ type: 'Forged' })],
    ['data', () => ({ data: { n: -1 } })],
    ['metadata', ({ metadata }: RecordedEvent) => ({ metadata: { ...metadata, recordedAt: '1999-01-01T00:00:00.000Z' } })],
    ['stream', () => ({ stream: 'room-z' })],
  ] as const)('reports the mismatch and writes nothing when an event in the target has a different %s value', async (field, change) => {
    await copyFirst(3, (event) => (event.position === 3n ? change(event) : {}))
    const before = await readLogContent(target)
    const migration = migrateLog(source, target, withoutProgress)
    await expect(migration).rejects.toThrow(/^The target contains ledger events that do not match the source.*Event 3 of the log/)
    await expect(migration).rejects.toThrow(new RegExp(`room-a revision 1.*different: .*${field}`))
    expect(await readLogContent(target)).toEqual(before)
  })

  it.each(['room-of-others', 'room-a', 'auditAccess'])('rejects a target with an extra event in %s', async (stream) => {
    await migrateLog(source, target, withoutProgress)
    await appendToStreams(target, [stream])
    await expect(migrateLog(source, target, withoutProgress)).rejects.toThrow(
      /Event 8 of the log: the target has RoomUpdated.*source has ended/,
    )
  })

  it('rejects a target with the same events in a different order', async () => {
    const events: RecordedEvent[] = []
    for await (const event of source.readAll()) {
      events.push(event)
    }
    for (const { stream, id, type, data, metadata } of [events[1]!, events[0]!]) {
      await target.append(stream, [{ id, type, data, metadata }], 'any')
    }
    await expect(migrateLog(source, target, withoutProgress)).rejects.toThrow(/Event 1 of the log/)
  })

  it('stops if a service writes to the target during the copy', async () => {
    const concurrentlyWrittenStore: EventStore = {
      ...target,
      append: async (stream, events, expected) => {
        if (expected === 1) {
          await appendToStreams(target, [stream])
        }
        return target.append(stream, events, expected)
      },
    }
    await expect(migrateLog(source, concurrentlyWrittenStore, withoutProgress)).rejects.toThrow(
      /room-a: the target has 3 events, but only 2 were copied/,
    )
  })

  it.each([
    ['loses its salt', ({ recordedAt }: RecordedEvent['metadata']) => ({ recordedAt: recordedAt! })],
    ['gets a new timestamp', (metadata: RecordedEvent['metadata']) => ({ ...metadata, recordedAt: 'now' })],
  ])('fails verification and reports the first difference if the metadata of a copied event %s', async (_, corrupt) => {
    const corruptingStore: EventStore = {
      ...target,
      append: (stream, events, expected) =>
        target.append(
          stream,
          events.map((event) => (event.data['n'] === 4 ? { ...event, metadata: corrupt(event.metadata) } : event)),
          expected,
        ),
    }
    const result = await migrateLog(source, corruptingStore, withoutProgress)
    expect(result.difference).toMatch(/Event 5 of the log.*room-a revision 2.*different: metadata/)
    expect(result.source.sha256).not.toBe(result.target.sha256)
  })

  it('fails verification if the target loses an event', async () => {
    const lossyStore: EventStore = withRawView({
      ...target,
      async *readAll(options) {
        for await (const event of target.readAll(options)) {
          if (event.stream !== 'erasures') {
            yield event
          }
        }
      },
    })
    const result = await migrateLog(source, lossyStore, withoutProgress)
    expect([result.source.count, result.target.count]).toEqual([7, 6])
    expect(result.difference).toMatch(/Event 4 of the log/)
  })

  it('allows copying unrelated streams into a store that already contains a ledger', async () => {
    const notesStore = createMemoryStore()
    await appendToStreams(notesStore, ['notes-a', 'notes-b'])
    await migrateLog(source, target, withoutProgress)
    expect(await migrateLog(notesStore, target, withoutProgress)).toMatchObject({ copied: 2, difference: undefined })
  })

  it('fails if the source is empty but the target already contains ledger events', async () => {
    await expect(migrateLog(createMemoryStore(), source, withoutProgress)).rejects.toThrow(/Event 1 of the log.*source has ended/)
  })

  it('stops if a stream was previously deleted in the target', async () => {
    const append: EventStore['append'] = async (...append) => {
      const result = await target.append(...append)
      return result.ok ? { ...result, revision: result.revision + 7 } : result
    }
    await expect(migrateLog(source, { ...target, append }, withoutProgress)).rejects.toThrow(
      'Stream room-a was previously deleted in the target.',
    )
  })

  it('preserves the order even if the target would reorder concurrent appends', async () => {
    let appendCount = 0
    const reorderingStore: EventStore = {
      ...target,
      append: async (...args) => {
        // The first append of each pair takes longer than the second.
        for (let rounds = (appendCount++ + 1) % 2; rounds > 0; rounds -= 1) {
          await nextRound()
        }
        return target.append(...args)
      },
    }
    await appendToStreams(source, ['room-c', 'room-d', 'room-e', 'room-f'])
    expect(await migrateLog(source, reorderingStore, withoutProgress)).toMatchObject({ difference: undefined })
    expect(await readLogContent(target)).toEqual(await readLogContent(source))
  })

  it("fails when the source's earliest events were deleted and the loss is unacknowledged", async () => {
    const truncatedStore: EventStore = withRawView({ ...source, readAll: (options = {}) => source.readAll({ ...options, after: 1n }) })
    await expect(migrateLog(truncatedStore, target, withoutProgress)).rejects.toThrow(
      /Nothing was written.*revision 0 of room-a.*POST \/v1\/audit\/restores/,
    )
  })

  it.each([
    ['a system stream name', '$settings', createTestEvent(0), /names that begin with \$/],
    ['a system event type', 'room-x', createTestEvent(0, { type: '$>' }), /names that begin with \$/],
    ['an ID that is not a UUID', 'room-x', createTestEvent(0, { id: 'e-1' }), /lowercase UUIDs.*revision 0 of stream room-x: e-1/],
    ['an uppercase UUID', 'room-x', createTestEvent(0, { id: 'AAAAAAAA-0000-4000-8000-000000000000' }), /lowercase UUIDs/],
  ])('rejects %s before writing anything to EventStoreDB', async (_, stream, event, message) => {
    await source.append(stream, [event], 'any')
    await expect(migrateLog(source, { ...target, findCopyObstacle }, withoutProgress)).rejects.toThrow(message)
    expect(await readLogContent(target)).toEqual([])
  })

  it('includes the stream name in the error when an event is too large for the target', async () => {
    const sizeLimitedStore: EventStore = { ...target, append: () => Promise.reject(new RangeError('above the size limit')) }
    await expect(migrateLog(source, sizeLimitedStore, withoutProgress)).rejects.toThrow(
      'Stream room-a, from revision 0: above the size limit',
    )
  })

  it('does not copy streams that projections emitted', async () => {
    await appendToStreams(source, ['roomHistory-a', 'ownerTrail-a'])
    await appendToStreams(target, ['roomHistory-a'])
    expect(await migrateLog(source, target, withoutProgress)).toMatchObject({ copied: 7, difference: undefined })
  })
})

describe('batchByStream', () => {
  async function* generateLog(streams: readonly string[], size = 1): AsyncGenerator<RecordedEvent> {
    const revisions = new Map<string, number>()
    for (const [n, stream] of streams.entries()) {
      const revision = (revisions.get(stream) ?? -1) + 1
      revisions.set(stream, revision)
      yield { ...createTestEvent(n, { data: { text: 'x'.repeat(size) } }), stream, revision, position: BigInt(n) }
    }
  }
  const describeBatches = async (log: AsyncIterable<RecordedEvent>) => {
    const descriptions: string[] = []
    for await (const batch of batchByStream(log)) {
      descriptions.push(`${batch[0]!.stream} ${batch.length}`)
    }
    return descriptions
  }

  it('batches only consecutive events of one stream, to preserve the log order', async () => {
    expect(await describeBatches(generateLog(interleavedStreams))).toEqual([
      'room-a 1',
      'room-b 1',
      'room-a 1',
      'erasures 1',
      'room-a 2',
      'room-b 1',
    ])
  })

  it('limits each batch to the maximum event count and size of a single append', async () => {
    expect(await describeBatches(generateLog(Array.from({ length: 1_200 }, () => 'room-a')))).toEqual([
      'room-a 500',
      'room-a 500',
      'room-a 200',
    ])
    expect(await describeBatches(generateLog(['room-a', 'room-a', 'room-a'], 250_000))).toEqual(['room-a 2', 'room-a 1'])
    expect(await describeBatches(generateLog(['room-a', 'room-a'], 900_000))).toEqual(['room-a 1', 'room-a 1'])
  })
})
