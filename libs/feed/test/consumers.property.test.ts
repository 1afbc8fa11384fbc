import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { createMemoryStore } from '../../store/test/support/memory-store.js'
import { createConsumerStore, createFeed, type ConsumerStore, type Feed } from '../src/index.js'
import { locateOrThrow, buildEvent, appendEvents, type ReceivedSseEvent } from './fixtures.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const name = 'reader-of-all'
const types = ['OwnerChanged', 'RoomUpdated']

/** Simulates another process's connection to the store, where each call has its own delay. */
const withDelays = (store: EventStore, delays: readonly number[]): EventStore => {
  let callCount = 0
  const pause = async (): Promise<void> => {
    for (let remainingTicks = delays[callCount++ % delays.length]!; remainingTicks > 0; remainingTicks -= 1) {
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
  return withRawView({
    ...store,
    append: async (...args) => {
      await pause()
      const result = await store.append(...args)
      await pause()
      return result
    },
    async *readStream(...args) {
      await pause()
      yield* store.readStream(...args)
    },
  })
}

interface Instance {
  readonly feed: Feed
  readonly consumers: ConsumerStore
}
const openInstance = (store: EventStore): Instance => {
  const feed = createFeed({ store, maxEntries: 4 })
  return { feed, consumers: createConsumerStore({ store, locate: feed.locate, now: () => '2026-03-26T17:29:16.000Z' }) }
}

type Page = readonly ReceivedSseEvent['data'][]
interface PageResponse {
  readonly events: Page
  readonly cursor: string
}

/** Simulates one request for the consumer's events. */
const readConsumerPage = async ({ feed, consumers }: Instance, limit: number): Promise<PageResponse> => {
  const consumer = (await consumers.find(name))!
  const from = await locateOrThrow(feed, consumer.progress.acked)
  const page = await feed.readPage({ from, filter: { types }, limit, waitMs: 0, signal: new AbortController().signal })
  expect(await consumers.markDelivered(name, page.place)).toMatchObject({ ok: true })
  return { events: page.events.map((text) => JSON.parse(text) as Page[number]), cursor: page.place.cursor }
}

const instance = fc.nat({ max: 1 })
const reader = fc.nat({ max: 1 })
const action = fc.oneof(
  { weight: 3, arbitrary: fc.record({ do: fc.constant('write' as const), type: fc.constantFrom(...types, 'RoomCreated') }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('read' as const), reader, instance, limit: fc.integer({ min: 1, max: 5 }) }) },
  // The service marked the page as delivered, but was killed before sending it.
  { weight: 1, arbitrary: fc.record({ do: fc.constant('read in vain' as const), instance, limit: fc.integer({ min: 1, max: 5 }) }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('ack' as const), reader, instance, which: fc.nat({ max: 5 }) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('restart' as const), instance }) },
)
/** The actions in each inner array run concurrently. */
const scenario = fc.array(fc.array(action, { minLength: 1, maxLength: 4 }), { maxLength: 25 })

describe('a named consumer', () => {
  it('receives every event in order despite concurrent readers, write conflicts, and restarts', async () => {
    await fc.assert(
      fc.property(scenario, fc.array(fc.nat({ max: 3 }), { minLength: 1, maxLength: 7 }), async (rounds, delays) => {
        const store = createMemoryStore()
        const stores = [withDelays(store, delays), withDelays(store, delays.toReversed())]
        const instances = stores.map(openInstance)
        await instances[0]!.consumers.register({ name, from: 'start', cursor: 'start', types, createdBy: 'me' })

        const expectedIds: string[] = []
        const receivedIds = new Set<string>()
        const lastResponses: (PageResponse | undefined)[] = []
        const ackOutcomes: string[] = []
        const checkAndRecordPage = ({ events }: PageResponse): void => {
          const startIndex = events.length > 0 ? expectedIds.indexOf(events[0]!.id) : 0
          expect(events.map(({ id }) => id)).toEqual(expectedIds.slice(startIndex, startIndex + events.length))
          // Every event before this page was acknowledged, so some reader must have received it.
          for (const id of expectedIds.slice(0, startIndex)) {
            expect(receivedIds).toContain(id)
          }
          for (const { id } of events) {
            receivedIds.add(id)
          }
        }
        const runStep = async (
          step: (typeof rounds)[number][number],
          previousResponses: readonly (PageResponse | undefined)[],
        ): Promise<void> => {
          if (step.do === 'write') {
            const event = buildEvent(step.type)
            if (types.includes(step.type)) {
              expectedIds.push(event.id)
            }
            await appendEvents(store, 'room-a', event)
          } else if (step.do === 'read') {
            const response = await readConsumerPage(instances[step.instance]!, step.limit)
            checkAndRecordPage(response)
            lastResponses[step.reader] = response
          } else if (step.do === 'read in vain') {
            await readConsumerPage(instances[step.instance]!, step.limit)
          } else if (step.do === 'restart') {
            instances[step.instance]!.feed.stop()
            instances[step.instance] = openInstance(stores[step.instance]!)
          } else {
            const page = previousResponses[step.reader]
            if (!page) {
              return
            }
            const cursor = page.events[step.which]?.cursor ?? page.cursor
            const { feed, consumers } = instances[step.instance]!
            const ackResult = await consumers.acknowledge(name, await locateOrThrow(feed, cursor))
            ackOutcomes.push(ackResult.ok ? 'done' : ackResult.problem)
          }
        }
        for (const round of rounds) {
          const previousResponses = [...lastResponses]
          await Promise.all(round.map((step) => runStep(step, previousResponses)))
        }

        for (const freshInstance = openInstance(store); ;) {
          const response = await readConsumerPage(freshInstance, 3)
          checkAndRecordPage(response)
          expect(await freshInstance.consumers.acknowledge(name, await locateOrThrow(freshInstance.feed, response.cursor))).toMatchObject({
            ok: true,
          })
          if (response.events.length === 0) {
            break
          }
        }
        expect(expectedIds.filter((id) => !receivedIds.has(id))).toEqual([])
        // Readers acknowledge only delivered events, so an acknowledgment can fail only because the other reader is ahead.
        expect(ackOutcomes.filter((outcome) => outcome !== 'done' && outcome !== 'backwards')).toEqual([])

        let [acked, delivered] = [-1n, -1n]
        for await (const { data } of store.readStream(`feedConsumer-${name}`)) {
          const progress = {
            acked: await locateOrThrow(instances[0]!.feed, String(data['acked'])),
            delivered: await locateOrThrow(instances[0]!.feed, String(data['delivered'])),
          }
          expect(
            progress.acked.position >= acked &&
              progress.delivered.position >= delivered &&
              progress.acked.position <= progress.delivered.position,
          ).toBe(true)
          ;[acked, delivered] = [progress.acked.position, progress.delivered.position]
        }
        for (const { feed } of instances) {
          feed.stop()
        }
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })
})
