import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createChaosClients } from '../../chaos/harness/clients.js'
import { createChaosEnvironment } from '../../chaos/harness/environment.js'
import { startDouble } from '../../double/index.js'
import { runProgram, waitForUrl, type Program } from '../../support/programs/program.js'
import { eventually } from '../../support/runner/eventually.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { openCollector } from '../../support/servers/collector.js'
import { runNginx } from '../../support/servers/nginx.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildRevisionsByRoom, startRoomReceiver } from '../../support/servers/room-receiver.js'
import { createApiCaller } from '../../support/service/test-settings.js'
import { openTestStore } from '../../support/service/test-store.js'

const marker = 'm4rk3r-of-a-token'

/** Prepares a ledger whose instances and commands are real processes. `outputs` has everything that they have printed. */
const setUpLedger = async (engine: 'sqlite' | 'eventstoredb', settings = {}) => {
  const environment = await createChaosEnvironment()
  const { directory, secret, runId: name } = environment
  const store = await openTestStore(directory, engine)
  const programs: Program[] = []
  const buildEnv = (instance = 0, overrides = {}) =>
    environment.env(`instance-${instance}`, store.url, { DELIVERY_ALLOW: '127.0.0.1', ...settings, ...overrides })
  const start = (args: readonly string[], env): Program => {
    programs.push(runProgram(args, env, directory))
    return programs.at(-1)!
  }
  const stopAll = async (signal: NodeJS.Signals): Promise<void> => {
    programs.forEach((program) => program.kill(signal))
    await Promise.all(programs.map(({ ended }) => ended))
  }
  const call = (method: string, action = '', body?: object) =>
    createApiCaller(secret)(`${environment.nextInstanceUrl()}/v1/webhooks/${name}${action}`, method, body)
  onTestFinished(async () => {
    // Later tests may reuse a real server.
    await call('DELETE').catch(() => undefined)
    await stopAll('SIGKILL')
    await Promise.all([environment.close(), store.close()])
  })
  await writeFile(join(directory, 'key'), secret)
  await writeFile(join(directory, 'headers.txt'), `Authorization: Bearer ${marker}\n`)
  const run = async (args: readonly string[], env = buildEnv()) => {
    const program = start(args, env)
    return { code: (await program.ended).code, output: program.output() }
  }
  return {
    ...environment,
    name,
    store,
    call,
    run,
    buildEnv,
    stopAll,
    outputs: (): string[] => programs.map((program) => program.output()),
    serve: async (instance = 0, overrides = {}): Promise<void> => {
      const url = await waitForUrl(start(['serve'], buildEnv(instance, overrides)))
      await eventually(async () => (await fetch(`${url}/health/ready`)).ok)
      environment.instances[instance] = url
    },
    runWebhooks: (command: string, ...args: string[]) =>
      run([
        'webhooks',
        command,
        ...(command === 'list' ? [] : [name]),
        ...args,
        '--service',
        environment.instances.at(-1)!,
        '--key-file',
        'key',
      ]),
    rename: async (RoomId: string, RoomName: string): Promise<void> => {
      const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: Date.now(), RoomInfo: { RoomId, RoomName } }
      expect(await createChaosClients(environment).sendCallback(body)).toBe(true)
    },
  }
}

withRequiredPrograms(['nginx'], 'a webhook behind a gateway', () => {
  describe('a webhook behind an nginx that demands a token', () => {
    it.each([
      ['sqlite', [0]],
      ['eventstoredb', [0, 1]],
    ] as const)(
      'is blocked until it has the token, and keeps it through a kill, on %s with the instances %j',
      async (engine, instances) => {
        const ledger = await setUpLedger(engine)
        const receiver = await startRoomReceiver()
        const address = `127.0.0.1:${await findFreePort()}`
        const guard = `if ($http_authorization != "Bearer ${marker}") { add_header Retry-After 3600 always; return 429; }`
        await runNginx(`server { listen ${address}; location / { ${guard} proxy_pass ${new URL(receiver.url).origin}; } }`)
        const roomIds = ['a', 'b', 'c'].map((letter) => `${ledger.runId}-${letter}`)
        const renameRooms = (title: string) => Promise.all(roomIds.map((roomId) => ledger.rename(roomId, title)))
        const serveAll = async (): Promise<void> => {
          for (const instance of instances) {
            await ledger.serve(instance)
          }
        }
        await serveAll()
        await ledger.runWebhooks('set', '--url', `http://${address}/events`)
        await renameRooms('one')
        await renameRooms('two')
        await eventually(async () => (await ledger.call('GET')).body.waitingRooms[0]?.answer === '429')
        expect(receiver.deliveries).toEqual([])

        // The gateway has asked for an hour's pause, so only an immediate retry can deliver the events in time.
        expect(await ledger.runWebhooks('headers', '--headers-file', 'headers.txt')).toMatchObject({ code: 0 })
        await expect.poll(receiver.getRevisionsByRoom).toEqual(buildRevisionsByRoom(roomIds, 2))

        await ledger.stopAll('SIGKILL')
        await serveAll()
        await renameRooms('three')
        await expect.poll(receiver.getRevisionsByRoom).toEqual(buildRevisionsByRoom(roomIds, 3))
      },
    )
  })
})

describe("the value of a webhook's header", () => {
  it('reaches only the receiver, whichever route or command is used, and outlasts a restore and a migration', async () => {
    const collector = await openCollector()
    const server = await startDouble()
    const receiver = await startReceiver(({ headers: { authorization = '' } }) => ({
      status: 503,
      headers: { 'Retry-After': authorization, 'X-Echo': authorization, Location: `/${encodeURIComponent(authorization)}` },
      body: authorization,
    }))
    const ledger = await setUpLedger('sqlite', { LOG_LEVEL: 'trace', OTEL_EXPORTER_OTLP_ENDPOINT: collector.url })
    onTestFinished(async () => void (await Promise.all([collector.close(), server.close(), receiver.close()])))
    const expectSuccess = async (result) => expect(await result).toMatchObject({ code: 0 })
    const expectHeaderSent = async (): Promise<void> => {
      receiver.deliveries.length = 0
      await ledger.call('POST', '/test')
      expect(receiver.deliveries.at(-1)!.headers.authorization).toBe(`Bearer ${marker}`)
    }
    const headersFile = ['--headers-file', 'headers.txt']
    await ledger.serve()
    await expectSuccess(ledger.runWebhooks('set', '--url', receiver.url, ...headersFile))
    await ledger.rename('hall', 'one')
    await ledger.rename('hall', 'two')
    await eventually(async () => (await ledger.call('GET')).body.waitingRooms.length === 1)

    const commands = [
      ['list'],
      ['show'],
      ['attempts'],
      ['skip'],
      ['pause'],
      ['seek', 'start'],
      ['resume'],
      ['secret'],
      ['move', '--url', `${receiver.url}/moved`, ...headersFile],
      ['headers', ...headersFile],
    ]
    for (const [command, ...args] of commands) {
      await expectSuccess(ledger.runWebhooks(command!, ...args, '--json'))
    }
    await ledger.runWebhooks('show')
    await ledger.runWebhooks('test')
    await ledger.runWebhooks('set', '--url', receiver.url, ...headersFile)
    await ledger.runWebhooks('headers', '--headers-file', `Authorization: Bearer ${marker}`)
    const [registration] = await ledger.store.events('webhooks')
    const paths = [
      ...['', '&format=csv'].flatMap((format) => [
        `/v1/audit/export?types=AuditAccessed${format}`,
        `/v1/audit/access-log?automatic=true${format}`,
        `/v1/audit/activity?person=all${format}`,
      ]),
      `/v1/audit/events/${registration!.id}`,
      '/v1/audit/export',
      '/v1/events',
      '/v1/consumers',
      '/v1/status',
      '/health/ready',
      '/metrics',
    ]
    const responses = await Array.fromAsync(paths, async (path) =>
      (await fetch(ledger.instances[0] + path, { headers: { Authorization: `Bearer ${ledger.secret}` } })).text(),
    )
    await ledger.run(['doctor'])
    await expectSuccess(ledger.run(['backup', 'backup']))
    // The restore takes the last version of the headers from the ledger that it replaces.
    await ledger.call('POST', '/headers', { headers: { Authorization: `Bearer ${marker}`, 'X-Later': marker } })
    await ledger.stopAll('SIGTERM')

    await expectSuccess(ledger.run(['erase', 'nobody-at-all', '--reason', 'Requested', '--dry-run']))
    await expectSuccess(ledger.run(['restore', 'backup', '--dry-run']))
    await expectSuccess(ledger.run(['restore', 'backup', '--reason', 'Drill', '--move-to', 'old']))
    await ledger.serve()
    await expectHeaderSent()
    await ledger.stopAll('SIGTERM')

    await expectSuccess(ledger.run(['migrate', '--from', ledger.store.url, '--to', server.url]))
    await ledger.serve(0, { EVENT_STORE_URL: server.url })
    await expectHeaderSent()
    expect((await ledger.call('GET')).body.headerNames).toEqual(['authorization', 'x-later'])
    await ledger.run(['doctor'], ledger.buildEnv(0, { EVENT_STORE_URL: server.url }))
    await expectSuccess(ledger.runWebhooks('delete'))
    await ledger.stopAll('SIGTERM')

    expect(collector.text()).toContain('/v1/webhooks/')
    expect([...ledger.outputs(), ...responses, collector.text()].filter((text) => text.includes(marker))).toEqual([])
  })
})
