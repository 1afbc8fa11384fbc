import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { minimumReleaseStream } from '#store'
import { callProgram } from '../../support/programs/call-program.js'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { writeKeysFile } from '../../support/service/keys-file.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { engineUnderTest, openTestStore } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const giftCommand = 'Live.CallbackAfterSendGift'
const settings = { LIVE_RECORD_ON_AIR: 'true', LIVE_CALLBACK_KEEP: giftCommand }
const longAgo = Date.now() - 100 * 24 * 3_600_000

describe('legal holds', () => {
  let world: World
  let roomHoldId: string
  let accountHoldId: string
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  const place = (body: object) => world.api('post', '/v1/legal-holds').send({ reason: 'Case 7', ...body })
  const release = (holdId: string, reason = 'Settled') => world.api('post', `/v1/legal-holds/${holdId}/release`).send({ reason })
  const erase = (account: string, query = '') => world.api('post', `/v1/erasures${query}`).send({ account, reason: 'Request 17' })
  const runCommand = (args: readonly string[], env = {}) =>
    callProgram(args, { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...env }, world.directory)
  const listRoomIds = async () => (await get('/v1/rooms?sort=roomId')).items.map(({ roomId }: { roomId: string }) => roomId)

  beforeAll(async () => {
    world = await createWorld(settings)
    // Both holds are placed first, so every test also shows that they cover later events.
    roomHoldId = (await place({ roomId: 'disputed' }).expect(201)).body.holdId
    accountHoldId = (await place({ account: 'xyzzy' }).expect(201)).body.holdId
    for (const [roomId, owner, guest] of [
      ['disputed', 'anna', 'gus'],
      ['duet', 'ben', 'xyzzy'],
      ['free', 'carla', 'carla'],
    ] as const) {
      const seats = buildSeatsCallback(roomId, { 0: guest }, longAgo + 1_000)
      await sendCallbacks(world, buildCreateCallback(roomId, owner, longAgo), seats, buildDestroyCallback(roomId, longAgo + 9_000))
    }
    const lines = [
      { RoomId: 'free', Sender_Account: 'xyzzy', Receiver_Account: 'dora' },
      { RoomId: 'disputed', Sender_Account: 'emil' },
      { RoomId: 'free', Sender_Account: 'fred' },
    ].map((gift) => JSON.stringify({ receivedAt: new Date(longAgo).toISOString(), body: { CallbackCommand: giftCommand, ...gift } }))
    await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
  })
  afterAll(() => world.close())

  it('lists a hold, records it in the audit log, and raises the minimum release', async () => {
    expect((await get('/v1/legal-holds?active=true')).items[1]).toEqual({
      holdId: roomHoldId,
      roomId: 'disputed',
      reason: 'Case 7',
      placedBy: { kind: 'apiKey', id: 'all' },
      placedAt: expect.any(String),
      releasedAt: null,
      covers: { rooms: 1 },
    })
    expect(await downloadAndVerifyExport(world, '?types=LegalHoldPlaced')).toMatchObject({ ok: true, events: 2 })
    expect(JSON.stringify(await get('/v1/audit/access-log'))).toContain('/v1/legal-holds')
    expect(await world.store.events(minimumReleaseStream)).toMatchObject([{ data: { release: '0.3.0' } }])
  })

  it.each([
    [{}, 'roomId'],
    [{ roomId: 'a', account: 'b' }, 'account'],
    [{ account: '' }, 'account'],
    [{ roomId: 'x'.repeat(49) }, 'roomId'],
    [{ roomId: 'a', reason: undefined }, 'reason'],
  ])('rejects %j', async (body, field) => {
    expect((await place(body).expect(400)).body.errors).toHaveProperty(field)
  })

  it('rejects an erasure and its dry run if they would change a covered event, and changes nothing', async () => {
    const before = await world.store.events('room-')
    const holdByAccount = {
      anna: roomHoldId,
      gus: roomHoldId,
      emil: roomHoldId,
      xyzzy: accountHoldId,
      ben: accountHoldId,
      dora: accountHoldId,
    }
    for (const [account, holdId] of Object.entries(holdByAccount)) {
      for (const query of ['', '?dryRun=true']) {
        expect((await erase(account, query).expect(409)).body).toMatchObject({ type: '/problems/legal-hold', holdIds: [holdId] })
      }
    }
    await erase('anna').set('Prefer', 'respond-async').expect(409)
    await erase('carla', '?dryRun=true').expect(200)
    expect(await world.store.events('room-')).toEqual(before)
    expect((await get('/v1/erasures')).items).toEqual([])
  })

  it('stops the offline command, also on the store that the ledger was migrated to', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'room-ledger-holds-'))
    const target = await openTestStore(directory, engineUnderTest === 'sqlite' ? 'eventstoredb' : 'sqlite')
    onTestFinished(() => target.close().then(() => rm(directory, { recursive: true })))
    const rejection = { code: 1, stderr: expect.stringContaining(roomHoldId) }
    await world.restart({}, async () => {
      expect(await runCommand(['erase', 'anna', '--reason', 'x'])).toMatchObject(rejection)
      expect(await runCommand(['erase', 'anna', '--reason', 'x', '--dry-run'])).toMatchObject(rejection)
      expect(await runCommand(['migrate', '--from', world.store.url, '--to', target.url])).toMatchObject({ code: 0 })
      expect(await runCommand(['erase', 'anna', '--reason', 'x'], { ...target.env, DATA_DIR: directory })).toMatchObject(rejection)
    })
  })

  it('keeps covered rooms and callbacks from expiring', async () => {
    const retention = { RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' }
    const { stdout } = await runCommand(['doctor'], retention)
    expect(stdout).toMatch(/will permanently empty 4 events: 1 room, 0 broadcasts .* 1 stored callback/)
    expect(stdout).toContain('legal holds keep the old data of 2 rooms')

    await world.restart(retention)
    await eventually(async () => (await world.store.events('retentionBatches')).length === 2)
    expect(await listRoomIds()).toEqual(['disputed', 'duet'])
    expect(await world.store.events('onAir-')).toHaveLength(2)
    expect((await world.store.events('callbackKept-')).map(({ type }) => type)).toEqual(['CallbackKept', 'CallbackKept', 'Emptied'])
  })

  it('releases a hold once, after which an erasure also removes the account from the hold', async () => {
    await release('unknown').expect(404)
    const released = (await release(accountHoldId).expect(200)).body
    expect(released).toMatchObject({ releasedAt: expect.any(String), releaseReason: 'Settled' })
    expect((await release(accountHoldId, 'Again').expect(200)).body).toEqual(released)

    const { headers } = await erase('xyzzy').expect(202)
    await eventually(async () => (await get(headers['location']!)).status === 'done')
    expect((await get('/v1/legal-holds?active=false')).items).toEqual([
      { ...released, account: expect.stringMatching(/^erased:\d+$/), reason: null, releaseReason: null },
    ])
    await world.restart({}, () => expect(findFilesContaining(world.directory, 'xyzzy')).toEqual([]))
    expect(await downloadAndVerifyExport(world)).toMatchObject({ ok: true, findings: [] })
  })

  it('lets audit:hold manage holds, and audit:read only read holds and erasures', async () => {
    await world.restart({ API_KEYS_FILE: await writeKeysFile(world.directory, { counsel: ['audit:hold'], auditor: ['audit:read'] }) })
    const as = (key: string) => ({ Authorization: `Bearer ${key}` })
    await release(roomHoldId).set(as('auditor')).expect(403)
    await release(roomHoldId).set(as('counsel')).expect(200)
    await place({ roomId: 'next' }).set(as('counsel')).expect(201)
    await world.api('get', '/v1/legal-holds').set(as('auditor')).expect(200)
    expect((await world.api('get', '/v1/erasures').set(as('auditor')).expect(200)).body.items).toHaveLength(1)
  })
})
