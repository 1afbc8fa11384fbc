import { once } from 'node:events'
import { connect, type AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { createConnectionManager } from '../src/index.js'

it('responds to the first request of a connection that was accepted just before the server closed', async () => {
  const server = createConnectionManager().serverFactory((_request, response) => response.end('recorded'), { connectionTimeout: 0 })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  await once(server, 'connection')

  server.close()
  client.write('POST /callbacks/live HTTP/1.1\r\nHost: ledger\r\nConnection: close\r\n\r\n')

  expect(await text(client)).toMatch(/^HTTP\/1.1 200 .*recorded$/s)
})
