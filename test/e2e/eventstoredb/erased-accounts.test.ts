import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readExportLines, createTrustedKeyLookup, verifyExport } from '#audit/export/verify'
import { openStore } from '#ledger/open'
import { migrateLog } from '../../../apps/cli/src/migrate/migrate-log.js'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { eventually } from '../../support/runner/eventually.js'
import { expectNoFileContains, findFilesContaining } from '../../support/checks/file-search.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { createApiCaller, buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld, type World } from '../../support/service/world.js'

/** These account names appear nowhere else in a ledger, not even as part of a word. */
const [ann, bea] = ['xyzzy', 'plugh']

describe('erasing an account from a store that several instances share', () => {
  let world: World
  let directory: string
  let otherInstance: RunningService
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  let eventTime = Date.now() - 3_600_000
  const start = (store = world.store.env) =>
    startService({
      ...buildTestSettings(directory, world.sandbox.url),
      API_KEYS_FILE: join(world.directory, 'keys.json'),
      LOG_LEVEL: 'fatal',
      DELIVERY_ALLOW: '127.0.0.1',
      ...store,
    })
  const sendCallback = (command: string, body: object) =>
    world.callback({ CallbackCommand: `Live.Callback${command}`, EventTime: (eventTime += 60_000), ...body }).expect(200)
  const recordLife = async (roomId: string, owner: string) => {
    const info = { RoomId: roomId, Owner_Account: owner, RoomName: `The show of ${owner}` }
    await sendCallback('AfterCreateRoom', { RoomInfo: info, Operator_Account: owner })
    await sendCallback('AfterDestroyRoom', { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: owner })
  }
  const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Asked for' }).expect(202)
  const getFromOtherInstance = async (path: string) => (await createApiCaller(world.secret)(`${otherInstance.url}${path}`, 'GET')).body
  const getAllViews = (roomId: string) =>
    Promise.all(
      ['', '/history', '/owners']
        .map((subpath) => `/v1/rooms/${roomId}${subpath}`)
        .concat('/v1/rooms', '/v1/broadcasts', '/v1/events?limit=500', '/v1/audit/access-log')
        .map(getFromOtherInstance),
    )

  beforeAll(async () => {
    receiver = await startReceiver()
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' }, {}, 'eventstoredb')
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-other-'))
    for (const account of [ann, bea]) {
      await recordLife(`live_${account}`, account)
      await recordLife(`of-${account.length}-${account.charAt(0)}`, account)
    }
    otherInstance = await start()
  })
  afterAll(async () => {
    await otherInstance.stop()
    await world.close()
    await receiver.close()
    await rm(directory, { recursive: true, force: true })
  })

  it('hides the account on every instance as soon as the request completes, and then removes it from their local files', async () => {
    await eventually(async () => JSON.stringify(await getFromOtherInstance('/v1/rooms')).includes(ann))
    expect(JSON.stringify(await getAllViews('of-5-x'))).toContain(ann)
    await erase(ann)
    const responses = JSON.stringify(await getAllViews('of-5-x'))
    expect(responses).not.toContain(ann)
    expect(responses).toContain('erased:1')
    expect(await getFromOtherInstance(`/v1/rooms/live_${ann}`)).toMatchObject({ status: 404 })
    expect(await getFromOtherInstance('/v1/rooms/live_erased:1/owners')).toMatchObject({ items: [{ to: 'erased:1' }] })
    await expectNoFileContains(directory, ann)
  })

  it('applies the erasure at startup on an instance that was stopped', async () => {
    await otherInstance.stop()
    expect(findFilesContaining(directory, bea)).not.toEqual([])
    await erase(bea)
    otherInstance = await start()
    expect(JSON.stringify(await getAllViews('of-5-p'))).not.toContain(bea)
    await expectNoFileContains(directory, bea)
  })

  it('treats a later callback with the account as new data and keeps the old events erased', async () => {
    await recordLife(`live_${ann}`, ann)
    expect(await getFromOtherInstance(`/v1/rooms/live_${ann}/owners`)).toMatchObject({ items: [{ to: ann }] })
    expect((await getFromOtherInstance(`/v1/rooms/live_${ann}/history`)).items).toHaveLength(2)
    expect((await getFromOtherInstance('/v1/rooms/live_erased:1/history')).items).toHaveLength(2)
    await erase(ann)
    expect(await getFromOtherInstance('/v1/rooms/live_erased:3/owners')).toMatchObject({ items: [{ to: 'erased:3' }] })
  })

  it('invalidates cached pages and webhook settings on other instances', async () => {
    const account = 'frobozz'
    const roomId = `live_${account}`
    await recordLife(roomId, account)
    expect(await getFromOtherInstance(`/v1/rooms/${roomId}/owners`)).toMatchObject({ items: [{ to: account }] })
    const webhook = { url: receiver.url, from: 'now', roomId }
    await world.api('put', '/v1/webhooks/one-room').send(webhook).expect(201)
    expect(await getFromOtherInstance('/v1/webhooks/one-room')).toMatchObject({ roomId })

    await erase(account)
    expect(JSON.stringify(await getFromOtherInstance('/v1/webhooks'))).not.toContain(account)
    await recordLife(roomId, 'carla')
    expect(await getFromOtherInstance(`/v1/rooms/${roomId}/owners`)).toMatchObject({ items: [{ to: 'carla' }] })
    await world.api('delete', '/v1/webhooks/one-room').expect(204)
    await eventually(async () => JSON.stringify(await getFromOtherInstance('/v1/rooms')).includes('carla'))
  })

  it('leaves no trace of the account after a migration, and still serves the same responses and a valid export', async () => {
    const paths = ['/v1/rooms', '/v1/rooms/live_erased:1/owners', '/v1/rooms/of-5-p/history']
    // The migration itself is a coverage gap.
    const read = async (path: string) => ({ ...(await getFromOtherInstance(path)), coverageGaps: undefined })
    const before = await Promise.all(paths.map(read))
    await otherInstance.stop()
    await rm(directory, { recursive: true })
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-migrated-'))
    const path = join(directory, 'room-ledger.db')
    const [from, to] = await Promise.all([
      openStore({ kind: 'eventstoredb', connectionString: world.store.url }),
      openStore({ kind: 'sqlite', path }),
    ])
    const { difference } = await migrateLog(from.store, to.store, (_step, _total, work) => work(() => undefined))
    await Promise.all([from.store.close(), to.store.close()])
    expect(difference).toBeUndefined()
    expect([...findFilesContaining(directory, ann), ...findFilesContaining(directory, bea)]).toEqual([])

    otherInstance = await start({ EVENT_STORE_URL: `sqlite:${path}` })
    await eventually(async () => (await getFromOtherInstance('/v1/rooms')).items.length === before[0].items.length)
    expect(await Promise.all(paths.map(read))).toEqual(before)
    const trust = createTrustedKeyLookup((await world.api('get', '/v1/audit/public-key?format=vkey').expect(200)).text)
    if (!trust.ok) {
      throw new Error('no key')
    }
    const exported = await fetch(`${otherInstance.url}/v1/audit/export`, { headers: { authorization: `Bearer ${world.secret}` } })
    expect(await verifyExport(readExportLines(Readable.from([Buffer.from(await exported.text())])), trust)).toMatchObject({
      ok: true,
      findings: [],
    })
  })
})
