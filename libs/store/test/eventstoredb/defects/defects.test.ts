import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { EventStoreDBClient, isCommandError, jsonEvent, NO_STREAM } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  appendOk,
  collect,
  numberedEvent,
  numberedEvents,
  isCaughtUp,
  getEventNumbers,
  expectWithin,
  flattenBatches,
} from '../../support/store-fixture.js'
import { openEsdbStoreWithoutProjections } from '../../../src/eventstoredb/index.js'
import { useEsdbDoubles } from '../support.js'
import { collectMessages } from '../../../../../test/support/service/test-logger.js'

const { start, openStore } = useEsdbDoubles()
const resolvePath = (name: string) => fileURLToPath(new URL(name, import.meta.url))

const spawnNode = (...args: string[]) => {
  const child = spawn(process.execPath, args)
  onTestFinished(() => void child.kill('SIGKILL'))
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  }
  const ended = once(child, 'close').then(([code]) => ({ code: code as number | null, output }))
  const waitForOutput = async (text: string): Promise<void> => {
    await expect.poll(() => output).toContain(text)
  }
  return { waitForOutput, ended }
}

const openRawClient = (url: string) => {
  const client = EventStoreDBClient.connectionString(url)
  onTestFinished(() => client.dispose())
  return client
}

describe('client defect: all clients in a process share one map of pending batch appends', () => {
  it("crashes a process that uses two official clients directly when one client's server goes down", async () => {
    const [healthy, dying] = [await start(), await start()]
    for (const { faults } of [healthy, dying]) {
      faults.next({ on: 'append', kind: 'late', ms: 1 })
    }
    healthy.faults.next({ on: 'append', kind: 'late-answer', ms: 1_000 })
    dying.faults.next({ on: 'append', kind: 'late', ms: 10_000 })
    const child = spawnNode(resolvePath('two-bare-clients.mjs'), healthy.url, dying.url)
    await expect.poll(() => [healthy.faults.injected.length, dying.faults.injected.length]).toEqual([2, 2])
    await dying.stop()
    expect(await child.ended).toMatchObject({ code: 1, output: expect.stringContaining('undefined is not iterable') as string })
  })

  it.each([
    ['without TLS', {}],
    ['with TLS and no user', { tls: true }],
    ['with TLS and a user', { tls: true, users: { me: { password: 'mine', groups: ['$admins'] } } }],
  ])('does not affect a store when another store loses its server connection (%s)', async (_, options) => {
    const [healthy, dying] = [await start(options), await start(options)]
    const getUrl = (double: typeof healthy) => ('users' in options ? double.urlAs('me', 'mine') : double.url)
    const [healthyStore, dyingStore] = [
      await openStore({ url: getUrl(healthy) }),
      await openStore({ url: getUrl(dying) }, { retryForMs: 100 }),
    ]
    healthy.faults.always({ on: 'append', kind: 'late-answer', ms: 100 })
    dying.faults.always({ on: 'append', kind: 'late', ms: 5_000 })
    const healthyAppends = Promise.all(numberedEvents(20).map((event) => appendOk(healthyStore, 'room-1', [event])))
    const failingAppends = Promise.allSettled(numberedEvents(20).map((event) => appendOk(dyingStore, 'room-1', [event])))
    await expect.poll(() => dying.faults.injected.length).toBe(20)
    await dying.stop()
    expect((await healthyAppends).map(({ ok }) => ok)).toEqual(Array.from({ length: 20 }, () => true))
    expect((await failingAppends).every(({ status }) => status === 'rejected')).toBe(true)
    expect(await collect(healthyStore.readStream('room-1'))).toHaveLength(20)
    expect([healthy.calls.countTotal('batchAppend'), healthy.calls.countTotal('append')]).toEqual([1, 0])
  })
})

describe('client defect: throwOnAppendFailure=false reports the wrong revision', () => {
  it('makes the official client report revision 1 for every conflict', async () => {
    const double = await start()
    const client = openRawClient(`${double.url}&throwOnAppendFailure=false`)
    await client.appendToStream(
      'room-1',
      [0, 1, 2, 3].map((n) => jsonEvent({ type: 'T', data: { n } })),
    )
    const result = await client.appendToStream('room-1', jsonEvent({ type: 'T', data: {} }), { expectedRevision: NO_STREAM })
    expect(result).toMatchObject({ success: false, nextExpectedRevision: 1n })
  })

  it('does not affect the store, which rejects that option and reports the actual revision', async () => {
    const double = await start()
    await expect(openEsdbStoreWithoutProjections({ connectionString: `${double.url}&throwOnAppendFailure=false` })).rejects.toThrow(
      /throwOnAppendFailure/,
    )
    const store = await openStore(double)
    await appendOk(store, 'room-1', numberedEvents(4))
    expect(await store.append('room-1', [numberedEvent()], 'noStream')).toEqual({ ok: false, expected: 'noStream', actual: 3 })
  })
})

describe('client defect: credentials are silently omitted without TLS', () => {
  it('makes the store log a warning that does not include the password', async () => {
    const double = await start()
    const warnings: string[] = []
    await openStore({ url: double.urlAs('me', 'my-secret') }, { logger: collectMessages(warnings) })
    expect(warnings.join()).toMatch(/tls=false.*user and password are not sent/)
    expect(warnings.join()).not.toContain('my-secret')
  })
})

describe('client defect: a checkpointReached callback that throws stalls its subscription', () => {
  it('does not affect the adapter, which never uses checkpointReached', async () => {
    const directory = resolvePath('../../../src/eventstoredb')
    const files = (await readdir(directory, { recursive: true })).filter((name) => name.endsWith('.ts'))
    const sources = await Promise.all(files.map((name) => readFile(join(directory, name), 'utf8')))
    expect(sources.join('\n')).not.toContain('checkpointReached')
    expect(sources.length).toBeGreaterThan(5)
  })
})

describe('client defect: an open client keeps the process alive', () => {
  it('does not prevent the process from exiting after the store is closed, even if a subscription is waiting', async () => {
    const double = await start()
    const child = spawnNode(
      '--conditions=source',
      '--import',
      resolvePath('../../../../../test/support/programs/run-typescript.mjs'),
      resolvePath('open-and-close.ts'),
      double.url,
    )
    await child.waitForOutput('closed')
    expect(await expectWithin('the end of the process', child.ended)).toMatchObject({ code: 0 })
  })
})

describe('the store, in scenarios that caused leaks or errors in older client versions', () => {
  it('leaves no calls open when reads are abandoned', async () => {
    const double = await start()
    const store = await openStore(double)
    await appendOk(store, 'room-1', numberedEvents(500))
    for (let n = 0; n < 50; n += 1) {
      for await (const _ of store.readStream('room-1')) {
        break
      }
      for await (const _ of store.readAll()) {
        break
      }
      for await (const _ of flattenBatches(store.follow())) {
        break
      }
    }
    expect(double.calls.countTotal('read')).toBeGreaterThan(150)
    // The remaining call is the store's own subscription to log growth.
    await expect.poll(() => double.calls.countInFlight('read')).toBeLessThanOrEqual(1)
  })

  it('stores 1,000 concurrent appends on a new connection without duplicates', async () => {
    const double = await start()
    const store = await openStore(double)
    await Promise.all(numberedEvents(1_000).map((event) => appendOk(store, `room-${event.data['n']}`, [event], 'noStream')))
    expect(await collect(store.readAll())).toHaveLength(1_000)
  })

  it('stores every event once, without errors, when the server restarts repeatedly under load', async () => {
    const double = await start()
    const store = await openStore(double)
    const restarting = { over: false }
    const restarts = (async () => {
      for (let n = 0; n < 5; n += 1) {
        await delay(60)
        await double.stop({ graceful: n % 2 === 0 })
        await delay(60)
        await double.start()
      }
      restarting.over = true
    })()
    const write = async (stream: string) => {
      let n = 0
      for (; !restarting.over || n < 20; n += 1) {
        await appendOk(store, stream, [numberedEvent(n)], n === 0 ? 'noStream' : n - 1)
      }
      return n
    }
    const counts = await Promise.all(['room-1', 'room-2', 'room-3', 'room-4'].map(write))
    await restarts
    for (const [index, count] of counts.entries()) {
      const storedNumbers = getEventNumbers(await collect(store.readStream(`room-${index + 1}`)))
      expect(storedNumbers).toEqual(Array.from({ length: count }, (_, n) => n))
    }
  })
})

describe('client defect: events are delivered without waiting for the handler', () => {
  it('does not affect a slow subscriber, which receives every event in order while writes continue', async () => {
    const double = await start({ liveBuffer: 8 })
    const store = await openStore(double)
    const receivedNumbers: unknown[] = []
    const following = (async () => {
      for await (const item of flattenBatches(store.follow())) {
        if (isCaughtUp(item)) {
          continue
        }
        await delay(receivedNumbers.length % 50 === 0 ? 20 : 0)
        receivedNumbers.push(item.data['n'])
        if (receivedNumbers.length === 600) {
          return
        }
      }
    })()
    for (let n = 0; n < 600; n += 20) {
      await Promise.all(numberedEvents(20).map((_, k) => appendOk(store, `room-${k}`, [numberedEvent(n + k)])))
      if (n % 100 === 0) {
        double.dropSubscriptions()
      }
    }
    await expectWithin('all events', following)
    expect(receivedNumbers).toEqual(getEventNumbers(await collect(store.readAll())))
    expect(new Set(receivedNumbers).size).toBe(600)
  })
})

describe('the official EventStoreDB client when the server is unavailable', () => {
  it('fails appends with gRPC code 14 (UNAVAILABLE), and recovers when the server is back', async () => {
    const double = await start()
    const client = openRawClient(double.url)
    const append = () => client.appendToStream('room-1', jsonEvent({ type: 'T', data: {} }))
    await append()
    await double.stop()
    const first: unknown = await append().catch((error: unknown) => error)
    const second: unknown = await append().catch((error: unknown) => error)
    for (const error of [first, second]) {
      expect(error).toMatchObject({ code: 14 })
    }
    expect(isCommandError(second as Error)).toBe(false)
    await double.start()
    await expect
      .poll(() =>
        append().then(
          ({ success }) => success,
          () => false,
        ),
      )
      .toBe(true)
  })

  it('ends a subscription with gRPC code 13 (INTERNAL) on a graceful shutdown, and does not resubscribe', async () => {
    const double = await start()
    const errors: unknown[] = []
    const subscription = openRawClient(double.url).subscribeToAll()
    const errorReceived = new Promise((resolve) => subscription.on('error', (error) => resolve(errors.push(error))))
    await new Promise((resolve) => subscription.once('confirmation', resolve))
    await double.stop({ graceful: true, subscribersNotified: errorReceived })
    await double.start()
    await delay(100)
    expect(errors).toMatchObject([{ type: 'unknown', code: 13 }])
    expect(double.calls.countInFlight('read')).toBe(0)
  })

  it('reports a timeout when the server drops a slow live subscriber', async () => {
    const double = await start()
    const subscription = openRawClient(double.url).subscribeToAll()
    const dropEvent = once(subscription, 'error')
    await new Promise((resolve) => subscription.once('confirmation', resolve))
    double.dropSubscriptions()
    const errors = await dropEvent.catch((error: unknown) => [error])
    expect(errors[0]).toMatchObject({
      type: 'timeout',
      message: expect.stringContaining('Consumer too slow to handle event while live') as string,
    })
  })
})
