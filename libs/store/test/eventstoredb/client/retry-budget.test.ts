import { Readable } from 'node:stream'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { EsdbConnection } from '../../../src/eventstoredb/client/connection.js'
import { createEsdbReader } from '../../../src/eventstoredb/reading/read.js'
import { ServerGuard } from '../../../src/eventstoredb/client/server-guard.js'

it('keeps retrying an interrupted read after the retry timeout has passed, as long as every attempt makes progress', async () => {
  const revisions: number[] = []
  let call: Readable
  const readStream = () => {
    call = new Readable({ objectMode: true, read: () => undefined })
    call.push({ event: { streamId: 'room-1', revision: BigInt(revisions.length) } })
    return Object.assign(call, { cancel: async () => undefined })
  }
  const connection = {
    readStream,
    closing: new AbortController().signal,
    guard: new ServerGuard(),
  } as unknown as EsdbConnection
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => revisions.length * 6_000)
  onTestFinished(() => clock.mockRestore())

  for await (const { revision } of createEsdbReader(connection, 10_000).stream('room-1', { limit: 4 })) {
    revisions.push(revision)
    call!.destroy(Object.assign(new Error('14 UNAVAILABLE: Connection dropped'), { code: 14 }))
  }
  expect(revisions).toEqual([0, 1, 2, 3])
})
