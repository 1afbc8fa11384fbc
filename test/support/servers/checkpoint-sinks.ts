import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { createServer } from 'node:https'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createCertificate } from '../../double/certificate.js'

/** A checkpoint sink whose contents a test can inspect. */
export interface TestCheckpointSink {
  /** The environment variables that point the service at this sink. */
  readonly env: Readonly<Record<string, string>>
  read(name: string): Promise<string | undefined>
  close(): Promise<void>
}

export const createDirectoryTestSink = async (): Promise<TestCheckpointSink> => {
  const parentDirectory = await mkdtemp(join(tmpdir(), 'room-ledger-sink-'))
  const directory = join(parentDirectory, 'checkpoints')
  return {
    env: { AUDIT_CHECKPOINT_SINK: directory },
    read: (name) => readFile(join(directory, name), 'utf8').catch(() => undefined),
    close: () => rm(parentDirectory, { recursive: true, force: true }),
  }
}

const authorization = `Basic ${Buffer.from('ledger:p@ss').toString('base64')}`

/** Starts an HTTPS sink that stores and serves files under `/of/this`. It requires a password and a token in the query string. */
export const startHttpsTestSink = async (): Promise<TestCheckpointSink & { readonly files: Map<string, string> }> => {
  const { cert, key, caFile, remove } = await createCertificate()
  const files = new Map<string, string>()
  const server = createServer({ cert, key }, async (request, response) => {
    const [, name, query] = /^\/of\/this\/([^/?]+)\?(.*)$/.exec(request.url ?? '') ?? []
    if (name === undefined || query !== 'token=t' || request.headers.authorization !== authorization) {
      return void response.writeHead(403).end()
    }
    if (request.method === 'PUT') {
      const body = Buffer.concat(await Array.fromAsync<Buffer>(request)).toString()
      files.set(name, body)
      return void response.writeHead(201).end()
    }
    response.writeHead(files.has(name) ? 200 : 404).end(files.get(name))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return {
    env: { AUDIT_CHECKPOINT_SINK: `https://ledger:p%40ss@127.0.0.1:${port}/of/this/?token=t`, NODE_EXTRA_CA_CERTS: caFile },
    files,
    read: async (name) => files.get(name),
    close: async () => {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
      remove()
    },
  }
}
