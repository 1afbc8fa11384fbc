import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { StoreUnavailableError, type ExpectedRevision } from '#store'
import { startCluster, type FaultKind } from '../../../../../test/double/index.js'
import {
  appendOk,
  collect,
  numberedEvent,
  numberedEvents,
  getEventNumbers,
  expectWithin,
  flattenBatches,
} from '../../support/store-fixture.js'
import { openEsdbStoreWithoutProjections } from '../../../src/eventstoredb/index.js'
import { useEsdbDoubles } from '../support.js'

const { start, openStore } = useEsdbDoubles()

const lastEventId = '7d3c3f60-0000-4000-8000-000000000003'

const faultsBeforeCommit: FaultKind[] = ['drop-before', 'not-leader', 'unavailable', 'cancelled', 'deadline', 'late']
const faultsAfterCommit: FaultKind[] = ['drop-after', 'timeout-after', 'late-answer']

describe('an append that fails', () => {
  it.each(
    [...faultsBeforeCommit, ...faultsAfterCommit].flatMap((kind) =>
      (['noStream', 'any'] as const).map((expected) => [kind, expected] as const),
    ),
  )('stores the events once despite the fault %s (expected revision: %s)', async (kind, expected) => {
    const double = await start()
    const store = await openStore(double)
    double.faults.next({ on: 'append', kind }, 2)
    const result = await appendOk(store, 'room-1', [numberedEvent(0), numberedEvent(1)], expected)
    const storedEvents = await collect(store.readStream('room-1'))
    expect(getEventNumbers(storedEvents)).toEqual([0, 1])
    expect(result).toMatchObject({ revision: 1, position: storedEvents[1]!.position })
    expect(double.faults.injected).toHaveLength(
      kind === 'late' || kind === 'late-answer' ? 1 : expected === 'any' && faultsAfterCommit.includes(kind) ? 1 : 2,
    )
  })

  it.each<[ExpectedRevision]>([['any'], ['exists'], [0]])(
    'stores the event once if the response is lost and the server restarts (expected revision: %s)',
    async (expected) => {
      const double = await start()
      const store = await openStore(double)
      await appendOk(store, 'room-1', [numberedEvent(0)])
      double.faults.next({ on: 'append', kind: 'drop-after' })
      double.faults.next({ on: 'append', kind: 'unavailable' })
      const appending = appendOk(store, 'room-1', [numberedEvent(1)], expected)
      await expect.poll(() => double.log.stream('room-1').length).toBe(2)
      await double.stop()
      await double.start({ forgetIds: true })
      expect(await appending).toMatchObject({ revision: 1 })
      expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual([0, 1])
    },
  )

  it('reports the actual revision if the retry conflicts', async () => {
    const double = await start()
    const store = await openStore(double)
    await appendOk(store, 'room-1', numberedEvents(3))
    double.faults.next({ on: 'append', kind: 'drop-before' })
    expect(await store.append('room-1', [numberedEvent(9)], 1)).toEqual({ ok: false, expected: 1, actual: 2 })
  })

  it('throws StoreUnavailableError when retries are exhausted, and does not duplicate the event if the caller tries again', async () => {
    const double = await start()
    const store = await openStore(double, { retryForMs: 300 })
    await double.stop()
    const event = numberedEvent(1)
    await expect(expectWithin('an end', store.append('room-1', [event], 'noStream'))).rejects.toThrow(StoreUnavailableError)
    await double.start()
    await appendOk(store, 'room-1', [event], 'noStream')
    expect(await collect(store.readStream('room-1'))).toHaveLength(1)
  })

  it.each<FaultKind>(['denied'])('is not retried after the fault %s', async (kind) => {
    const double = await start()
    const store = await openStore(double)
    double.faults.always({ on: 'append', kind })
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toThrow(/access denied/)
    expect(double.faults.injected).toHaveLength(1)
  })

  it('succeeds on retry but returns no position if the event has been truncated in the meantime', async () => {
    const double = await start()
    const store = await openStore(double)
    const first = numberedEvent(0)
    await appendOk(store, 'room-1', [first], 'noStream')
    await appendOk(store, 'room-1', [numberedEvent(1)], 0)
    double.log.append(
      '$$room-1',
      [{ id: 'm', type: '$metadata', isJson: true, data: Buffer.from('{"$maxCount":1}'), metadata: Buffer.of() }],
      'any',
    )
    expect(await store.append('room-1', [first], 'noStream')).toMatchObject({ ok: true, revision: 0, position: -1n })
  })

  it('throws a RangeError if the events contain more than 1 MiB of data', async () => {
    const double = await start()
    const store = await openStore(double)
    await expect(store.append('room-1', [numberedEvent(0, { data: { text: 'x'.repeat(1_100_000) } })], 'any')).rejects.toThrow(RangeError)
  })

  it('throws StreamDeleted for a permanently deleted stream', async () => {
    const double = await start()
    const store = await openStore(double)
    double.log.tombstone('room-1', 'any')
    await expect(store.append('room-1', [numberedEvent()], 'any')).rejects.toMatchObject({
      name: 'StreamDeleted',
      message: expect.stringContaining('room-1'),
    })
  })
})

describe('a read that fails', () => {
  it.each<FaultKind>(['drop-before', 'not-leader', 'unavailable', 'cancelled', 'deadline', 'break', 'slow'])(
    'resumes without gaps or duplicates after the fault %s',
    async (kind) => {
      const double = await start()
      const store = await openStore(double)
      await appendOk(store, 'room-1', numberedEvents(60))
      const numbers = numberedEvents(60).map(({ data }) => data['n'])
      const fault = { on: 'read', kind, ms: 1, after: 13 } as const
      double.faults.next(fault, 3)
      expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual(numbers)
      double.faults.next(fault, 3)
      expect(getEventNumbers(await collect(store.readStream('room-1', { direction: 'backwards' })))).toEqual(numbers.toReversed())
      double.faults.next(fault, 4)
      expect(getEventNumbers(await collect(store.readAll()))).toEqual(numbers)
    },
  )

  it('is restarted if the server stops responding', async () => {
    const double = await start()
    const store = await openStore(double)
    await appendOk(store, 'room-1', numberedEvents(3))
    double.faults.next({ on: 'read', kind: 'slow', ms: 60_000 })
    expect(await expectWithin('the events', collect(store.readStream('room-1')))).toHaveLength(3)
  })

  it('throws StoreUnavailableError when retries are exhausted', async () => {
    const double = await start()
    const store = await openStore(double, { retryForMs: 300 })
    await double.stop()
    await expect(collect(store.readStream('room-1'))).rejects.toThrow(StoreUnavailableError)
    await expect(collect(store.readAll())).rejects.toThrow(StoreUnavailableError)
    await expect(store.head()).rejects.toThrow(StoreUnavailableError)
  })
})

describe('a log subscription while the server is unavailable', () => {
  it('resumes from its last position after an outage that is longer than the retry timeout', async () => {
    const double = await start()
    const store = await openStore(double, { retryForMs: 50 })
    await appendOk(store, 'room-1', numberedEvents(3))
    const receivedNumbers: unknown[] = []
    const caughtUp = Promise.withResolvers<void>()
    const following = (async () => {
      for await (const item of flattenBatches(store.follow())) {
        if ('caughtUp' in item) {
          caughtUp.resolve()
        } else {
          receivedNumbers.push(item.data['n'])
        }
        if (receivedNumbers.length === 4) {
          return
        }
      }
    })()
    await caughtUp.promise
    await double.stop()
    await delay(500)
    await double.start()
    await expect
      .poll(() =>
        appendOk(store, 'room-1', [numberedEvent(3, { id: lastEventId })], 2).then(
          () => true,
          () => false,
        ),
      )
      .toBe(true)
    await expectWithin('all events', following)
    expect(receivedNumbers).toEqual([0, 1, 2, 3])
  })

  it('ends immediately and without an error when it is aborted', async () => {
    const double = await start()
    const store = await openStore(double, { retryForMs: 50 })
    const controller = new AbortController()
    const following = collect(flattenBatches(store.follow({ signal: controller.signal })))
    await expect.poll(() => double.calls.countInFlight('read')).toBeGreaterThan(0)
    await double.stop()
    await delay(300)
    controller.abort()
    expect((await expectWithin('the end', following, 5_000)).every((item) => 'caughtUp' in item)).toBe(true)
  })
})

describe('a store on an EventStoreDB cluster', () => {
  it('stores every event once and in order when the leader dies under load', async () => {
    const cluster = await startCluster(3)
    const store = await openEsdbStoreWithoutProjections({ connectionString: cluster.url })
    const write = async (stream: string) => {
      for (let n = 0; n < 40; n += 1) {
        await appendOk(store, stream, [numberedEvent(n)], n === 0 ? 'noStream' : n - 1)
      }
    }
    const writing = Promise.all(['room-1', 'room-2', 'room-3'].map(write))
    await expect.poll(() => cluster.members[0]!.log.stream('room-1').length).toBeGreaterThan(3)
    cluster.setLeader(1)
    await cluster.stop(0)
    await writing
    for (const stream of ['room-1', 'room-2', 'room-3']) {
      expect(getEventNumbers(await collect(store.readStream(stream)))).toEqual(numberedEvents(40).map(({ data }) => data['n']))
    }
    await store.close()
    await cluster.close()
  })

  it('recovers without reopening the store after a temporary discovery failure', async () => {
    const cluster = await startCluster(2)
    const store = await openEsdbStoreWithoutProjections({ connectionString: cluster.url, retryForMs: 2_500 })
    await Promise.all([cluster.stop(0), cluster.stop(1)])
    await expect(store.append('room-1', [numberedEvent(0)], 'any')).rejects.toThrow(StoreUnavailableError)
    await cluster.start(1)
    cluster.setLeader(1)
    await appendOk(store, 'room-1', [numberedEvent(1)])
    expect(getEventNumbers(await collect(store.readStream('room-1')))).toEqual([1])
    await store.close()
    await cluster.close()
  })
})
