import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { feedStart, createFeed, type FeedFilter } from '../src/index.js'
import { parseStream, locateOrThrow, readPages, buildEvent, appendEvents } from './fixtures.js'

const types = ['OwnerChanged', 'RoomUpdated', 'RequestAccepted']
const filters = fc.record(
  { types: fc.subarray(types, { minLength: 1 }), roomId: fc.constantFrom('0', '1', 'nobody') },
  { requiredKeys: [] },
) as fc.Arbitrary<FeedFilter>

/** A sequence of actions: write a room event, write an event to another stream, or pause so that the readers can catch up. */
const actions = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.record({ room: fc.constantFrom('0', '1', '2'), type: fc.constantFrom(...types, 'Foreign') }) },
    fc.constant('elsewhere' as const),
    fc.constant('rest' as const),
  ),
  { maxLength: 60 },
)
/** `chunksPerConnection` lists how many chunks a reader receives before each reconnect. `delayTicks` is its delay per chunk, in event loop iterations. */
const readers = fc.array(
  fc.record({ filter: filters, chunksPerConnection: fc.array(fc.integer({ min: 1, max: 4 })), delayTicks: fc.nat({ max: 5 }) }),
  {
    minLength: 1,
    maxLength: 4,
  },
)

const waitForTicks = async (count: number): Promise<void> => {
  for (let n = 0; n < count; n += 1) {
    await new Promise((resolve) => setImmediate(resolve))
  }
}

describe('the feed', () => {
  it('delivers each matching event once and in order, even to slow or reconnecting readers', async () => {
    await fc.assert(
      fc.property(actions, readers, fc.integer({ min: 1, max: 8 }), async (steps, readerConfigs, maxEntries) => {
        const store = createMemoryStore()
        const feed = createFeed({ store, maxEntries, heartbeatMs: 5 })
        const writtenEvents: { id: string; room: string; type: string }[] = []
        const getExpectedIds = ({ types: filterTypes = types, roomId }: FeedFilter) =>
          writtenEvents
            .filter(({ type, room }) => filterTypes.includes(type) && (roomId === undefined || room === roomId))
            .map(({ id }) => id)
        const testEnd = new AbortController()

        const idsByReader: string[][] = readerConfigs.map(() => [])
        const runReader = async ({ filter, chunksPerConnection, delayTicks }: (typeof readerConfigs)[number], index: number) => {
          const receivedIds = idsByReader[index]!
          let lastCursor = 'start'
          for (const chunkLimit of [...chunksPerConnection, Infinity]) {
            const connection = new AbortController()
            let chunkCount = 0
            const from = await locateOrThrow(feed, lastCursor)
            for await (const bytes of feed.follow({ from, filter, signal: AbortSignal.any([connection.signal, testEnd.signal]) })) {
              await waitForTicks(delayTicks)
              for (const { data } of parseStream(bytes.toString())) {
                receivedIds.push(data.id)
              }
              lastCursor = [...bytes.toString().matchAll(/^id: (.*)$/gm)].at(-1)?.[1] ?? lastCursor
              if ((chunkCount += 1) === chunkLimit) {
                break
              }
            }
            connection.abort()
          }
        }
        const readerTasks = readerConfigs.map(runReader)
        for (const action of steps) {
          if (action === 'rest') {
            await waitForTicks(10)
          } else if (action === 'elsewhere') {
            await appendEvents(store, 'callbackQuarantine-x', buildEvent('CallbackQuarantined'))
          } else {
            const event = buildEvent(action.type)
            await appendEvents(store, `room-${action.room}`, event)
            writtenEvents.push({ id: event.id, ...action })
          }
        }
        const isComplete = () => readerConfigs.every(({ filter }, index) => idsByReader[index]!.length >= getExpectedIds(filter).length)
        for (const deadline = Date.now() + 60_000; !isComplete() && Date.now() < deadline;) {
          await waitForTicks(10)
        }
        // Allow time for any unexpected extra event to arrive.
        await waitForTicks(50)
        testEnd.abort()
        await Promise.all(readerTasks)
        for (const [index, receivedIds] of idsByReader.entries()) {
          expect(receivedIds).toEqual(getExpectedIds(readerConfigs[index]!.filter))
        }
        for (const { filter } of readerConfigs) {
          for (const limit of [1, 3, 500]) {
            expect((await readPages(feed, feedStart, filter, limit)).map(({ id }) => id)).toEqual(getExpectedIds(filter))
          }
        }
        feed.stop()
      }),
      { numRuns: 60 },
    )
  })
})
