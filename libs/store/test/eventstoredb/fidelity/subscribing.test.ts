import {
  ANY,
  END,
  eventTypeFilter,
  excludeSystemEvents,
  jsonEvent,
  NO_STREAM,
  START,
  streamNameFilter,
  type AllStreamResolvedEvent,
  type AllStreamSubscription,
  type Position,
  type StreamSubscription,
} from '@eventstore/db-client'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { esdbTestServers } from '../test-servers.js'
import { useRawClient, describeError, createClientEvent, createUniqueStreamName } from './raw-client.js'

const createEvents = (count: number, from = 0) => Array.from({ length: count }, (_, n) => createClientEvent(from + n))
const timeoutMs = 60_000

/** Collects a subscription's confirmations, errors, and events in one list. */
const recordSubscription = (source: StreamSubscription | AllStreamSubscription) => {
  // The cast is safe, because the two kinds of subscription differ only in the type of their events.
  const subscription = source as AllStreamSubscription
  const seen: unknown[] = []
  const positions: (Position | undefined)[] = []
  subscription
    .on('confirmation', () => void seen.push('confirmed'))
    .on('error', (error: Error) => void seen.push(describeError(error)))
    .on('data', ({ event, link }: AllStreamResolvedEvent) => {
      seen.push((event?.data as { n?: number } | undefined)?.n ?? event?.type ?? link?.type)
      positions.push(event?.position)
    })
  onTestFinished(() => subscription.unsubscribe())
  const until = (count: number) => vi.waitFor(() => (expect(seen.length).toBeGreaterThanOrEqual(count), seen), timeoutMs)
  return { seen, positions, until }
}

describe.each(esdbTestServers)('subscribing on $name', (engine) => {
  const raw = useRawClient(engine)
  let stream = ''
  afterEach(() => (stream = ''))
  const createStream = async (count: number): Promise<string> => {
    stream = createUniqueStreamName()
    await raw.append(stream, createEvents(count), NO_STREAM)
    return stream
  }

  describe('to a stream', () => {
    it('confirms the subscription, catches up, and continues with live events', async () => {
      const stream = await createStream(100)
      const { until } = recordSubscription(raw.client.subscribeToStream(stream))
      await until(101)
      await raw.append(stream, createEvents(2, 100), 99n)
      expect(await until(103)).toEqual(['confirmed', ...Array.from({ length: 102 }, (_, n) => n)])
    })

    it('starts after the given revision, or with live events when starting from the end', async () => {
      const stream = await createStream(5)
      const catchUp = recordSubscription(raw.client.subscribeToStream(stream, { fromRevision: 2n }))
      const live = recordSubscription(raw.client.subscribeToStream(stream, { fromRevision: END }))
      await live.until(1)
      await catchUp.until(3)
      await raw.append(stream, createEvents(1, 5), 4n)
      expect(await catchUp.until(4)).toEqual(['confirmed', 3, 4, 5])
      expect(await live.until(2)).toEqual(['confirmed', 5])
    })

    it('waits for a stream that does not exist yet', async () => {
      stream = createUniqueStreamName()
      const { until } = recordSubscription(raw.client.subscribeToStream(stream))
      await until(1)
      await raw.append(stream, createEvents(1), NO_STREAM)
      expect(await until(2)).toEqual(['confirmed', 0])
    })

    it('fails with stream-deleted if the stream is tombstoned before or during the subscription', async () => {
      const stream = await createStream(1)
      const before = recordSubscription(raw.client.subscribeToStream(stream))
      await before.until(2)
      await raw.client.tombstoneStream(stream)
      const deletedError = { error: 'stream-deleted', streamName: stream }
      await vi.waitFor(() => expect(before.seen.at(-1)).toEqual(deletedError), timeoutMs)
      const after = recordSubscription(raw.client.subscribeToStream(stream))
      await vi.waitFor(() => expect(after.seen.at(-1)).toEqual(deletedError), timeoutMs)
    })

    it('delivers the original events of a category when links are resolved', async () => {
      const stream = await createStream(3)
      // The $by_category projection exists on a new server, but is not running.
      await raw.client.enableProjection('$by_category')
      const { until } = recordSubscription(raw.client.subscribeToStream(`$ce-${stream.split('-')[0]}`, { resolveLinkTos: true }))
      await until(4)
      await raw.append(stream, createEvents(1, 3), 2n)
      expect(await until(5)).toEqual(['confirmed', 0, 1, 2, 3])
    })

    it('replays only the last $maxCount past events, but delivers all live events', async () => {
      const stream = await createStream(5)
      await raw.client.setStreamMetadata(stream, { maxCount: 2 })
      const { until } = recordSubscription(raw.client.subscribeToStream(stream))
      await until(3)
      await raw.append(stream, createEvents(4, 5), 4n)
      expect(await until(7)).toEqual(['confirmed', 3, 4, 5, 6, 7, 8])
    })
  })

  describe('to the log', () => {
    const createPrefixFilter = (stream: string) => streamNameFilter({ prefixes: [stream] })

    it.each([
      ['a stream name prefix', (stream: string) => createPrefixFilter(stream)],
      ['a stream name pattern', (stream: string) => streamNameFilter({ regex: `^${stream}$` })],
    ])('filters both past and live events by %s', async (_, filter) => {
      const stream = await createStream(40)
      const { until } = recordSubscription(raw.client.subscribeToAll({ filter: filter(stream) }))
      await until(41)
      await raw.append(createUniqueStreamName(), createEvents(2), ANY)
      await raw.append(stream, createEvents(2, 40), 39n)
      expect(await until(43)).toEqual(['confirmed', ...Array.from({ length: 42 }, (_, n) => n)])
    })

    it('filters by event type', async () => {
      const type = `T${crypto.randomUUID()}`
      const stream = await createStream(2)
      const { until } = recordSubscription(raw.client.subscribeToAll({ filter: eventTypeFilter({ prefixes: [type] }) }))
      await raw.append(stream, [jsonEvent({ type: `${type}Suffix`, data: { n: 7 } }), createClientEvent(8)], ANY)
      await raw.append(stream, [jsonEvent({ type, data: { n: 9 } })], ANY)
      expect(await until(3)).toEqual(['confirmed', 7, 9])
    })

    it('starts after the given position', async () => {
      const stream = await createStream(3)
      const [, second] = await raw.read(stream)
      const { until } = recordSubscription(
        raw.client.subscribeToAll({ fromPosition: second!.event!.position!, filter: createPrefixFilter(stream) }),
      )
      await until(2)
      await raw.append(stream, createEvents(1, 3), 2n)
      expect(await until(3)).toEqual(['confirmed', 2, 3])
    })

    it('delivers only live events when starting from the end', async () => {
      const stream = await createStream(3)
      const { until } = recordSubscription(raw.client.subscribeToAll({ fromPosition: END, filter: createPrefixFilter(stream) }))
      await until(1)
      await raw.append(stream, createEvents(2, 3), 2n)
      expect(await until(3)).toEqual(['confirmed', 3, 4])
    })

    it('omits link events when system events are excluded', async () => {
      const stream = await createStream(1)
      const from = (await raw.read(stream))[0]!.event!.position!
      const names = new Set<string>()
      const subscription = raw.client.subscribeToAll({ fromPosition: from, filter: excludeSystemEvents() })
      subscription.on('data', ({ event }: AllStreamResolvedEvent) => void names.add(event!.streamId + event!.type))
      onTestFinished(() => subscription.unsubscribe())
      await raw.client.setStreamMetadata(stream, { maxCount: 9 })
      await raw.append(stream, [createClientEvent(1)], 0n)
      await vi.waitFor(() => expect(names).toContain(`${stream}Counted`), timeoutMs)
      expect([...names].filter((name) => name.includes('$>'))).toEqual([])
    })

    it('reports checkpoints while scanning the log, and resumes from a checkpoint without gaps or duplicates', async () => {
      const checkpoints: Position[] = []
      const stream = createUniqueStreamName()
      const otherStream = createUniqueStreamName()
      await raw.append(otherStream, createEvents(200), NO_STREAM)
      const filter = streamNameFilter({
        prefixes: [stream],
        maxSearchWindow: 10,
        checkpointInterval: 2,
        checkpointReached: (_, position) => void checkpoints.push(position),
      })
      const first = recordSubscription(
        raw.client.subscribeToAll({ fromPosition: (await raw.read(otherStream))[0]!.event!.position!, filter }),
      )
      await first.until(1)
      await vi.waitFor(() => expect(checkpoints.length).toBeGreaterThanOrEqual(8), timeoutMs)
      const checkpointsAfterCatchUp = checkpoints.length
      for (let n = 0; n < 30; n += 1) {
        await raw.append(n % 10 === 9 ? stream : otherStream, [createClientEvent(n)], ANY)
      }
      await first.until(4)
      await vi.waitFor(() => expect(checkpoints.length).toBeGreaterThan(checkpointsAfterCatchUp), timeoutMs)
      const commits = checkpoints.map(({ commit }) => commit)
      expect(commits).toEqual(commits.toSorted((a, b) => (a < b ? -1 : 1)))

      const checkpoint = checkpoints[3]!
      const resumed = recordSubscription(raw.client.subscribeToAll({ fromPosition: checkpoint, filter: createPrefixFilter(stream) }))
      expect(await resumed.until(4)).toEqual(['confirmed', 9, 19, 29])
    })

    it('sends a confirmation and then events to an unfiltered subscription that starts at the beginning of the log', async () => {
      const { until } = recordSubscription(raw.client.subscribeToAll({ fromPosition: START }))
      await createStream(1)
      expect((await until(2))[0]).toBe('confirmed')
    })
  })
})
