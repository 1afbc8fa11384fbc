import { describe, expect, it } from 'vitest'
import { appendPastForeignEvents, bisectStream, filterForeignEvents, type EventStore } from '../../src/index.js'
import { createMemoryStore } from '../support/memory-store.js'
import { appendOk, collect, numberedEvent } from '../support/store-fixture.js'

const streamLength = 5

/** Creates a stream in which revision `n` is foreign if bit `n` of the mask is set. */
const createStream = async (foreignMask: number) => {
  const revisions = Array.from({ length: streamLength }, (_, revision) => revision)
  const isForeign = (revision: number): boolean => (foreignMask & (1 << revision)) !== 0
  const store: EventStore = filterForeignEvents(createMemoryStore(), ({ revision }) => (isForeign(revision) ? 'not ours' : undefined))
  await appendOk(
    store,
    's',
    revisions.map((revision) => numberedEvent(revision)),
  )
  return { store, revisions, ownRevisions: revisions.filter((revision) => !isForeign(revision)) }
}
const createEveryStream = () => Promise.all(Array.from({ length: 2 ** streamLength }, (_, mask) => createStream(mask)))

describe('a stream with foreign events', () => {
  it.each(['forwards', 'backwards'] as const)(
    "returns only the ledger's own events when read %s, and does not count foreign events toward the limit",
    async (direction) => {
      for (const { store, ownRevisions } of await createEveryStream()) {
        const expected = direction === 'forwards' ? ownRevisions : ownRevisions.toReversed()
        for (const limit of [1, 2, 3, Infinity]) {
          const events = await collect(store.readStream('s', { direction, ...(limit < Infinity && { limit }) }))
          expect(events.map(({ revision }) => revision)).toEqual(expected.slice(0, limit))
        }
      }
    },
  )

  it('can still be searched with a binary search', async () => {
    for (const { store, revisions, ownRevisions } of await createEveryStream()) {
      for (const target of revisions) {
        const boundary = await bisectStream(store, 's', ({ revision }) => revision < target)
        expect(boundary - 1).toBe(ownRevisions.findLast((revision) => revision < target) ?? -1)
      }
    }
  })

  it("accepts an append only if the writer has seen all of the ledger's own events", async () => {
    for (let lastRead = -1; lastRead < streamLength; lastRead += 1) {
      for (const { store, ownRevisions } of await createEveryStream()) {
        const result = await appendPastForeignEvents(store, 's', [numberedEvent(9)], lastRead)
        expect(result.ok).toBe(ownRevisions.every((revision) => revision <= lastRead))
      }
    }
  })
})
