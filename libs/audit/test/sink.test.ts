import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:https'
import type { RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { startHttpsTestSink } from '../../../test/support/checkpoint-sinks.js'
import { createCertificate, type Certificate } from '../../../test/double/certificate.js'
import { openCheckpointSink } from '../src/index.js'
import { createTestDirectory } from './support/ledger.js'
import { closedAddress } from '../../../test/support/unreachable.js'

describe('checkpoint storage in a directory', () => {
  it('stores each checkpoint in a file named after its tree size, and returns the latest checkpoint', async () => {
    const directory = join(createTestDirectory(), 'deep', 'sink')
    const sink = openCheckpointSink(directory)
    expect(await sink.latest(false)).toBeUndefined()
    await expect(sink.latest(true)).rejects.toThrow(/the directory .* does not exist/)
    for (const size of [1, 22]) {
      await sink.put(size, `note ${size}\n`)
    }
    expect(await sink.latest(true)).toBe('note 22\n')
    expect(readdirSync(directory).toSorted()).toEqual(['checkpoint-1.txt', 'checkpoint-22.txt', 'latest.txt'])
    expect(readFileSync(join(directory, 'checkpoint-1.txt'), 'utf8')).toBe('note 1\n')
  })

  it('reports the path and error code if the directory cannot be used', async () => {
    const parentDirectory = createTestDirectory()
    writeFileSync(join(parentDirectory, 'file'), '')
    const sink = openCheckpointSink(join(parentDirectory, 'file', 'sink'))
    await expect(sink.latest(false)).rejects.toThrow(/file.sink cannot be read \(ENOTDIR\)/)
    await expect(sink.put(1, 'note')).rejects.toThrow(/file.sink cannot be written \((ENOTDIR|EEXIST)\)/)
    mkdirSync(join(parentDirectory, 'sink', 'latest.txt'), { recursive: true })
    await expect(openCheckpointSink(join(parentDirectory, 'sink')).latest(true)).rejects.toThrow(/EISDIR/)
  })
})

describe('checkpoint storage over HTTPS', () => {
  const defaultCertificates = getCACertificates('default')
  let certificate: Certificate
  let server: Server | undefined
  beforeAll(async () => {
    certificate = await createCertificate()
    setDefaultCACertificates([...defaultCertificates, certificate.cert.toString()])
  })
  afterAll(() => {
    setDefaultCACertificates(defaultCertificates)
    certificate.remove()
  })
  afterEach(async () => {
    server?.closeAllConnections()
    await new Promise((resolve) => (server ? server.close(resolve) : resolve(undefined)))
    server = undefined
  })
  const startSink = async (listener: RequestListener) => {
    server = createServer({ cert: certificate.cert, key: certificate.key }, listener).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return openCheckpointSink(`https://user:secret@127.0.0.1:${(server.address() as AddressInfo).port}/of/this?token=secret`)
  }

  it('stores checkpoints and returns the latest checkpoint', async () => {
    const sinkServer = await startHttpsTestSink()
    setDefaultCACertificates([...defaultCertificates, readFileSync(sinkServer.env['NODE_EXTRA_CA_CERTS']!, 'utf8')])
    try {
      const sink = openCheckpointSink(sinkServer.env['AUDIT_CHECKPOINT_SINK']!)
      expect(await sink.latest(true)).toBeUndefined()
      await sink.put(3, 'note 3\n')
      expect([await sink.latest(true), [...sinkServer.files.keys()]]).toEqual(['note 3\n', ['checkpoint-3.txt', 'latest.txt']])
    } finally {
      setDefaultCACertificates([...defaultCertificates, certificate.cert.toString()])
      await sinkServer.close()
    }
  })

  it.each<[string, RequestListener, RegExp]>([
    ['denies access', (_, response) => void response.writeHead(403).end('no'), /responded with 403/],
    ['redirects', (_, response) => void response.writeHead(302, { Location: `https://${closedAddress}/` }).end(), /responded with 302/],
    ['hangs up', (request) => void request.socket.destroy(), /did not respond/],
    ['fails', (_, response) => void response.writeHead(500).end(), /responded with 500/],
  ])('fails if the server %s, and does not reveal the password or query string', async (_, listener, expectedMessage) => {
    const sink = await startSink(listener)
    for (const request of [sink.latest(true), sink.put(1, 'note')]) {
      const error = await request.then(
        () => undefined,
        (thrown: Error) => thrown,
      )
      expect(error?.message).toMatch(expectedMessage)
      expect(`${error?.message} ${sink.name}`).not.toContain('secret')
    }
  })

  it('stops reading an endless response', async () => {
    const sink = await startSink((_, response) => {
      const writeMore = (): void => void (response.write('x'.repeat(10_000)) ? setImmediate(writeMore) : response.once('drain', writeMore))
      writeMore()
    })
    await expect(sink.latest(true)).rejects.toThrow(/too large to be a checkpoint/)
  })

  it('reports an untrusted certificate', async () => {
    setDefaultCACertificates(defaultCertificates)
    try {
      const sink = await startSink((_, response) => void response.end())
      await expect(sink.latest(true)).rejects.toThrow(/SELF_SIGNED/)
    } finally {
      setDefaultCACertificates([...defaultCertificates, certificate.cert.toString()])
    }
  })
})
