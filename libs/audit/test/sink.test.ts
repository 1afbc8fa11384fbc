import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:https'
import type { RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { startHttpsTestSink } from '../../../test/support/servers/checkpoint-sinks.js'
import { createCertificate, type Certificate } from '../../../test/double/certificate.js'
import { getBucketUrl, openCheckpointSink, type CheckpointSink } from '../src/index.js'
import { createDirectoryStorage } from '../src/checkpoints/sinks/directory-storage.js'
import { createListingSink } from '../src/checkpoints/sinks/listing-sink.js'
import { createTestDirectory } from './support/ledger.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

const buildNote = (size: number, restore = 0): string => `ledger\n${size}\n${Buffer.alloc(32, restore).toString('base64')}\n\n— signature\n`

/** Writes checkpoints before and after a restore. Both the writer and a newly opened sink must find each one. */
const expectNewestCheckpoints = async (open: () => CheckpointSink): Promise<void> => {
  const writer = open()
  for (const [size, restore] of [
    [9, 0],
    [10, 0],
    [10, 0],
    [99, 0],
    [100, 0],
    [8, 1],
    [10, 1],
    [11, 1],
  ] as const) {
    const note = buildNote(size, restore)
    await writer.put(size, note, restore)
    expect([await writer.latest(true), await open().latest(true)]).toEqual([note, note])
    expect(await open().lastRestoreNumber({ size, note }, 0)).toBe(restore)
  }
  await expect(writer.put(9, buildNote(9, 2))).rejects.toThrow('other content')
}

it.each([
  ['https://cos.ap-singapore.myqcloud.com', 'https://audit-125.cos.ap-singapore.myqcloud.com/'],
  ['https://audit-125.cos.ap-singapore.myqcloud.com', 'https://audit-125.cos.ap-singapore.myqcloud.com/'],
  ['https://minio.test:9000', 'https://minio.test:9000/audit-125/'],
])('addresses a bucket at %s as %s', (endpoint, url) => {
  expect(getBucketUrl(endpoint, 'audit-125').href).toBe(url)
})

describe('checkpoint storage in a directory', () => {
  it('finds the newest checkpoint if latest.txt cannot be replaced', async () => {
    const storage = createDirectoryStorage(createTestDirectory())
    await storage.create('latest.txt', buildNote(9))

    await expectNewestCheckpoints(() => createListingSink({ ...storage, replace: () => Promise.reject(new Error('write-once')) }))
  })

  it('ignores a latest.txt that was set back, and completes a file that a full disk cut short', async () => {
    const directory = createTestDirectory()
    const sink = openCheckpointSink(directory)
    await sink.put(2, buildNote(2))
    writeFileSync(join(directory, 'latest.txt'), buildNote(1))
    writeFileSync(join(directory, 'checkpoint-3.txt'), '')
    expect(await sink.latest(true)).toBe(buildNote(2))

    await sink.put(3, buildNote(3))

    expect(readFileSync(join(directory, 'checkpoint-3.txt'), 'utf8')).toBe(buildNote(3))
  })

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
    ['shows a sign-in page', (_, response) => void response.end('<!DOCTYPE html>Sign in'), /returned a web page/],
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

  it('finds the newest checkpoint on a server that never replaces a file', async () => {
    const files = new Map<string, string>()
    const { name } = await startSink(async (request, response) => {
      const content = files.get(request.url!)
      if (request.method === 'GET') {
        response.writeHead(content === undefined ? 404 : 200).end(content)
        return
      }
      files.set(request.url!, content ?? Buffer.concat(await Array.fromAsync<Buffer>(request)).toString())
      response.writeHead(content === undefined ? 201 : 409).end()
    })

    await expectNewestCheckpoints(() => openCheckpointSink(name))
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

it.each([false, true])('ignores a latest.txt that another instance has only partly written (with a cache: %s)', async (mayUseCache) => {
  const directory = createTestDirectory()
  const open = () => createListingSink(createDirectoryStorage(directory))
  const [older, newer] = [buildNote(22), buildNote(150, 1)]
  await open().put(22, older)
  await open().put(150, newer)
  const cutShort = Array.from(newer, (_, length) => newer.slice(0, length))
  const mixed = newer.slice(0, 20) + older.slice(19)

  for (const copy of [...cutShort, mixed, `${newer}\n`]) {
    const reader = open()
    writeFileSync(join(directory, 'latest.txt'), older)
    await reader.latest(true)
    writeFileSync(join(directory, 'latest.txt'), copy)

    expect(await reader.latest(true, { origin: 'ledger', mayUseCache })).toBe(newer)
  }
})
