import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { keyEntry } from '../../support/keys-file.js'
import { createWorld, eventually, type World } from '../../support/world.js'
import { join } from 'node:path'
import { writeFile } from 'node:fs/promises'

describe('the feed API', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld()
    await useKeys([
      keyEntry('analytics', ['events:read']),
      keyEntry('warehouse', ['events:read']),
      keyEntry('operator', ['events:read', 'admin']),
      keyEntry('admin-alone', ['admin']),
    ])
    for (const roomId of ['owned-1', 'owned-2', 'owned-3']) {
      await change(roomId)
    }
  })
  afterAll(() => world.close())
  const useKeys = async (keys: readonly object[]) => {
    const file = join(world.folder, 'owners.json')
    await writeFile(file, JSON.stringify(keys))
    await world.restart({ API_KEYS_FILE: file })
  }
  const change = (RoomId: string) =>
    world
      .callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId, EventTime: Date.now(), CurrentOwner_Account: 'ben' })
      .expect(200)
  const as = (key: string, method: 'get' | 'put' | 'post' | 'delete', path: string) =>
    world.anonymous[method](`/v1/consumers${path}`).set('Authorization', `Bearer ${key}`)
  const names = async (key: string) => (await as(key, 'get', '').expect(200)).body.items.map(({ name }: { name: string }) => name)
  const subjects = async (key: string, name: string): Promise<string[]> =>
    (await as(key, 'get', `/${name}/events`).expect(200)).body.events.map(({ subject }: { subject: string }) => subject)

  it("does not let one credential see, read, move, or delete another credential's consumer", async () => {
    await as('analytics', 'put', '/daily').send({ from: 'start' }).expect(201)
    const before = (await as('analytics', 'get', '/daily')).body
    for (const answer of [
      await as('warehouse', 'get', '/daily'),
      await as('warehouse', 'get', '/daily/events'),
      await as('warehouse', 'post', '/daily/ack').send({ cursor: 'start' }),
      await as('warehouse', 'post', '/daily/seek').send({ to: 'now' }),
      await as('warehouse', 'delete', '/daily'),
    ]) {
      expect([answer.status, answer.body.type]).toEqual([403, '/problems/forbidden'])
      expect(JSON.stringify(answer.body)).not.toContain('analytics')
    }
    // The name is in use, regardless of the settings.
    for (const from of ['start', 'now']) {
      expect((await as('warehouse', 'put', '/daily').send({ from }).expect(409)).body.type).toBe('/problems/consumer-exists')
    }
    expect(await names('warehouse')).toEqual([])
    expect(await names('analytics')).toEqual(['daily'])
    expect((await as('analytics', 'get', '/daily')).body).toEqual(before)
  })

  it('lets a credential with the admin and events:read scopes use every consumer', async () => {
    await as('analytics', 'put', '/nightly').send({ from: 'start' }).expect(201)
    expect(await names('operator')).toEqual(expect.arrayContaining(['nightly']))
    await as('operator', 'put', '/nightly').send({ from: 'start' }).expect(200)
    await as('operator', 'post', '/nightly/seek').send({ to: 'now' }).expect(200)
    await as('operator', 'delete', '/nightly').expect(204)
    await as('analytics', 'get', '/nightly').expect(404)
    await as('admin-alone', 'get', '').expect(403)
  })

  it("keeps an API key's consumers when the key's secret is rotated", async () => {
    await as('analytics', 'put', '/kept').send({ from: 'start' }).expect(201)
    await useKeys([
      keyEntry('new-secret', ['events:read'], 'analytics'),
      keyEntry('warehouse', ['events:read']),
      keyEntry('operator', ['events:read', 'admin']),
    ])
    await as('new-secret', 'get', '/kept').expect(200)
  })

  it('lets a consumer seek to the start, the current position, a cursor, or a timestamp', async () => {
    await as('warehouse', 'put', '/moved').send({ from: 'now' }).expect(201)
    const seek = (to: unknown) => as('warehouse', 'post', '/moved/seek').send({ to } as object)
    const all = (await world.anonymous.get('/v1/events').set('Authorization', 'Bearer warehouse')).body.events as {
      cursor: string
      recordedtime: string
      subject: string
    }[]
    expect((await seek('start').expect(200)).body).toEqual({ name: 'moved', position: 'start', delivered: 'start' })
    const rooms = all.map(({ subject }) => subject)
    expect(await subjects('warehouse', 'moved')).toEqual(rooms)
    expect((await seek(all[0]!.cursor).expect(200)).body.position).toBe(all[0]!.cursor)
    // Other tests may have written to the same store, so later events are not checked.
    const first = async (count: number) => (await subjects('warehouse', 'moved')).slice(0, count)
    expect(await first(rooms.length - 1)).toEqual(rooms.slice(1))
    await seek('now').expect(200)
    expect(await subjects('warehouse', 'moved')).toEqual([])

    const since = all.at(-1)!.recordedtime
    const expected = all.filter(({ recordedtime }) => recordedtime >= since).map(({ subject }) => subject)
    await seek(since).expect(200)
    expect(await first(expected.length)).toEqual(expected)
    // This is the same moment in another time zone.
    await seek(since.replace('Z', '+00:00')).expect(200)
    expect(await first(expected.length)).toEqual(expected)
    await seek('2015-01-01T00:00:00Z').expect(200)
    expect(await subjects('warehouse', 'moved')).toEqual(rooms)

    for (const to of [undefined, null, 7, '', 'nonsense', '2026-02-30T00:00:00Z', '2026-03-01']) {
      const { status, body } = await seek(to)
      expect([to, status, Object.keys(body.errors)]).toEqual([to, 400, ['to']])
    }
    expect((await as('warehouse', 'post', '/moved/ack').send({ cursor: since }).expect(400)).body.errors).toHaveProperty('cursor')
    await as('warehouse', 'post', '/unknown/seek').send({ to: 'now' }).expect(404)
  })

  it('returns the events stored at or after the timestamp given in the "after" parameter', async () => {
    const page = (after: string) =>
      world.anonymous.get(`/v1/events?after=${encodeURIComponent(after)}`).set('Authorization', 'Bearer warehouse')
    const before = new Date().toISOString()
    await eventually(async () => new Date().toISOString() > before)
    await change('owned-later')
    const { events } = (await page(before).expect(200)).body
    expect(events.map(({ subject }: { subject: string }) => subject)).toEqual(['owned-later'])
    expect((await page('2100-01-01T00:00:00Z').expect(200)).body).toEqual({ events: [], cursor: events[0].cursor })
    expect((await page('2026-13-01T00:00:00Z').expect(400)).body.errors).toHaveProperty('after')
  })
})
