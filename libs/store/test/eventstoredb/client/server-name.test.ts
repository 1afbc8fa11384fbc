import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { createCertificate } from '../../../../../test/double/certificate.js'
import { startDouble } from '../../../../../test/double/index.js'

describe('a TLS connection to an IP address', () => {
  it('sends no server name, because Node 26 rejects an IP address as a server name', async () => {
    const certificate = await createCertificate()
    const serverNames: unknown[] = []
    const server = createServer({ cert: certificate.cert, key: certificate.key, ALPNProtocols: ['h2'] }, (socket) => {
      serverNames.push(socket.servername)
      socket.destroy()
    })
    onTestFinished(() => {
      server.close()
      certificate.remove()
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const { port } = server.address() as AddressInfo

    const connectionString = `esdb://127.0.0.1:${port}?tls=true&tlsCAFile=${certificate.caFile}`
    await expect(openEsdbStoreWithoutProjections({ connectionString, retryForMs: 100 })).rejects.toThrow(/not responding/)

    expect(new Set(serverNames)).toEqual(new Set([false]))
  })

  it('rejects a trusted certificate that does not cover the IP address', async () => {
    const certificate = await createCertificate(undefined, 'localhost', '127.0.0.9')
    const double = await startDouble({ tls: true, certificate })
    onTestFinished(async () => {
      await double.close()
      certificate.remove()
    })

    await expect(openEsdbStoreWithoutProjections({ connectionString: double.url, retryForMs: 100 })).rejects.toThrow(
      /certificate of 127\.0\.0\.1 does not match/,
    )
  })
})
