import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo } from 'node:net'
import { describe, expect, it, vi } from 'vitest'
import { StoreUnavailableError } from '#store'
import { createCertificate } from '../../../../../test/double/certificate.js'
import { startCluster, startDouble } from '../../../../../test/double/index.js'
import { expectWithin } from '../../support/store-fixture.js'
import { InvalidConnectionStringError, openEsdbStoreWithoutProjections } from '../../../src/eventstoredb/index.js'
import { collectMessages } from '../../../../../test/support/service/test-logger.js'
import { closedAddress, unknownHost } from '../../../../../test/support/faults/unreachable.js'

// These tests run concurrently, because each one waits for the whole startup retry budget.
describe.concurrent('opening a connection to EventStoreDB', () => {
  it('throws StoreUnavailableError if nothing listens on the port', async () => {
    const opening = openEsdbStoreWithoutProjections({ connectionString: `esdb://${closedAddress}?tls=false` })
    await expect(expectWithin('a response', opening)).rejects.toThrow(StoreUnavailableError)
  })

  it('throws StoreUnavailableError if the server accepts connections but stays silent', async () => {
    const silentServer = createServer(() => undefined)
    await new Promise<void>((resolve) => silentServer.listen(0, '127.0.0.1', resolve))
    const { port } = silentServer.address() as AddressInfo
    const opening = openEsdbStoreWithoutProjections({ connectionString: `esdb://127.0.0.1:${port}?tls=false` })
    await expect(expectWithin('a response', opening)).rejects.toThrow(StoreUnavailableError)
    silentServer.close()
  })

  it('reports that the server is not responding if all cluster nodes are down', async () => {
    const cluster = await startCluster(2)
    await Promise.all([cluster.stop(0), cluster.stop(1)])
    const opening = openEsdbStoreWithoutProjections({ connectionString: cluster.url })
    await expect(expectWithin('a response', opening)).rejects.toThrow(/the server is not responding/)
    await cluster.close()
  })

  it('connects with a CA certificate that was saved as UTF-16, but only with a byte order mark', async () => {
    const double = await startDouble({ tls: true })
    const caFile = /tlsCAFile=(.+)/.exec(double.url)![1]!
    writeFileSync(caFile, `\uFEFF${readFileSync(caFile, 'utf8')}`, 'utf16le')
    const store = await openEsdbStoreWithoutProjections({ connectionString: double.url, retryForMs: 1_000 })
    expect(await store.head()).toBeTypeOf('bigint')
    await store.close()

    writeFileSync(caFile, readFileSync(caFile).subarray(2))
    await expect(openEsdbStoreWithoutProjections({ connectionString: double.url })).rejects.toThrow('UTF-16 without a byte order mark')
    await double.close()
  })

  it.each([
    ['a missing CA certificate', { tls: true }, (url: string) => url.replace(/&tlsCAFile=.*/, ''), /not trusted\. Set tlsCAFile/],
    ['tls=false on a server that uses TLS', { tls: true }, (url: string) => url.replace(/tls=.*/, 'tls=false'), /Check host, port, tls/],
    ['tls=true on a server without TLS', {}, (url: string) => url.replace('tls=false', 'tls=true'), /needs tls=false/],
    ['an unresolvable host name', {}, (url: string) => url.replace('127.0.0.1', unknownHost), /host name could not be resolved/],
  ])('explains how to fix a connection string with %s', async (_, options, changeUrl, message) => {
    const double = await startDouble(options)
    const opening = openEsdbStoreWithoutProjections({ connectionString: changeUrl(double.url), retryForMs: 1_000 })
    await expect(expectWithin('a response', opening)).rejects.toThrow(message)
    await double.close()
  })
})

describe('an invalid server certificate', () => {
  const expiryDate = new Date('2026-01-31T12:00:00.000Z')
  it.each([
    ['has expired', createCertificate(expiryDate), /certificate of localhost expired at 2026-01-31T12:00:00.000Z\. Renew it/],
    [
      'belongs to another host',
      createCertificate(undefined, 'node7'),
      /certificate of localhost does not match that host name \(valid names: DNS:node7, IP/,
    ],
  ])('is reported with a specific error message if the certificate %s', async (_, pendingCertificate, message) => {
    const certificate = await pendingCertificate
    const double = await startDouble({ tls: true, certificate })
    const opening = openEsdbStoreWithoutProjections({ connectionString: double.url.replace('127.0.0.1', 'localhost'), retryForMs: 500 })
    await expect(expectWithin('a response', opening)).rejects.toThrow(message)
    await double.close()
  })
})

describe('an unknown option in the connection string', () => {
  it('is logged by name, without the password', async () => {
    const double = await startDouble({ tls: true, users: { admin: { password: 'hidden-one', groups: ['$admins'] } } })
    const consoleWarn = vi.spyOn(console, 'warn').mockImplementation(() => undefined)
    const warnings: string[] = []
    const connectionString = `${double.urlAs('admin', 'hidden-one')}&connectTimeout=5`
    const store = await openEsdbStoreWithoutProjections({ connectionString, logger: collectMessages(warnings) })
    expect(consoleWarn).not.toHaveBeenCalled()
    expect(warnings).toEqual([expect.stringMatching(/Unknown option key "connectTimeout"/)])
    expect(warnings.join()).not.toContain('hidden-one')
    consoleWarn.mockRestore()
    await store.close()
    await double.close()
  })
})

describe('parsing an invalid connection string', () => {
  it.each([
    ['http://127.0.0.1:2113', /must begin with esdb/],
    ['esdb://', /cannot be parsed/],
    ['esdb://user:secret@host:port?tls=perhaps', /connection string/],
    ['esdb://user:secret%@host:2113', /percent-encoded/],
    ['esdb://host:2113?tlsVerifyCert=false', /tlsCAFile/],
    ['esdb://host:2113?throwOnAppendFailure=false', /throwOnAppendFailure/],
    ['esdb://user:secret@host:2113?tls=true&tlsCAFile=/nowhere/ca.crt', /userKeyFile does not exist/],
  ])('rejects %s with an explanation that omits the password', async (connectionString, message) => {
    const error: unknown = await openEsdbStoreWithoutProjections({ connectionString }).catch((error: unknown) => error)
    expect(error).toBeInstanceOf(InvalidConnectionStringError)
    expect(String(error)).toMatch(message)
    expect(String(error)).not.toContain('secret')
  })
})
