import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { updateKeyEntries } from '../../../apps/cli/src/keys/keys-file.js'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { expectNoFileContains, findFilesContaining } from '../../support/checks/file-search.js'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { engineUnderTest } from '../../support/service/test-store.js'
import { createWorld, type World } from '../../support/service/world.js'

const { paths } = JSON.parse(await readFile('docs/openapi.json', 'utf8'))
const writingRoutes = Object.entries(paths).flatMap(([route, operations]) =>
  Object.entries(operations).flatMap(([method, { security }]) => (method !== 'get' && security.length > 0 ? [{ method, route }] : [])),
)

const keys = {
  nosy: { scopes: ['rooms:read'] },
  plain: { scopes: ['rooms:command'] },
  portal: { scopes: ['rooms:read'], mayActFor: true },
  subscriber: { scopes: ['events:read'] },
  browser: { scopes: ['rooms:command'] },
  flooder: { scopes: ['rooms:read'] },
  auditor: { scopes: ['audit:read'] },
}

describe('a denied write', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0' })
    const entries = Object.entries(keys).map(([id, key]) => ({ ...buildKeyEntry(`${id}-secret`, key.scopes, id), ...key }))
    await world.restart({}, () => updateKeyEntries(join(world.directory, 'keys.json'), (existing) => [...existing, ...entries]))
  })
  afterAll(() => world.close())

  const sendAs = (id: keyof typeof keys, method: string, path: string) =>
    world.anonymous[method](path).set('Authorization', `Bearer ${id}-secret`)
  const audit = async (path: string) => (await sendAs('auditor', 'get', `/v1/audit/${path}`).expect(200)).body
  const listActivity = async (person: string) => (await audit(`activity?person=${person}&limit=500`)).items

  it('appears in the access log and under its credential, for every writing route', async () => {
    expect(writingRoutes.length).toBeGreaterThan(25)
    for (const { method, route } of writingRoutes) {
      const path = route.replaceAll(/\{\w+\}/g, 'a%2Fb')
      const { headers } = await sendAs('nosy', method, path).expect(403)

      const call = `${method.toUpperCase()} ${route}`
      const [action] = await listActivity('nosy')
      const [entry] = (await audit('access-log?by=nosy&limit=1')).items
      expect(entry).toMatchObject({ call, path, status: 403, by: { kind: 'apiKey', id: 'nosy' }, requestId: headers['x-request-id'] })
      expect(action).toEqual({
        at: entry.at,
        roomId: route.includes('{roomId}') ? 'a/b' : '',
        type: 'AuditAccessed',
        eventId: entry.eventId,
        role: 'requester',
        status: 'rejected',
        requestedBy: entry.by,
        call,
        ...(route.startsWith('/v1/webhooks/') && { webhook: 'a/b' }),
      })
    }
    expect(await audit('activity?person=nosy&count=true&limit=1')).toMatchObject({ total: writingRoutes.length })
    expect((await audit('access-log?roomId=a%2Fb')).items).toHaveLength(4)
    expect((await world.api('get', '/v1/search?q=nos')).body.accounts).toMatchObject([{ account: 'nosy' }])
  })

  it('is listed between the commands of the same person, on every page and in the CSV file', async () => {
    await sendAs('plain', 'delete', '/v1/rooms/first').expect(404)
    await sendAs('plain', 'post', '/v1/rooms/second/reconcile').expect(403)
    await sendAs('plain', 'get', '/v1/audit/anomalies').expect(403)
    await sendAs('plain', 'delete', '/v1/rooms/third').expect(404)

    const roomIds = []
    for (let cursor = ''; cursor !== undefined;) {
      const { items, nextCursor } = await audit(`activity?person=plain&limit=1${cursor}`)
      roomIds.push(items[0].roomId)
      cursor = nextCursor === null ? undefined : `&cursor=${nextCursor}`
    }
    expect(roomIds).toEqual(['third', 'second', 'first'])
    const { text } = await sendAs('auditor', 'get', '/v1/audit/activity?person=plain&format=csv')
    expect(text).toMatch(/,second,AuditAccessed,.*,rejected,.*,POST \/v1\/rooms\/\{roomId\}\/reconcile,false,\r\n/)
  })

  it.each(['plain', 'nosy'])('does not name a person for whom the key %s may not act', async (id) => {
    await sendAs(id, 'delete', '/v1/rooms/hall').set('On-Behalf-Of', 'innocent').expect(403)

    expect((await audit(`access-log?by=${id}&roomId=hall`)).items.map(({ by }) => by)).toEqual([{ kind: 'apiKey', id }])
    expect((await audit('access-log?onBehalfOf=innocent')).items).toEqual([])
    expect(await listActivity('innocent')).toEqual([])
  })

  it('names the person for whom the key may act, unless the name is invalid', async () => {
    await sendAs('portal', 'delete', '/v1/rooms/hall').set('On-Behalf-Of', 'staff-17').expect(403)
    await sendAs('portal', 'delete', '/v1/rooms/hall').set('On-Behalf-Of', 'x'.repeat(129)).expect(403)

    expect(await listActivity('staff-17')).toMatchObject([{ role: 'on-behalf-of', roomId: 'hall', requestedBy: { id: 'portal' } }])
    expect((await audit('access-log?by=portal')).items.map(({ by }) => by.onBehalfOf)).toEqual([undefined, 'staff-17'])
  })

  it.each([
    ['portal', 'delete', '/v1/rooms/hall?reason=zq_illness', 'reason'],
    ['plain', 'delete', '/v1/rooms/hall?reason=zq_illness', 'reason'],
    ['portal', 'delete', '/v1/rooms/hall?%72eason=zq_illness', 'reason'],
    ['portal', 'delete', '/v1/rooms/hall?Reason=zq_illness', 'Reason'],
    ['portal', 'delete', '/v1/rooms/hall?reason[]=zq_illness', 'reason[]'],
    ['portal', 'put', '/v1/rooms/hall/owner?reason=zq_illness', 'reason'],
    ['portal', 'delete', '/v1/instances/a?reason=zq_illness', 'reason'],
  ])('does not store the reason if %s sends %s %s', async (id, method, path, name) => {
    await sendAs(id, method, `${path}&dryRun=true`).set('On-Behalf-Of', 'staff-18').expect(403)

    expect((await audit(`access-log?by=${id}&limit=1`)).items[0].query).toEqual({ [name]: '[redacted]', dryRun: 'true' })
    expect((await createAuditSteps(world).download('/v1/audit/export')).text).not.toContain('zq_illness')
    expect(findFilesContaining(world.directory, 'zq_illness')).toEqual([])
  })

  it("differs from an administrator's allowed write, whose reason is logged", async () => {
    await world.api('delete', '/v1/instances/unknown?reason=Replaced')

    expect((await audit('access-log?limit=1')).items[0].query).toEqual({ reason: 'Replaced' })
  })

  it("is recorded if the consumer belongs to another credential, unlike a write to the key's own", async () => {
    await world.api('put', '/v1/consumers/theirs').send({ from: 'start' }).expect(201)
    await sendAs('subscriber', 'put', '/v1/consumers/mine').send({ from: 'start' }).expect(201)
    await sendAs('subscriber', 'delete', '/v1/consumers/theirs').expect(403)

    expect((await audit('access-log?by=subscriber')).items).toMatchObject([{ path: '/v1/consumers/theirs', status: 403 }])
    expect(await listActivity('subscriber')).toMatchObject([{ call: 'DELETE /v1/consumers/{name}' }])
  })

  it('is recorded if a session is used from another origin', async () => {
    const { headers } = await world.anonymous.post('/session').send({ apiKey: 'browser-secret' }).expect(200)
    const cookie = headers['set-cookie'][0].split(';')[0]
    await world.anonymous.delete('/v1/rooms/hall').set({ Cookie: cookie, Origin: 'https://other.example' }).expect(403)

    expect((await audit('access-log?by=browser')).items).toMatchObject([{ path: '/v1/rooms/hall', status: 403 }])
  })

  it('is recorded at most 100 times a minute for one credential, while callbacks and other denials still are', async () => {
    const startedAt = performance.now()
    const flood = Array.from({ length: 250 }, () => sendAs('flooder', 'delete', '/v1/rooms/hall').expect(403))
    await Promise.all([...flood, sendCallbacks(world, buildCreateCallback('during-flood', 'ida', Date.now()))])
    const minutes = Math.ceil((performance.now() - startedAt) / 60_000)
    await sendAs('nosy', 'delete', '/v1/rooms/during-flood').expect(403)

    const { total } = await audit('activity?person=flooder&count=true')
    expect(total).toBeGreaterThanOrEqual(100)
    expect(total).toBeLessThanOrEqual(100 * minutes)
    expect((await listActivity('nosy'))[0]).toMatchObject({ roomId: 'during-flood' })
  })

  it('loses an erased name, and the exports from before and after the erasure compare cleanly', async () => {
    const { download, run } = createAuditSteps(world)
    const save = async (name: string, path: string) => writeFile(join(world.directory, name), (await download(path)).text)
    const [host, staff] = ['zq_host_77', 'zq_staff_88']
    const roomId = `live_${host}`
    await sendCallbacks(world, buildCreateCallback(roomId, host, Date.now() - 9_000), buildDestroyCallback(roomId, Date.now() - 8_000))
    await sendAs('portal', 'delete', `/v1/rooms/${roomId}?reason=${host}+was+rude`).set('On-Behalf-Of', staff).expect(403)
    expect(await listActivity(staff)).toMatchObject([{ roomId }])
    await save('earlier.ndjson', '/v1/audit/export')

    for (const account of [host, staff]) {
      await world.api('post', '/v1/erasures').send({ account, reason: 'Request 17' }).expect(202)
    }
    await sendAs('nosy', 'delete', `/v1/rooms/${roomId}`).expect(403)

    expect(await listActivity(staff)).toEqual([])
    expect(await listActivity('erased:2')).toMatchObject([{ roomId: 'live_erased:1', requestedBy: { onBehalfOf: 'erased:2' } }])
    expect((await listActivity('nosy'))[0]).toMatchObject({ roomId: '', call: 'DELETE /v1/rooms/{roomId}' })
    await save('current.ndjson', '/v1/audit/export')
    await save('public.pem', '/v1/audit/public-key')
    expect(await run(['verify', 'current.ndjson', '--key', 'public.pem', '--earlier', 'earlier.ndjson'])).toMatchObject({ code: 0 })
    await writeFile(join(world.directory, 'earlier.ndjson'), '')
    for (const path of ['/v1/audit/export', '/v1/audit/activity?person=portal', '/v1/search?q=zq_']) {
      expect((await download(path)).text).not.toMatch(/zq_host|zq_staff/)
    }
    // On EventStoreDB, the data leaves the disk later.
    for (const name of engineUnderTest === 'sqlite' ? [host, staff] : []) {
      await expectNoFileContains(world.directory, name)
    }
  })
})
