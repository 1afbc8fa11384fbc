import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readExportLines, createTrustedKeyLookup, verifyExport } from '#audit/export/verify'
import { openStore } from '#ledger/open'
import { migrateLog } from '../../../apps/cli/src/migrate/migrate-log.js'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { eventually } from '../../support/eventually.js'
import { filesWith } from '../../support/files-with.js'
import { startReceiver } from '../../support/receiver.js'
import { callWith, settingsFor } from '../../support/settings-for.js'
import { createWorld, type World } from '../../support/world.js'

/** These account names appear nowhere else in a ledger, not even as part of a word. */
const [ann, bea] = ['xyzzy', 'plugh']

describe('erasing an account from a store that several instances share', () => {
  let world: World
  let folder: string
  let other: RunningService
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  let at = Date.now() - 3_600_000
  const start = (store = world.store.env) =>
    startService({
      ...settingsFor(folder, world.sandbox.url),
      API_KEYS_FILE: join(world.folder, 'keys.json'),
      LOG_LEVEL: 'fatal',
      DELIVERY_ALLOW: '127.0.0.1',
      ...store,
    })
  const callback = (command: string, body: object) =>
    world.callback({ CallbackCommand: `Live.Callback${command}`, EventTime: (at += 60_000), ...body }).expect(200)
  const own = async (roomId: string, owner: string) => {
    const info = { RoomId: roomId, Owner_Account: owner, RoomName: `The show of ${owner}` }
    await callback('AfterCreateRoom', { RoomInfo: info, Operator_Account: owner })
    await callback('AfterDestroyRoom', { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: owner })
  }
  const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Asked for' }).expect(202)
  const ask = async (path: string) => (await callWith(world.secret)(`${other.url}${path}`, 'GET')).body
  const askAll = (roomId: string) =>
    Promise.all(
      ['', '/history', '/owners']
        .map((part) => `/v1/rooms/${roomId}${part}`)
        .concat('/v1/rooms', '/v1/broadcasts', '/v1/events?limit=500', '/v1/audit/access-log')
        .map(ask),
    )

  beforeAll(async () => {
    receiver = await startReceiver()
    world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' }, {}, 'eventstoredb')
    folder = await mkdtemp(join(tmpdir(), 'room-ledger-other-'))
    for (const account of [ann, bea]) {
      await own(`live_${account}`, account)
      await own(`of-${account.length}-${account.charAt(0)}`, account)
    }
    other = await start()
  })
  afterAll(async () => {
    await other.stop()
    await world.close()
    await receiver.close()
    await rm(folder, { recursive: true, force: true })
  })

  it('hides the account on every instance as soon as the request completes, and then removes it from their local files', async () => {
    await eventually(async () => JSON.stringify(await ask('/v1/rooms')).includes(ann))
    expect(JSON.stringify(await askAll('of-5-x'))).toContain(ann)
    await erase(ann)
    const answers = JSON.stringify(await askAll('of-5-x'))
    expect(answers).not.toContain(ann)
    expect(answers).toContain('erased:1')
    expect(await ask(`/v1/rooms/live_${ann}`)).toMatchObject({ status: 404 })
    expect(await ask('/v1/rooms/live_erased:1/owners')).toMatchObject({ items: [{ to: 'erased:1' }] })
    await eventually(() => filesWith(folder, ann).length === 0)
  })

  it('applies the erasure at startup on an instance that was stopped', async () => {
    await other.stop()
    expect(filesWith(folder, bea)).not.toEqual([])
    await erase(bea)
    other = await start()
    expect(JSON.stringify(await askAll('of-5-p'))).not.toContain(bea)
    await eventually(() => filesWith(folder, bea).length === 0)
  })

  it('treats a later callback with the account as new data and keeps the old events erased', async () => {
    await own(`live_${ann}`, ann)
    expect(await ask(`/v1/rooms/live_${ann}/owners`)).toMatchObject({ items: [{ to: ann }] })
    expect((await ask(`/v1/rooms/live_${ann}/history`)).items).toHaveLength(2)
    expect((await ask('/v1/rooms/live_erased:1/history')).items).toHaveLength(2)
    await erase(ann)
    expect(await ask('/v1/rooms/live_erased:3/owners')).toMatchObject({ items: [{ to: 'erased:3' }] })
  })

  it('invalidates cached pages and webhook settings on other instances', async () => {
    const account = 'frobozz'
    const roomId = `live_${account}`
    await own(roomId, account)
    expect(await ask(`/v1/rooms/${roomId}/owners`)).toMatchObject({ items: [{ to: account }] })
    const webhook = { url: receiver.url, from: 'now', roomId }
    await world.api('put', '/v1/webhooks/one-room').send(webhook).expect(201)
    expect(await ask('/v1/webhooks/one-room')).toMatchObject({ roomId })

    await erase(account)
    expect(JSON.stringify(await ask('/v1/webhooks'))).not.toContain(account)
    await own(roomId, 'carla')
    expect(await ask(`/v1/rooms/${roomId}/owners`)).toMatchObject({ items: [{ to: 'carla' }] })
    await world.api('delete', '/v1/webhooks/one-room').expect(204)
    await eventually(async () => JSON.stringify(await ask('/v1/rooms')).includes('carla'))
  })

  it('leaves no trace of the account after a migration, and still serves the same responses and a valid export', async () => {
    const paths = ['/v1/rooms', '/v1/rooms/live_erased:1/owners', '/v1/rooms/of-5-p/history']
    const before = await Promise.all(paths.map(ask))
    await other.stop()
    await rm(folder, { recursive: true })
    folder = await mkdtemp(join(tmpdir(), 'room-ledger-migrated-'))
    const path = join(folder, 'room-ledger.db')
    const [from, to] = await Promise.all([
      openStore({ kind: 'eventstoredb', connectionString: world.store.url }),
      openStore({ kind: 'sqlite', path }),
    ])
    const { difference } = await migrateLog(from.store, to.store, (_step, _total, work) => work(() => undefined))
    await Promise.all([from.store.close(), to.store.close()])
    expect(difference).toBeUndefined()
    expect([...filesWith(folder, ann), ...filesWith(folder, bea)]).toEqual([])

    other = await start({ EVENT_STORE_URL: `sqlite:${path}` })
    await eventually(async () => (await ask('/v1/rooms')).items.length === before[0].items.length)
    expect(await Promise.all(paths.map(ask))).toEqual(before)
    const trust = createTrustedKeyLookup((await world.api('get', '/v1/audit/public-key?format=vkey').expect(200)).text)
    if (!trust.ok) {
      throw new Error('no key')
    }
    const exported = await fetch(`${other.url}/v1/audit/export`, { headers: { authorization: `Bearer ${world.secret}` } })
    expect(await verifyExport(readExportLines(Readable.from([Buffer.from(await exported.text())])), trust)).toMatchObject({
      ok: true,
      findings: [],
    })
  })
})
