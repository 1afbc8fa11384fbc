import type { lookup as dnsLookup } from 'node:dns'
import { once } from 'node:events'
import { BlockList, createServer, type AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { createDispatcher } from '#outbound'
import { startHttpProxy } from '../../../../../test/support/servers/http-proxy.js'
import { startReceiver } from '../../../../../test/support/servers/receiver.js'
import { BeforeHookRelay } from '../../../src/deliveries/forwarding/before-hook-relay.js'
import { createDeliveryClient } from '../../../src/deliveries/engine/delivery-client.js'

/** Posts to a receiver on loopback under another host name. DNS returns `addresses`, and the allowlist contains only 127.0.0.1. */
const postThroughProxy = async (host: string, addresses: readonly string[], noProxy = '') => {
  const proxy = await startHttpProxy()
  const receiver = await startReceiver()
  onTestFinished(receiver.close)
  const networks = new BlockList()
  networks.addAddress('127.0.0.1')
  const lookup = (_name: string, _options: object, callback: (error: Error | null, records: object[]) => void): void =>
    callback(
      addresses.length === 0 ? new Error('ENOTFOUND') : null,
      addresses.map((address) => ({ address, family: 4 })),
    )
  const client = createDeliveryClient(
    { hosts: new Set(), networks },
    { lookup: lookup as typeof dnsLookup, proxy: { ...proxy.settings, noProxy } },
  )
  const result = await client.post(receiver.url.replace('127.0.0.1', host), {}, '{}')
  await client.closeAfter(Promise.resolve())
  return { result, proxiedHosts: [...proxy.hosts] }
}

it.each([
  ['resolves to an allowed address', ['127.0.0.1']],
  ['only the proxy can resolve', []],
])('delivers through the proxy to a host that %s', async (_, addresses) => {
  expect(await postThroughProxy('hooks.test', addresses)).toEqual({ result: { status: 204 }, proxiedHosts: ['hooks.test'] })
})

it.each([
  ['resolves to a private address', 'hooks.test', ['127.0.0.2']],
  ['has a private address among others', 'hooks.test', ['127.0.0.1', '127.0.0.2']],
  ['is a local name that only the proxy can resolve', 'intranet', []],
  ['is a loopback address', '127.0.0.2', []],
])('does not connect through the proxy to a host that %s', async (_, host, addresses) => {
  expect(await postThroughProxy(host, addresses)).toEqual({
    result: { failure: 'the host resolves to a private address' },
    proxiedHosts: [],
  })
})

it.each([
  ['loopback', '127.0.0.1', ''],
  ['localhost', 'localhost', ''],
  ['a domain in NO_PROXY', 'hooks.direct.test', 'other.test,.direct.test'],
  ['any host if NO_PROXY is *', 'hooks.test', '*'],
])('bypasses the proxy for %s', async (_, host, noProxy) => {
  expect(await postThroughProxy(host, ['127.0.0.1'], noProxy)).toEqual({ result: { status: 204 }, proxiedHosts: [] })
})

it('still rejects a private address for a host in NO_PROXY', async () => {
  const { result } = await postThroughProxy('hooks.test', ['127.0.0.2'], 'hooks.test')
  expect(result).toEqual({ failure: 'the host resolves to a private address' })
})

it('relays a vendor approval request (before-hook) through the proxy', async () => {
  const proxy = await startHttpProxy()
  const receiver = await startReceiver(() => 200)
  onTestFinished(receiver.close)
  const relay = new BeforeHookRelay([receiver.url.replace('127.0.0.1', 'backend.test')], undefined, proxy.settings)
  onTestFinished(() => relay.close())

  expect(await relay.send({ query: '', headers: {}, body: '{}' })).toMatchObject({ status: 200 })
})

it.each([
  ['HTTP/1.1 403 X\r\n\r\n', 'the proxy did not connect to the host: PROXY_HTTP_403'],
  ['HTTP/1.1 407 X\r\n\r\n', 'the proxy requires valid credentials: PROXY_HTTP_407'],
  ['HTTP/1.1 502 X\r\n\r\n', 'the proxy did not connect to the host: PROXY_HTTP_502'],
  ['', 'the connection to the proxy failed: UND_ERR_PRX_CONN'],
])('names the cause if the proxy responds with %j', async (response, failure) => {
  // This proxy only responds. It neither resolves nor connects to the target.
  const server = createServer((socket) => socket.once('data', () => socket.end(response)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const httpProxy = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const client = createDeliveryClient(undefined, { proxy: { httpProxy, httpsProxy: '', noProxy: '' } })
  onTestFinished(() => client.closeAfter(Promise.resolve()))

  expect(await client.post('http://backend.test/', {}, '{}')).toEqual({ failure })
})

it('times out if the proxy accepts the connection but never responds', async () => {
  const server = createServer((socket) => socket.resume())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const httpProxy = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const dispatcher = createDispatcher({ httpProxy, httpsProxy: '', noProxy: '' }, { connectTimeoutMs: 100 })
  onTestFinished(() => dispatcher.destroy())

  await expect(dispatcher.request({ origin: 'http://vendor.test', path: '/', method: 'GET' })).rejects.toThrow(/timeout/i)
})
