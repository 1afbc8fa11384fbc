import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { EventStoreDBClient } from '@eventstore/db-client'
import { expect, it, onTestFinished } from 'vitest'
import type { RecordedEvent } from '#store'
import { listenToLog } from '../../src/eventstoredb/filtered-read.js'
import { createTail } from '../../src/eventstoredb/tail.js'
import { aDouble } from './support.js'

const doubles = aDouble()

it('given a log that rests, when the server says that a new subscription has caught up, then that is no news', async () => {
  const double = await doubles.start()
  const client = EventStoreDBClient.connectionString(double.url)
  onTestFinished(() => client.dispose())
  let messages = 0
  const listening = listenToLog(client).on('data', () => (messages += 1))
  await once(listening, 'data')
  double.dropSubscriptions()
  await once(listening, 'error')
  expect(messages, 'the confirmation alone').toBe(1)
})

it('given events just before the server listens, one of them in a stream that nobody follows, then followers still reach the end', async () => {
  const streams: string[] = []
  const closing = new AbortController()
  const reader = {
    head: async () => BigInt(streams.length - 1),
    log: async function* ({ after = -1n }) {
      for (const [at, stream] of streams.entries())
        if (at > after && stream.startsWith('room-')) yield { stream, position: BigInt(at) } as RecordedEvent
    },
  }
  const listening = Object.assign(new PassThrough({ objectMode: true }), { cancel: async () => undefined })
  const follow = createTail({ client: {}, closing: closing.signal } as never, reader as never, () => listening as never)
  try {
    const batches = follow({ prefixes: ['room-'] }, closing.signal)
    expect((await batches.next()).value).toMatchObject({ position: -1n, caughtUp: true })
    streams.push('room-1', 'checkpoints')
    listening.write(true)
    let position = -1n
    while (position < 1n) ({ position } = (await batches.next()).value!)
    expect(position).toBe(1n)
  } finally {
    closing.abort()
  }
})
