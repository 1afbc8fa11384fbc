import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the service status', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '100', REQUIRE_REASON: 'true' })))
  afterAll(() => world.close())

  const getStatus = async () => (await world.api('get', '/v1/status').expect(200)).body

  it('reports every component as healthy and lists the open checklist items', async () => {
    await createRoomSteps(world).create('status-1', { reason: 'a test' }).set('Prefer', 'wait=10').expect(200)
    await world.api('put', '/v1/consumers/warehouse').send({ from: 'start' }).expect(201)
    const status = await eventually(getStatus, ({ consumers, checkpoint }) => consumers.greatestLag >= 3 && checkpoint.last !== null)
    expect(status).toMatchObject({
      version: expect.stringMatching(/^\d+\.\d+\.\d+/),
      nodeVersion: process.version,
      store: { ok: true },
      vendor: { reachable: true, breaker: 'closed', queued: 0, lastFailure: null },
      drift: 'running',
      problems: [],
      checkpoint: { refused: null },
      sink: { set: false, reachedAt: null, failure: null },
      consumers: { count: 1 },
      callbacks: { lastReceived: { command: 'Live.CallbackAfterCreateRoom' } },
    })
    expect(status.projections.map(({ name }: { name: string }) => name).toSorted()).toEqual(['owner-trail', 'room-history'])
    const checklist = new Map(status.checklist.map(({ id, ...item }: { id: string }) => [id, item]))
    expect(checklist.get('reason-required')).toEqual({ ok: true })
    expect(checklist.get('checkpoint-sink')).toEqual({ ok: false, detail: expect.stringContaining('AUDIT_CHECKPOINT_SINK') })
  })

  it('reports the last failure when the vendor stops responding', async () => {
    await createRoomSteps(world).setFaults({ http502: 1 })
    const { vendor } = await eventually(getStatus, (status) => !status.vendor.reachable)
    expect(vendor.lastFailure).toMatchObject({ command: 'get_room_info', cause: 'http-502' })
    expect((await getStatus()).problems).toEqual(['vendor'])
    expect((await world.api('get', '/v1/status/summary').expect(200)).body).toEqual({ needsAction: true })
    await createRoomSteps(world).setFaults()
  })

  it.each([
    ['/v1/keys', 'id'],
    ['/v1/projections', 'name'],
    ['/v1/audit/public-keys', 'keyId'],
  ])('returns the same items from %s when the page size is 1', async (path, idField) => {
    const describeItem = (item: Record<string, string>) => ({ id: item[idField]!.toString(), fields: Object.keys(item) })
    const allItems = (await world.api('get', path).expect(200)).body.items.map(describeItem)
    const pagedItems: unknown[] = []
    for (let query = ''; ;) {
      const { items, nextCursor } = (await world.api('get', `${path}?limit=1${query}`).expect(200)).body
      pagedItems.push(...items.map(describeItem))
      if (nextCursor === null) {
        break
      }
      query = `&cursor=${nextCursor}`
    }
    expect(pagedItems).toEqual(allItems)
    await world.api('get', `${path}?cursor=none`).expect(400)
  })

  it('lists each API key with its scopes and last use, but without its secret', async () => {
    const before = await world.api('get', '/v1/keys').expect(200)
    expect(before.body.items).toEqual([
      { id: 'all', scopes: expect.arrayContaining(['admin']), mayActFor: true, lastUsedAt: expect.any(String) },
      { id: 'reader', scopes: ['rooms:read'], mayActFor: false, lastUsedAt: null },
    ])
    await world.reader('get', '/v1/keys').expect(403)
    const after = await world.api('get', '/v1/keys').expect(200)
    expect(after.body.items[1].lastUsedAt).toMatch(/Z$/)
  })
})
