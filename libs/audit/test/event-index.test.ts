import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { LedgerAlteredError, writeCsv } from '../src/export/index.js'
import { createMemoryEventIndex } from './support/memory-event-index.js'
import { createTestDirectory, expectCaughtUp, openTestStore, startAuditLog, streams } from './support/ledger.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

const toTime = (minute: number) => new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString()
const listIds = (events) => Array.fromAsync(events, ({ id }) => id)

/** Every 97th event is late, and every 53rd is in a stream that is not audited although it matches a prefix. */
const fillStore = async (count: number) => {
  const store = await openTestStore()
  await Promise.all(
    Array.from({ length: count }, (_, n) => {
      const data = { to: `account-${n % 50}` }
      const metadata = { occurredAt: toTime(n % 97 === 0 ? 0 : n), actor: { id: `account-${n % 2}` } }
      const event = { id: randomUUID(), type: n % 3 ? 'OwnerChanged' : 'RoomUpdated', data, metadata }
      return store.append(n % 53 === 5 ? 'erasuresOfOthers' : `room-${n % 7}`, [event], 'any')
    }),
  )
  return { store, events: await Array.fromAsync(store.readAll({ prefixes: ['room-'] })) }
}

describe('the event index', () => {
  it('finds the same events as a scan, including those that are not indexed yet', async () => {
    const { store, events } = await fillStore(2_600)
    const index = createMemoryEventIndex(store, streams, events.slice(0, 2_400))
    const time = fc.nat(2_600).map(toTime)
    const fields = {
      account: fc.constantFrom('account-1', 'account-7', 'nobody'),
      types: fc.subarray(['OwnerChanged', 'RoomUpdated']),
      streams: fc.subarray(['room-1', 'room-2']),
      from: time,
      to: time,
      eventIds: fc.constantFrom(2, 300).map((step) => events.filter((_, n) => n % step === 0).map(({ id }) => id)),
    }
    const queryLists = fc.array(fc.record(fields, { requiredKeys: [] }), { minLength: 1, maxLength: 3 })
    const matches = ({ id, stream, type, data, metadata }, { streams: names, account, types, from = '', to = '~', eventIds }) =>
      [undefined, data.to, metadata.actor.id].includes(account) &&
      (names?.includes(stream) ?? true) &&
      (types?.includes(type) ?? true) &&
      metadata.occurredAt >= from &&
      metadata.occurredAt < to &&
      (eventIds?.includes(id) ?? true)
    await fc.assert(
      fc.property(queryLists, fc.constantFrom(-1n, 700n, 2_550n), async (queries, after) => {
        const expected = events.filter((event) => event.position > after && queries.some((query) => matches(event, query)))
        expect(await listIds(index.readEvents(queries, { after }))).toEqual(await listIds(expected))
      }),
      {
        numRuns: scaleCaseCount(60),
        examples: [
          [[{ account: 'account-1' }, { to: toTime(1) }], -1n],
          [[{ from: toTime(900) }], -1n],
        ],
      },
    )
  })

  it('reads large events a few at a time, and misses none', async () => {
    const store = await openTestStore()
    for (let n = 0; n < 20; n += 1) {
      const event = { id: randomUUID(), type: 'RoomUpdated', data: { notice: 'x'.repeat(256 * 1024) }, metadata: {} }
      await store.append(n % 6 === 5 ? 'erasuresOfOthers' : 'room-1', [event], 'any')
    }
    const events = await Array.fromAsync(store.readAll({ prefixes: ['room-'] }))
    let readCount = 0
    async function* readAll(options) {
      for await (const event of store.readAll(options)) {
        readCount += 1
        yield event
      }
    }
    const reading = createMemoryEventIndex({ readAll }, streams, events).readEvents({}, { onMissing: expect.unreachable })

    const { value: first } = await reading.next()

    expect(readCount).toBe(8)
    expect([first.id, ...(await listIds(reading))]).toEqual(await listIds(events))
  })

  it('finishes a read during which its file is rebuilt', async () => {
    const { store, events } = await fillStore(1_200)
    const log = await startAuditLog(store)
    await expectCaughtUp(log)
    const reading = log.readEvents({})
    await reading.next()
    await log.rebuild()
    expect(await listIds(reading)).toEqual(await listIds(events.slice(1)))
  })

  it.each([true, false])('follows a rewrite and leaves no trace of the account (positions given: %s)', async (hasPositions) => {
    const { store, events } = await fillStore(200)
    const directory = createTestDirectory()
    const log = await startAuditLog(store, { file: join(directory, 'audit.db') })
    await expectCaughtUp(log)
    const named = events.filter(({ data }) => data.to === 'account-17')
    await store.rewrite(named.map((before) => ({ before, after: { ...before, type: 'Emptied', data: { to: 'erased:1' } } })))
    expect(await listIds(log.readEvents({ account: 'account-17' }))).toEqual([])

    const positions = hasPositions ? named.map(({ position }) => position) : undefined
    await log.rewrite({ streams: named.map(({ stream }) => stream), ids: [], positions })
    await log.compact()
    expect(await listIds(log.readEvents({ account: 'erased:1' }))).toEqual(await listIds(named))
    expect(await listIds(log.readEvents({ types: ['Emptied'] }))).toEqual(await listIds(named))
    expect(readdirSync(directory).filter((file) => readFileSync(join(directory, file)).includes('account-17'))).toEqual([])
  })

  it('fails a filtered export if the store has lost one of its events', async () => {
    const { store, events } = await fillStore(100)
    const lossyStore = {
      ...store,
      async *readAll({ after }) {
        yield* events.filter(({ position }) => position > after && position !== 18n)
      },
    }
    const log = await startAuditLog(lossyStore)
    await expectCaughtUp(log)
    const lines = writeCsv({ store: lossyStore, log }, { filter: { account: 'account-17' }, checkpoint: { size: events.length } })
    await expect(Array.fromAsync(lines)).rejects.toThrow(LedgerAlteredError)
  })
})
