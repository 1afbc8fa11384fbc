import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createMemoryStore } from '../../store/test/memory-store.js'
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
/** `cuts` lists how many chunks a reader receives before each reconnect. `dawdles` is its delay per chunk, in event loop iterations. */
const readers = fc.array(fc.record({ filter: filters, cuts: fc.array(fc.integer({ min: 1, max: 4 })), dawdles: fc.nat({ max: 5 }) }), {
  minLength: 1,
  maxLength: 4,
})

const rounds = async (count: number): Promise<void> => {
  for (let n = 0; n < count; n += 1) {
    await new Promise((resolve) => setImmediate(resolve))
  }
}

describe('the feed', () => {
  it('delivers each matching event once and in order, even to slow or reconnecting readers', async () => {
    await fc.assert(
      fc.asyncProperty(actions, readers, fc.integer({ min: 1, max: 8 }), async (what, who, maxEntries) => {
        const store = createMemoryStore()
        const feed = createFeed({ store, maxEntries, heartbeatMs: 5 })
        const written: { id: string; room: string; type: string }[] = []
        const wantedBy = ({ types: wanted = types, roomId }: FeedFilter) =>
          written.filter(({ type, room }) => wanted.includes(type) && (roomId === undefined || room === roomId)).map(({ id }) => id)
        const over = new AbortController()

        const all: string[][] = who.map(() => [])
        const read = async ({ filter, cuts, dawdles }: (typeof who)[number], index: number) => {
          const got = all[index]!
          let last = 'start'
          for (const pieces of [...cuts, Infinity]) {
            const gone = new AbortController()
            let count = 0
            const from = await locateOrThrow(feed, last)
            for await (const bytes of feed.follow({ from, filter, signal: AbortSignal.any([gone.signal, over.signal]) })) {
              await rounds(dawdles)
              for (const { data } of parseStream(bytes.toString())) {
                got.push(data.id)
              }
              last = [...bytes.toString().matchAll(/^id: (.*)$/gm)].at(-1)?.[1] ?? last
              if ((count += 1) === pieces) {
                break
              }
            }
            gone.abort()
          }
        }
        const reading = who.map(read)
        for (const action of what) {
          if (action === 'rest') {
            await rounds(10)
          } else if (action === 'elsewhere') {
            await appendEvents(store, 'callbackQuarantine-x', buildEvent('CallbackQuarantined'))
          } else {
            const event = buildEvent(action.type)
            await appendEvents(store, `room-${action.room}`, event)
            written.push({ id: event.id, ...action })
          }
        }
        const isComplete = () => who.every(({ filter }, index) => all[index]!.length >= wantedBy(filter).length)
        for (const deadline = Date.now() + 60_000; !isComplete() && Date.now() < deadline;) {
          await rounds(10)
        }
        // Allow time for any unexpected extra event to arrive.
        await rounds(50)
        over.abort()
        await Promise.all(reading)
        for (const [index, got] of all.entries()) {
          expect(got).toEqual(wantedBy(who[index]!.filter))
        }
        for (const { filter } of who) {
          for (const limit of [1, 3, 500]) {
            expect((await readPages(feed, feedStart, filter, limit)).map(({ id }) => id)).toEqual(wantedBy(filter))
          }
        }
        feed.stop()
      }),
      { numRuns: 60 },
    )
  })
})
