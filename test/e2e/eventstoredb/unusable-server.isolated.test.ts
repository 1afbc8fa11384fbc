import { EventStoreDBClient } from '@eventstore/db-client'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDouble, type Double, type DoubleOptions } from '../../double/index.js'
import { ensureTestSigningKey } from '../../support/service/audit-key.js'
import { eventually } from '../../support/runner/eventually.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { writeKey } from '../../support/service/test-settings.js'
import { adminAccount, sdkAppId, secretKey, token } from '../../support/service/world.js'
import { closedAddress, unknownHost } from '../../support/faults/unreachable.js'

/** The longest time from the start of the process to its exit, in milliseconds, including module loading. */
const maxRunTimeMs = 60_000
const secret = 'hidden-password'
const users = {
  admin: { password: 'changeit', groups: ['$admins'] },
  guest: { password: secret, groups: [] },
  reader: { password: secret, groups: [] },
}

interface Case {
  readonly name: string
  /** Sets up a server and returns its connection string. */
  readonly url: () => string | Promise<string>
  readonly code: 1 | 78
  /** The remedy that the error message must name. */
  readonly remedy: RegExp
  /** The service retries until its timeout. Such a case is started first, and the others run in the meantime. */
  readonly waits?: true
}

describe('a service that starts with an unusable EventStoreDB', () => {
  let directory: string
  let keysFile: string
  let aclServer: Double
  const startedCases = new Map<Case, Promise<Program>>()
  const doubles: Double[] = []
  const programs: Program[] = []
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-refused-'))
    keysFile = (await writeKey(directory)).file
    aclServer = await startServerWithAcls()
    // The starts are staggered by the duration of one fast failure, so that each is timed without competing for the CPU.
    const fastCases = cases.filter(({ code, waits }) => code === 1 && !waits)
    for (const [index, testCase] of cases.filter(({ waits }) => waits).entries()) {
      startedCases.set(testCase, startCase(testCase))
      const fastCase = fastCases[index]!
      startedCases.set(fastCase, startCase(fastCase))
      await (
        await startedCases.get(fastCase)!
      ).ended
    }
  })
  afterAll(async () => {
    for (const program of programs) {
      program.kill('SIGKILL')
    }
    await Promise.all(programs.map(({ ended }) => ended))
    await Promise.all(doubles.map((double) => double.close()))
    await rm(directory, { recursive: true, force: true })
  })

  const startServer = async (options: DoubleOptions = {}): Promise<Double> => {
    const server = await startDouble(options)
    doubles.push(server)
    return server
  }
  /** A server whose ACLs give `reader` read-only access to everything that the service reads, and give `guest` no access. */
  const startServerWithAcls = async (): Promise<Double> => {
    const server = await startServer({ tls: true, users })
    const admin = EventStoreDBClient.connectionString(server.urlAs('admin', 'changeit'))
    for (const stream of ['$all', '$projections-$all', '$projections-room-history', '$projections-owner-trail', '$ce-room']) {
      await admin.setStreamMetadata(stream, { acl: { readRoles: ['reader'] } })
    }
    await admin.setStreamMetadata('projectionDeployments', { acl: { writeRoles: ['$admins'] } })
    await admin.dispose()
    return server
  }
  /** TLS needs a host name. Node prints a warning for an IP address. */
  const withHostName = (url: string): string => url.replace('127.0.0.1', 'localhost')
  const start = async (url: string): Promise<Program> => {
    const cwd = await mkdtemp(join(directory, 'run-'))
    const program = serve(cwd, {
      PORT: '0',
      DATA_DIR: cwd,
      EVENT_STORE_URL: withHostName(url),
      AUDIT_SIGNING_KEY_FILE: ensureTestSigningKey(),
      LIVE_BASE_URL: `http://${closedAddress}`,
      LIVE_SDK_APP_ID: String(sdkAppId),
      LIVE_ADMIN_ACCOUNT: adminAccount,
      LIVE_SECRET_KEY: secretKey,
      LIVE_CALLBACK_TOKEN: token,
      API_KEYS_FILE: keysFile,
    })
    programs.push(program)
    return program
  }

  const startCase = async ({ url }: Case): Promise<Program> => start(await url())

  const buildUrl = (host: string) => `esdb://guest:${secret}@${host}`
  const cases: readonly Case[] = [
    { name: 'an unsupported URL scheme', url: () => `postgres://guest:${secret}@host/db`, code: 78, remedy: /must be sqlite:PATH, or an/ },
    { name: 'an invalid port', url: () => buildUrl('host:port?tls=true'), code: 78, remedy: /cannot be parsed\..* Example: esdb:\/\// },
    {
      name: 'an option that has no effect',
      url: () => buildUrl('host:2113?tlsVerifyCert=false'),
      code: 78,
      remedy: /Set tlsCAFile to the CA certificate/,
    },
    {
      name: 'a missing CA file',
      url: () => buildUrl('host:2113?tlsCAFile=/nowhere/ca.crt'),
      code: 78,
      remedy: /userKeyFile does not exist/,
    },
    {
      name: 'a wrong password',
      url: async () => (await startServer({ tls: true, users })).urlAs('admin', secret),
      code: 1,
      remedy: /access denied. Check the user and password/,
    },
    {
      name: 'a server with projections disabled',
      url: async () => (await startServer({ projections: 'none' })).url,
      code: 1,
      remedy: /Start .* EVENTSTORE_RUN_PROJECTIONS=All/,
    },
    {
      name: 'a user without permission to manage projections',
      url: async () => {
        const server = await startServer()
        server.faults.always({ kind: 'denied', on: 'projections' })
        return server.url
      },
      code: 1,
      remedy: /may not manage projections. Connect as a member of the group \$admins/,
    },
    {
      name: 'an ACL that denies access to the log',
      url: () => aclServer.urlAs('guest', secret),
      code: 1,
      remedy: /ACLs.* must be able to read \$all/,
    },
    {
      name: 'an ACL that denies writes to a stream',
      url: () => aclServer.urlAs('reader', secret),
      code: 1,
      remedy: /access denied. .*ACLs.* read and write streams/,
    },
    {
      name: 'an unknown host',
      url: () => buildUrl(`${unknownHost}:2113?tls=true`),
      code: 78,
      remedy: /host name could not be resolved/,
      waits: true,
    },
    {
      name: 'a TLS server with an untrusted CA',
      url: async () => (await startServer({ tls: true, users })).urlAs('guest', secret).replace(/&tlsCAFile=.*/, ''),
      code: 1,
      remedy: /certificate of \S+ is not trusted\. Set tlsCAFile/,
      waits: true,
    },
    {
      name: 'tls=true for a server without TLS',
      url: async () => (await startServer()).urlAs('guest', secret).replace('tls=false', 'tls=true'),
      code: 1,
      remedy: /does not use TLS\. .* needs tls=false/,
      waits: true,
    },
  ]

  it.concurrent.each(cases)('reports $name with the setting and the fix, hides the password, and exits with $code', async (testCase) => {
    const { code, remedy } = testCase
    const program = await (startedCases.get(testCase) ?? startCase(testCase))
    const { afterMs, ...exitStatus } = await program.ended
    const message = program.stderr()
    expect(exitStatus).toEqual({ code, signal: null })
    expect(message).toMatch(remedy)
    const [firstLine, ...otherLines] = message.trimEnd().split('\n')
    expect(code === 78 ? otherLines[0] : firstLine).toMatch(/^ *EVENT_STORE_URL:? (?!EVENT_STORE_URL)/)
    expect(message).not.toMatch(/EVENT_STORE_URL.*EVENT_STORE_URL/)
    expect(otherLines).toHaveLength(code === 78 ? 2 : 0)
    expect(program.output()).not.toContain(secret)
    expect(program.output()).not.toMatch(/^\s+at |\\n\s+at /m)
    expect(program.stdout()).not.toMatch(/listening|started/)
    expect(afterMs).toBeLessThanOrEqual(maxRunTimeMs)
  })

  it('logs that it is waiting for the server, and starts once the server is up', async () => {
    const server = await startServer()
    await server.stop()
    const program = await start(server.url)
    await eventually(() =>
      /EVENT_STORE_URL: .*the server is not responding.*Waiting for the store to become available\n$/.test(program.stderr()),
    )
    await server.start()
    expect((await fetch(`${await waitForUrl(program)}/health/ready`)).status).toBe(200)
    expect(program.stderr().trimEnd().split('\n')).toHaveLength(1)
  })
})
