import { once } from 'node:events'
import { createServer } from 'node:https'
import { json } from 'node:stream/consumers'
import { AccessDeniedError, EventStoreDBClient, jsonEvent, START, streamNameFilter } from '@eventstore/db-client'
import { expect, it, onTestFinished } from 'vitest'
import { createCertificate } from '../../double/certificate.js'
import { startExternalProgram } from '../../support/programs/documented-programs.js'
import { readSecuringCommands, readSubscriberLoginCommands, startSecuredDouble } from '../../support/servers/secured-server.js'
import { startTwoInstances } from '../../support/service/two-instances.js'

/** The admin URL of a real, empty server with TLS. */
const realAdminUrl = process.env['TEST_SECURE_EVENTSTORE_URL']

const connect = (url: string): EventStoreDBClient => {
  const client = EventStoreDBClient.connectionString(url)
  onTestFinished(() => client.dispose())
  return client
}

/** Runs the commands of both guides with known passwords. The subscriber's come first, because a new password works only after a delay. */
const expectSecuringCommandsToSucceed = async (host: string, password: string, caFile: string): Promise<void> => {
  const securingCommands = (await readSecuringCommands()).replace('admin:changeit', `admin:${password}`)
  const loginCommands = (await readSubscriberLoginCommands())
    .replace('$(openssl rand -hex 24)', 'ANALYTICS-PASSWORD')
    .replace('-u admin', `-u admin:${password}`)
  const passwords = { ADMIN_PASSWORD: 'ADMIN-PASSWORD', OPS_PASSWORD: 'OPS-PASSWORD', LEDGER_PASSWORD: 'LEDGER-PASSWORD' }
  const env = { PATH: process.env['PATH'], SERVER: host, CA_FILE: caFile, ...passwords }
  const shell = startExternalProgram('sh', ['-euc', `${loginCommands}\n${securingCommands}`], { env })
  expect([await shell.ended, shell.output()]).toEqual([[0, null], expect.stringContaining('Secured')])
}

/** Runs the manual's commands on a real server, or starts a double. @returns a URL of the server */
const startSecuredServer = async (): Promise<string> => {
  if (!realAdminUrl) {
    return (await startSecuredDouble()).urlAs('admin', 'changeit')
  }
  const { host, password, searchParams } = new URL(realAdminUrl)
  await expectSecuringCommandsToSucceed(host, password, searchParams.get('tlsCAFile')!)
  return realAdminUrl
}

it("sets the ACLs, adds the logins, and changes both default passwords with the manual's commands", async () => {
  const { cert, key, caFile, remove } = await createCertificate()
  onTestFinished(remove)
  const requests: [string, unknown][] = []
  const server = createServer({ cert, key }, (request, response) => {
    void json(request).then((body) => {
      requests.push([request.url!, body])
      return response.writeHead(201).end()
    })
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')

  await expectSecuringCommandsToSucceed(`127.0.0.1:${server.address().port}`, 'changeit', caFile)

  expect(requests).toMatchObject([
    ['/users/', { loginName: 'analytics', groups: ['readers'], password: 'ANALYTICS-PASSWORD' }],
    ['/streams/%24settings', [{ eventType: 'update-default-acl' }]],
    ['/streams/%24all/metadata', [{ eventType: '$metadata' }]],
    ['/users/', { loginName: 'ledger', groups: ['$ops'], password: 'LEDGER-PASSWORD' }],
    ['/users/ops/command/reset-password', { newPassword: 'OPS-PASSWORD' }],
    ['/users/admin/command/reset-password', { newPassword: 'ADMIN-PASSWORD' }],
  ])
})

it("rejects a subscriber's direct writes under the manual's ACLs, while two instances record, erase, back up, and restore", async () => {
  const adminUrl = await startSecuredServer()
  const toUrl = (login: string) => adminUrl.replace(/\/\/.*@/, `//${login}@`)
  const { world, second, backups, settings, run, get, ...steps } = await startTwoInstances({
    EVENT_STORE_URL: toUrl('ledger:LEDGER-PASSWORD'),
  })
  const subscriber = connect(toUrl('analytics:ANALYTICS-PASSWORD'))
  const stream = `${settings['EVENT_STORE_PREFIX']}.room-held`
  const event = jsonEvent({ type: 'Forged', data: {} })
  await steps.recordOldBroadcast('held', 'benjamin', 'carla')
  await steps.recordOldBroadcast('stage', 'annabelle')
  await steps.hold({ roomId: 'held' })

  for (const change of [
    () => subscriber.appendToStream(stream, event),
    () => subscriber.appendToStream(`${stream}-new`, event),
    () => subscriber.setStreamMetadata(stream, { maxCount: 1 }),
    () => subscriber.deleteStream(stream),
    () => subscriber.tombstoneStream(stream),
    () => subscriber.appendToStream('$settings', event),
  ]) {
    await expect(change()).rejects.toThrow(AccessDeniedError)
  }

  const subscription = subscriber.subscribeToAll({ fromPosition: START, filter: streamNameFilter({ prefixes: [stream] }) })
  expect((await subscription[Symbol.asyncIterator]().next()).value.event).toMatchObject({ streamId: stream, type: 'RoomCreated' })
  await subscription.unsubscribe()
  await expect.poll(async () => (await get('/v1/projections')).items.map(({ status }) => status)).toEqual(['Running', 'Running'])
  await steps.backUp()
  expect(await run(['backup', `${backups}/by-reader`], { EVENT_STORE_URL: toUrl('analytics:ANALYTICS-PASSWORD') })).toMatchObject({
    code: 0,
    stderr:
      'Warning: the other instances will not know of this backup: the user in EVENT_STORE_URL may not write to the ledger. The backup itself is complete.\n',
  })
  await steps.erase('annabelle')
  await steps.restartBoth(async () => {
    const prefix = `${settings['EVENT_STORE_PREFIX']}b`
    expect(await run(['restore', `${backups}/backup`, '--to-prefix', prefix, '--reason', 'Drill'])).toMatchObject({ code: 0, stderr: '' })
    settings['EVENT_STORE_PREFIX'] = prefix
  })
  expect((await second.api('get', '/v1/rooms/held/owners').expect(200)).body.items).toHaveLength(2)
  await world.api('get', '/v1/rooms/stage').expect(200, /erased:1/)
})
