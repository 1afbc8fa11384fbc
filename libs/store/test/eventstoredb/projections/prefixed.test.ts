import { randomUUID } from 'node:crypto'
import { describe, expect, it, onTestFinished } from 'vitest'
import { validateProjection } from '#store/projections'
import { openEventStoreDb } from '../../../src/eventstoredb/index.js'
import { appendOk, numberedEvent } from '../../support/store-fixture.js'
import { esdbTestServers } from '../test-servers.js'

const source = `fromCategory('input').when({ Happened: (_state, event) => { emit('echo-1', 'Echoed', event) } })`

describe.each(esdbTestServers)('a projection with a prefix on $name', (engine) => {
  const server = engine.use()

  it('sees and emits stream names without the prefix, also after a rebuild', async () => {
    const { store, projections } = await openEventStoreDb({ connectionString: server.url, prefix: randomUUID().slice(0, 8) })
    onTestFinished(() => store.close())
    const running = projections([{ name: 'echo', version: 1, emits: true, source }], { check: validateProjection })
    await running.start()
    const event = numberedEvent(1, { type: 'Happened', data: { n: 1 }, metadata: { m: 2 } })
    await appendOk(store, 'input-1', [event])
    const data = {
      streamId: 'input-1',
      eventId: event.id,
      eventType: 'Happened',
      sequenceNumber: 0,
      bodyRaw: '{"n":1}',
      metadataRaw: '{"m":2}',
    }
    const readEntries = () => Array.fromAsync(running.readEmitted('echo-1'))
    await expect.poll(readEntries).toMatchObject([{ stream: 'echo-1', data }])
    await running.rebuild('echo')
    await expect.poll(readEntries).toMatchObject([{ revision: 1, data }])
    expect(await running.status()).toMatchObject([{ name: 'echo', status: 'Running', caughtUp: true, epoch: 2 }])
  })
})
