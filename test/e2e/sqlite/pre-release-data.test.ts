import { execFileSync } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createHash } from 'node:crypto'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import request from 'supertest'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startService, type RunningService } from '../../../apps/service/src/startup/start.js'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { copyLog } from '../../../apps/cli/src/migrate/migrate-log.js'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { openSqliteEventStore } from '#store/sqlite'
import { startDouble } from '../../double/index.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { adminAccount, eventually, sdkAppId, secretKey, token } from '../../support/service/world.js'
import { withRawView } from '../../support/fixtures/raw-view.js'

/**
 * A data directory that a pre-release version wrote. It contains implausible times that were accepted, reserialized duplicates that were
 * stored as new callbacks, and an operation that was wrongly confirmed. The signing key in it is used only by this fixture.
 */
const fixture = fileURLToPath(new URL('../../fixtures/data-folder-before-bounds.tgz', import.meta.url))
const baseTime = Date.UTC(2026, 2, 26, 12)
const at = (seconds: number): string => new Date(baseTime + 1000 * seconds).toISOString()

describe('the service, on a data directory from a pre-release version', () => {
  let directory: string
  let service: RunningService
  let sandbox: Sandbox

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-older-'))
    execFileSync('tar', ['-xzf', fixture, '-C', directory])
    const hash = createHash('sha256').update('fixture-secret').digest('hex')
    const scopes = ['rooms:read', 'rooms:command', 'events:read', 'audit:read', 'admin']
    await writeFile(join(directory, 'keys.json'), JSON.stringify([{ id: 'all', sha256: hash, scopes }]))
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
    await sandbox.listen(0)
    service = await start(join(directory, 'data'), `sqlite:${join(directory, 'data', 'room-ledger.db')}`)
  })
  const start = async (dataDir: string, store: string): Promise<RunningService> => {
    const newService = await startService({
      PORT: '0',
      DATA_DIR: dataDir,
      EVENT_STORE_URL: store,
      AUDIT_SIGNING_KEY_FILE: join(directory, 'data', 'audit-key.pem'),
      LIVE_BASE_URL: sandbox.url,
      LIVE_SDK_APP_ID: String(sdkAppId),
      LIVE_ADMIN_ACCOUNT: adminAccount,
      LIVE_SECRET_KEY: secretKey,
      LIVE_CALLBACK_TOKEN: token,
      API_KEYS_FILE: join(directory, 'keys.json'),
      LOG_LEVEL: 'fatal',
      RECONCILE_RATE: '0',
    })
    await eventually(
      () => get('/v1/projections', newService),
      ({ items }) => items.every(({ caughtUp }: { caughtUp: boolean }) => caughtUp),
    )
    return newService
  }
  afterAll(async () => {
    await service.stop()
    await sandbox.close()
    await rm(directory, { recursive: true, force: true })
  })

  const sendGet = (path: string, instance = service) => request(instance.url).get(path).set('Authorization', 'Bearer fixture-secret')
  const get = async (path: string, instance = service) => (await sendGet(path, instance)).body
  const getRoom = (id: string, query = '') => get(`/v1/rooms/${id}${query}`)
  const getOwners = (id: string) => get(`/v1/rooms/${id}/owners`)
  const getHistory = async (id: string) => (await get(`/v1/rooms/${id}/history?limit=500`)).items
  const getOwnerLinks = async (id: string) => (await getOwners(id)).items.map(({ to, link }: { to: string; link: string }) => [to, link])

  it('reports time bounds for a change whose callback was lost', async () => {
    expect(await getRoom('gap', `?at=${at(5)}`)).toMatchObject({
      owner: null,
      uncertain: [{ candidates: ['anna', 'ben'], after: at(0), by: at(10) }],
    })
    expect(await getOwnerLinks('gap')).toEqual([
      ['anna', 'first'],
      ['ben', 'inferred'],
      ['carla', 'gap'],
    ])
  })

  it('orders events with implausible timestamps by the time they were stored', async () => {
    expect(await getRoom('future-owner')).toMatchObject({ owner: 'carla', life: 1 })
    expect(await getOwnerLinks('future-owner')).toEqual([
      ['anna', 'first'],
      ['ben', 'continuous'],
      ['carla', 'continuous'],
    ])
    expect(await getRoom('future-destroy')).toMatchObject({ life: 2, status: 'active', owner: 'ben' })
    expect(await getRoom('seconds')).toMatchObject({ life: 1, owner: 'ben' })
    expect(await getRoom('one')).toMatchObject({ life: 1, info: { roomName: 'Second' } })
    const [, misdatedEntry] = await getHistory('one')
    expect(misdatedEntry).toMatchObject({
      claimedAt: '1970-01-01T00:00:00.001Z',
      timeSource: 'received',
      occurredAt: misdatedEntry.recordedAt,
      life: 1,
    })
  })

  it('counts a duplicate callback only once even if its JSON is formatted differently', async () => {
    expect(await getRoom('twice')).toMatchObject({ life: 1, owner: 'ben' })
    expect((await getHistory('twice')).map(({ type }: { type: string }) => type)).toEqual(['RoomCreated', 'OwnerChanged'])
    expect(await getOwners('twice')).toMatchObject({ continuous: true, items: [{ to: 'anna' }, { to: 'ben' }] })
  })

  it('ignores a redelivered callback regardless of its JSON whitespace and key order', async () => {
    const body = {
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      RoomId: 'twice',
      OriginalOwner_Account: 'anna',
      CurrentOwner_Account: 'ben',
      Operator_Account: 'anna',
      EventTime: baseTime + 1000,
    }
    const before = (await getRoom('twice')).revision
    for (const text of [
      JSON.stringify(body),
      JSON.stringify(body, null, 2),
      JSON.stringify(Object.fromEntries(Object.entries(body).toReversed())),
    ]) {
      const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
      await request(service.url).post(`/callbacks/live?${query}`).set('Content-Type', 'application/json').send(text).expect(200)
    }
    expect((await getRoom('twice')).revision).toBe(before)
  })

  it('takes the last owner of a destroyed room from the destroy callback', async () => {
    expect(await getRoom('last-owner')).toMatchObject({ owner: '144115216631667826', status: 'destroyed' })
    expect(await getOwners('last-other')).toMatchObject({ continuous: false, gaps: [{ expected: 'anna', found: 'ben' }] })
  })

  it('applies the current rules to timestamp ties, rooms re-created within one second, and late create callbacks', async () => {
    for (const id of ['tie-1', 'tie-2', 'tie-3', 'tie-4']) {
      expect((await getRoom(id)).owner).toBe('c')
      expect((await getOwners(id)).continuous).toBe(true)
    }
    expect(await getRoom('again')).toMatchObject({ life: 2, createdAt: at(5.3) })
    const last = (await getHistory('late')).at(-1)
    expect(last).toMatchObject({ life: 1, changes: [{ field: 'owner', before: 'ann', after: 'bob', applied: true }] })
  })

  it('reports a wrongly confirmed operation as accepted but not applied', async () => {
    const { items } = await get('/v1/rooms/not-done/operations')
    expect(items[0]).toMatchObject({ kind: 'change-owner', status: 'rejected', cause: 'accepted-but-not-done', confirmation: null })
    expect(items[0].vendor).toMatchObject({ errorCode: 0 })
  })

  it('reports a time range instead of an exact time for a change found by reconciliation', async () => {
    const { items } = await getOwners('looked')
    expect(items).toMatchObject([
      { to: 'anna', until: null, untilWithin: {} },
      { to: 'ben', since: null, sinceWithin: {}, until: null, untilWithin: {} },
    ])
  })

  it('keeps the state and owner trail of an ordinary room, including who requested each change', async () => {
    expect(await getRoom('usual')).toMatchObject({ owner: 'ben', life: 1, status: 'active' })
    expect((await getOwners('usual')).items.at(-1)).toMatchObject({ to: 'ben', reason: 'holiday', requestedBy: { id: 'all' } })
  })

  it('parses and stores a previously quarantined callback when it is replayed', async () => {
    const { items } = await get('/v1/quarantine')
    expect(items).toHaveLength(1)
    const response = await request(service.url)
      .post(`/v1/quarantine/${items[0].eventId}/replay`)
      .set('Authorization', 'Bearer fixture-secret')
    expect([response.status, response.body.result]).toEqual([200, 'recorded'])
    expect(await getRoom('odd')).toMatchObject({ info: { roomName: 'Odd', maxMemberCount: 300, category: [1, 2] } })
  })

  it('can still produce proofs for earlier checkpoints', async () => {
    const { body } = await sendGet('/v1/audit/checkpoints')
    const size = body.items.at(-1).size
    await sendGet('/v1/audit/checkpoints/latest').expect(200)
    await sendGet(`/v1/audit/proofs/consistency?from=${size}&to=${body.items[0].size}`).expect(200)
  })

  it('returns the same responses after a migration to EventStoreDB', async () => {
    const { items: rooms } = await get('/v1/rooms?limit=500')
    const roomPaths = rooms.flatMap(({ roomId }: { roomId: string }) =>
      ['', `?at=${at(5)}`, '/history?include=operations', '/owners', `/owners?at=${at(5)}`, '/operations'].map(
        (path) => `/v1/rooms/${roomId}${path}`,
      ),
    )
    const accountPaths = ['anna', 'ben', 'carla', 'a', 'b', 'c'].flatMap((account) =>
      ['', `?at=${at(5)}`].map((query) => `/v1/accounts/${account}/ownerships${query}`),
    )
    const allPaths = [...roomPaths, ...accountPaths, '/v1/rooms?limit=500']
    // Each problem has its own request ID, and the migration is a coverage gap.
    const getComparableBody = async (path: string) => ({ ...(await get(path)), requestId: undefined, coverageGaps: undefined })
    const sqliteResponses = await Promise.all(allPaths.map(getComparableBody))
    await service.stop()

    const double = await startDouble()
    const [source, target] = await Promise.all([
      openSqliteEventStore(join(directory, 'data', 'room-ledger.db')).then(withRawView),
      openEsdbStoreWithoutProjections({ connectionString: double.url }).then(withRawView),
    ])
    await copyLog(source.readAll(), target, () => undefined)
    await Promise.all([source.close(), target.close()])
    service = await start(join(directory, 'other'), double.url)
    await eventually(
      () => get('/v1/rooms?limit=500'),
      ({ items }) => items.length === rooms.length,
    )
    const eventStoreDbResponses = await Promise.all(allPaths.map(getComparableBody))
    expect(eventStoreDbResponses).toEqual(sqliteResponses)
    await service.stop()
    await double.close()
    service = await start(join(directory, 'data'), `sqlite:${join(directory, 'data', 'room-ledger.db')}`)
  })
})
