import { createServer, type AddressInfo } from 'node:net'
import { describe, expect, it, vi } from 'vitest'
import { StoreUnavailable } from '#store'
import { makeCertificate } from '../../../../test/double/certificate.js'
import { startCluster, startDouble } from '../../../../test/double/index.js'
import { expectWithin } from '../store-fixture.js'
import { InvalidConnectionString, openEsdbEventStore } from '../../src/eventstoredb/index.js'
import { collectMessages } from '../../../../test/support/test-logger.js'

// Each waits for the patience of a whole opening: so they wait together.
describe.concurrent('a server that does not answer', () => {
  it('given an address where nothing listens, when the store is opened, then it says so', async () => {
    const opening = openEsdbEventStore({ connectionString: 'esdb://127.0.0.1:1?tls=false' })
    await expect(expectWithin('an answer', opening)).rejects.toThrow(StoreUnavailable)
  })

  it('given a server that takes connections and stays silent, when the store is opened, then it says so', async () => {
    const silent = createServer(() => undefined)
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
    const { port } = silent.address() as AddressInfo
    const opening = openEsdbEventStore({ connectionString: `esdb://127.0.0.1:${port}?tls=false` })
    await expect(expectWithin('an answer', opening)).rejects.toThrow(StoreUnavailable)
    silent.close()
  })

  it('given a cluster of which no member answers, when the store is opened, then it says so', async () => {
    const cluster = await startCluster(2)
    await Promise.all([cluster.stop(0), cluster.stop(1)])
    const opening = openEsdbEventStore({ connectionString: cluster.url })
    await expect(expectWithin('an answer', opening)).rejects.toThrow(/no server answers/)
    await cluster.close()
  })

  it.each([
    [
      'whose authority is not named',
      { tls: true },
      (url: string) => url.replace(/&tlsCAFile=.*/, ''),
      /not trusted: name the authority with tlsCAFile/,
    ],
    [
      'that speaks TLS to a client that does not',
      { tls: true },
      (url: string) => url.replace(/tls=.*/, 'tls=false'),
      /Check host, port, tls/,
    ],
    ['that does not speak TLS', {}, (url: string) => url.replace('tls=false', 'tls=true'), /needs tls=false/],
    ['of a name that nobody has', {}, (url: string) => url.replace('127.0.0.1', 'nobody.invalid'), /host name is not known/],
  ])('given a server %s, when the store is opened, then the message names the remedy', async (_, options, change, message) => {
    const double = await startDouble(options)
    const opening = openEsdbEventStore({ connectionString: change(double.url), patience: 1_000 })
    await expect(expectWithin('an answer', opening)).rejects.toThrow(message)
    await double.close()
  })
})

describe('a certificate that cannot be used', () => {
  const longAgo = new Date('2026-01-31T12:00:00.000Z')
  it.each([
    ['that has expired', makeCertificate(longAgo), /localhost: its certificate was valid until 2026-01-31T12:00:00.000Z: renew it/],
    ['for another host', makeCertificate(undefined, 'node7'), /localhost: its certificate is for DNS:node7, IP.* and not for this name/],
  ])('given one %s, when the store is opened, then the message says which of its flaws it is', async (_, made, message) => {
    const certificate = await made
    const double = await startDouble({ tls: true, certificate })
    const opening = openEsdbEventStore({ connectionString: double.url.replace('127.0.0.1', 'localhost'), patience: 500 })
    await expect(expectWithin('an answer', opening)).rejects.toThrow(message)
    await double.close()
  })
})

describe('an option that the client does not know', () => {
  it('given one, when the store is opened, then it is named, and the password is printed nowhere', async () => {
    const double = await startDouble({ tls: true, users: { admin: { password: 'hidden-one', groups: ['$admins'] } } })
    const printed = vi.spyOn(console, 'warn').mockImplementation(() => undefined)
    const said: string[] = []
    const connectionString = `${double.urlAs('admin', 'hidden-one')}&connectTimeout=5`
    const store = await openEsdbEventStore({ connectionString, logger: collectMessages(said) })
    expect(printed).not.toHaveBeenCalled()
    expect(said).toEqual([expect.stringMatching(/Unknown option key "connectTimeout"/)])
    expect(said.join()).not.toContain('hidden-one')
    printed.mockRestore()
    await store.close()
    await double.close()
  })
})

describe('a connection string that cannot be right', () => {
  it.each([
    ['http://127.0.0.1:2113', /must begin with esdb/],
    ['esdb://', /cannot be read/],
    ['esdb://user:secret@host:port?tls=perhaps', /connection string/],
    ['esdb://user:secret%@host:2113', /percent-encoded/],
    ['esdb://host:2113?tlsVerifyCert=false', /tlsCAFile/],
    ['esdb://host:2113?throwOnAppendFailure=false', /throwOnAppendFailure/],
    ['esdb://user:secret@host:2113?tls=true&tlsCAFile=/nowhere/ca.crt', /names a file that is not there/],
  ])('given %s, when the store is opened, then the message names what is wrong and no password', async (connectionString, message) => {
    const error: unknown = await openEsdbEventStore({ connectionString }).catch((error: unknown) => error)
    expect(error).toBeInstanceOf(InvalidConnectionString)
    expect(String(error)).toMatch(message)
    expect(String(error)).not.toContain('secret')
  })
})
