import { randomUUID } from 'node:crypto'
import { PassThrough } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { toReadEvent } from '../../../../../test/double/wire/to-wire.js'
import { createEsdbReader, type EsdbReader } from '../../../src/eventstoredb/reading/read.js'
import { ServerGuard } from '../../../src/eventstoredb/client/server-guard.js'

const hourMs = 3_600_000

/** A call that sends nothing, and ends after the given time. */
const startSilentCall = (ms: number) => {
  const call = new PassThrough({ objectMode: true })
  setTimeout(() => call.end(), ms)
  return Object.assign(call, { cancel: async () => void call.end() })
}

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] }))
afterEach(() => void vi.useRealTimers())

describe.each([
  ['forward', (reader: EsdbReader) => Array.fromAsync(reader.log({ prefixes: ['rare'] }))],
  ['backward', (reader: EsdbReader) => reader.last(['rare'])],
])('a %s scan of the log without matches', (_, scan) => {
  it.each([
    { when: 'finishes if it takes 20 seconds', scanMs: 20_000, probeMs: 1, byMs: 30_000, outcome: 'finished' },
    { when: 'finishes if it takes 5 minutes', scanMs: 300_000, probeMs: 1, byMs: 400_000, outcome: 'finished' },
    { when: 'fails promptly if the server is frozen', scanMs: hourMs, probeMs: hourMs, byMs: 8_000, outcome: 'not responding' },
    { when: 'fails eventually if only the scan hangs', scanMs: hourMs, probeMs: 1, byMs: hourMs / 3, outcome: 'not responding' },
  ])('$when', async ({ scanMs, probeMs, byMs, outcome }) => {
    const client = { GRPCStreamCreator: () => async () => startSilentCall(scanMs), readAll: () => startSilentCall(probeMs) }
    let result = 'running'
    scan(createEsdbReader({ client, closing: new AbortController().signal, guard: new ServerGuard() } as never, 1_000)).then(
      () => (result = 'finished'),
      (error: Error) => (result = error.message),
    )

    await vi.advanceTimersByTimeAsync(byMs)

    expect(result).toContain(outcome)
  })
})

it('returns the head of the log without waiting for the server to find one more event', async () => {
  const record = { position: 7n, stream: 'a', revision: 0, id: randomUUID(), type: 'Happened', isJson: false, created: 0 }
  const call = startSilentCall(hourMs)
  call.write(toReadEvent({ event: { ...record, data: new Uint8Array(), metadata: new Uint8Array() } }))
  const client = { GRPCStreamCreator: () => async () => call }

  const head = createEsdbReader({ client, closing: new AbortController().signal, guard: new ServerGuard() } as never, 1_000).head()
  await setImmediate()
  await vi.advanceTimersByTimeAsync(100)

  expect(await head).toBe(7n)
})
