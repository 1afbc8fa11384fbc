import { randomUUID } from 'node:crypto'
import { EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { EventStore, ReadStreamOptions } from '#store'
import { appendOk, numberedEvent } from '../support/store-fixture.js'
import { useEsdbDoubles } from './support.js'
import { esdbTestServers } from './test-servers.js'

type Restrict = (client: EventStoreDBClient, stream: string) => Promise<unknown>
const restrictions: [string, Restrict][] = [
  ['$maxCount', (client, stream) => client.setStreamMetadata(stream, { maxCount: 1 })],
  ['a truncation', (client, stream) => client.setStreamMetadata(stream, { truncateBefore: 3 })],
  ['a soft delete', (client, stream) => client.deleteStream(stream)],
  ['a hard delete', (client, stream) => client.tombstoneStream(stream)],
]

const doubles = useEsdbDoubles()
const readNumbers = (store: EventStore, stream: string, options?: ReadStreamOptions) =>
  Array.fromAsync(store.readStream(stream, options), ({ data }) => data['n'])

/** Writes three holds, erases three room events one by one, and restricts the streams of both. */
const prepare = async (server: { readonly url: string }, restrict: Restrict) => {
  const prefix = randomUUID().slice(0, 8)
  const open = () => doubles.openStore(server, { prefix, stateStreams: ['holds'] })
  const store = await open()
  for (const stream of ['room-1', 'holds']) {
    await appendOk(
      store,
      stream,
      [1, 2, 3].map((n) => numberedEvent(n)),
    )
  }
  for (const before of await Array.fromAsync(store.readStream('room-1'))) {
    await store.rewrite([{ before, after: { ...before, data: { n: null } } }])
  }
  const client = EventStoreDBClient.connectionString(server.url)
  onTestFinished(() => client.dispose())
  await restrict(client, `${prefix}.rewrittenEvents`)
  await restrict(client, `${prefix}.holds`)
  return { store, open }
}

describe.each(esdbTestServers)("the ledger's own state on $name", (engine) => {
  const server = engine.use()

  it.each(restrictions)('survives %s, with and without a restart', async (_, restrict) => {
    const { store: running, open } = await prepare(server, restrict)
    for (const store of [running, await open()]) {
      expect(await readNumbers(store, 'room-1')).toEqual([null, null, null])
      expect(await readNumbers(store, 'holds')).toEqual([1, 2, 3])
      expect(await readNumbers(store, 'holds', { from: 1, limit: 1 })).toEqual([2])
      expect(await readNumbers(store, 'holds', { direction: 'backwards', limit: 2 })).toEqual([3, 2])
      expect(await readNumbers(store, 'holds', { from: 3 })).toEqual([])
    }
  })
})

it.each(restrictions)('does not open a store whose erasures were scavenged after %s', async (_, restrict) => {
  const double = await doubles.start()
  const { open } = await prepare(double, restrict)
  double.scavenge()
  await expect(open()).rejects.toMatchObject({ name: 'UnreadableLedgerError', message: expect.stringContaining('rewrittenEvents') })
})
