import { once } from 'node:events'
import { createSecureServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { createLiveEngine } from '#live-engine'
import { createCertificate } from '../../../test/double/certificate.js'
import { startTcpProxy } from '../../../test/support/faults/tcp-proxy.js'
import { clientSettings } from './support/client.js'
import { ok } from './support/vendor-server.js'

/** Starts a vendor that supports HTTP/2 and HTTP/1.1, behind a proxy that can silently drop connections. */
const startGateway = async () => {
  const certificate = await createCertificate()
  const defaultCertificates = getCACertificates()
  setDefaultCACertificates([...defaultCertificates, certificate.cert.toString()])
  const server = createSecureServer({ cert: certificate.cert, key: certificate.key, allowHTTP1: true }, (request, response) => {
    request.resume().on('end', () => response.end(JSON.stringify(ok())))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const line = await startTcpProxy(() => `https://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const live = createLiveEngine({ baseUrl: line.url.replace('http:', 'https:'), timeoutMs: 15_000, ...clientSettings })
  onTestFinished(async () => {
    await line.close()
    await live.close()
    server.close()
    setDefaultCACertificates(defaultCertificates)
    certificate.remove()
  })
  return { live, line }
}

// undici offers HTTP/2 by default since version 8 (nodejs/undici#4828), and then all calls share one connection.
it('fails at most one call if a firewall silently drops a connection', async () => {
  const { live, line } = await startGateway()
  expect(await live.destroyRoom({ roomId: 'r' })).toMatchObject({ outcome: 'ok' })
  line.discardTraffic()
  const outcomes: string[] = []
  for (let n = 0; n < 12; n += 1) {
    outcomes.push((await live.destroyRoom({ roomId: 'r' })).outcome)
  }
  expect(outcomes.filter((outcome) => outcome === 'unknown').length).toBeLessThanOrEqual(1)
  expect(outcomes).not.toContain('held')
})
