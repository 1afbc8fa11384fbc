import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { randomUUID } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { useEsdbDoubles } from '../support.js'

const doubles = useEsdbDoubles()

it('offers the server no compression in any call', async () => {
  // gRPC hides this header from a server's handlers, so it is read from the HTTP/2 streams that the double receives.
  const calls = []
  const recordCall = ({ headers }) => calls.push({ method: headers[':path'].split('/').at(-1), offer: headers['grpc-accept-encoding'] })
  subscribe('http2.server.stream.created', recordCall)
  onTestFinished(() => void unsubscribe('http2.server.stream.created', recordCall))
  const store = await doubles.openStore(await doubles.start())

  await store.append('room-hall', [{ id: randomUUID(), type: 'Noted', data: {}, metadata: {} }], 'noStream')
  await Array.fromAsync(store.readStream('room-hall'))

  expect(calls.map(({ method }) => method)).toEqual(expect.arrayContaining(['Read', 'BatchAppend']))
  expect(calls.filter(({ offer }) => offer !== 'identity')).toEqual([])
})
