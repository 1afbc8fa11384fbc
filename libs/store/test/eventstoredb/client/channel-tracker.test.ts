import { expect, it, onTestFinished } from 'vitest'
import { startTcpProxy } from '../../../../../test/support/faults/tcp-proxy.js'
import { openEsdbConnection } from '../../../src/eventstoredb/client/connection.js'
import { useEsdbDoubles } from '../support.js'

const { start } = useEsdbDoubles()

const connectThroughProxy = async () => {
  const { port } = await start()
  const proxy = await startTcpProxy(() => `http://127.0.0.1:${port}`)
  onTestFinished(() => proxy.close())
  return { proxy, connection: openEsdbConnection(`esdb://${new URL(proxy.url).host}?tls=false`) }
}
const readLog = ({ client }) => Array.fromAsync(client.readAll({ maxCount: 1 }))

it('leaves no connection to the server open', async () => {
  const { proxy, connection } = await connectThroughProxy()
  await readLog(connection)
  expect(proxy.openConnectionCount()).toBe(1)

  await connection.close()

  await expect.poll(() => proxy.openConnectionCount()).toBe(0)
})

it('does not connect for a call that begins after it was closed', async () => {
  const { proxy, connection } = await connectThroughProxy()

  await connection.close()

  await expect(readLog(connection)).rejects.toThrow('shut down')
  expect(proxy.connectionCount()).toBe(0)
})
