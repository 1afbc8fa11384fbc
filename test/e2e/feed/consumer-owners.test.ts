import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'
import { join } from 'node:path'
import { writeFile } from 'node:fs/promises'

describe('the feed API', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld()
    await useKeys([
      buildKeyEntry('analytics', ['events:read']),
      buildKeyEntry('warehouse', ['events:read']),
      buildKeyEntry('operator', ['events:read', 'admin']),
      buildKeyEntry('admin-alone', ['admin']),
    ])
    for (const roomId of ['owned-1', 'owned-2', 'owned-3']) {
      await changeOwner(roomId)
    }
  })
  afterAll(() => world.close())
  const useKeys = async (keys: readonly object[]) => {
    const file = join(world.directory, 'owners.json')
    await writeFile(file, JSON.stringify(keys))
    await world.restart({ API_KEYS_FILE: file })
  }
  const changeOwner = (RoomId: string) =>
    world
      .callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId, EventTime: Date.now(), CurrentOwner_Account: 'ben' })
      .expect(200)
  const callWithKey = (key: string, method: 'get' | 'put' | 'post' | 'delete', path: string) =>
    world.anonymous[method](`/v1/consumers${path}`).set('Authorization', `Bearer ${key}`)
  const listNames = async (key: string) =>
    (await callWithKey(key, 'get', '').expect(200)).body.items.map(({ name }: { name: string }) => name)
  const readSubjects = async (key: string, name: string): Promise<string[]> =>
    (await callWithKey(key, 'get', `/${name}/events`).expect(200)).body.events.map(({ subject }: { subject: string }) => subject)

  it("does not let one credential see, read, move, or delete another credential's consumer", async () => {
    await callWithKey('analytics', 'put', '/daily').send({ from: 'start' }).expect(201)
    const before = (await callWithKey('analytics', 'get', '/daily')).body
    for (const response of [
      await callWithKey('warehouse', 'get', '/daily'),
      await callWithKey('warehouse', 'get', '/daily/events'),
      await callWithKey('warehouse', 'post', '/daily/ack').send({ cursor: 'start' }),
      await callWithKey('warehouse', 'post', '/daily/seek').send({ to: 'now' }),
      await callWithKey('warehouse', 'delete', '/daily'),
    ]) {
      expect([response.status, response.body.type]).toEqual([403, '/problems/forbidden'])
      expect(JSON.stringify(response.body)).not.toContain('analytics')
    }
    // Registration conflicts with the existing name, even if the settings are identical.
    for (const from of ['start', 'now']) {
      expect((await callWithKey('warehouse', 'put', '/daily').send({ from }).expect(409)).body.type).toBe('/problems/consumer-exists')
    }
    expect(await listNames('warehouse')).toEqual([])
    expect(await listNames('analytics')).toEqual(['daily'])
    expect((await callWithKey('analytics', 'get', '/daily')).body).toEqual(before)
  })

  it('lets a credential with the admin and events:read scopes use every consumer', async () => {
    await callWithKey('analytics', 'put', '/nightly').send({ from: 'start' }).expect(201)
    expect(await listNames('operator')).toEqual(expect.arrayContaining(['nightly']))
    await callWithKey('operator', 'put', '/nightly').send({ from: 'start' }).expect(200)
    await callWithKey('operator', 'post', '/nightly/seek').send({ to: 'now' }).expect(200)
    await callWithKey('operator', 'delete', '/nightly').expect(204)
    await callWithKey('analytics', 'get', '/nightly').expect(404)
    await callWithKey('admin-alone', 'get', '').expect(403)
  })

  it("keeps an API key's consumers when the key's secret is rotated", async () => {
    await callWithKey('analytics', 'put', '/kept').send({ from: 'start' }).expect(201)
    await useKeys([
      buildKeyEntry('new-secret', ['events:read'], 'analytics'),
      buildKeyEntry('warehouse', ['events:read']),
      buildKeyEntry('operator', ['events:read', 'admin']),
    ])
    await callWithKey('new-secret', 'get', '/kept').expect(200)
  })

  it('gives the consumers of a removed key back to the same secret, but not to a new key with its ID', async () => {
    const others = [buildKeyEntry('warehouse', ['events:read']), buildKeyEntry('operator', ['events:read', 'admin'])]
    const replaceKey = async (secret: string) => {
      await useKeys(others)
      await useKeys([...others, buildKeyEntry(secret, ['events:read'], 'reused')])
    }
    await replaceKey('leaver')
    await callWithKey('leaver', 'put', '/former').send({ from: 'start' }).expect(201)

    await replaceKey('leaver')
    await callWithKey('leaver', 'get', '/former').expect(200)

    await replaceKey('successor')
    await callWithKey('successor', 'post', '/former/seek').send({ to: 'now' }).expect(403)
    await callWithKey('successor', 'put', '/former').send({ from: 'start' }).expect(409)
    await callWithKey('successor', 'put', '/own').send({ from: 'start' }).expect(201)
    expect(await listNames('successor')).toEqual(['own'])
    await callWithKey('operator', 'delete', '/former').expect(204)
  })

  it('lets a consumer seek to the start, the current position, a cursor, or a timestamp', async () => {
    await callWithKey('warehouse', 'put', '/moved').send({ from: 'now' }).expect(201)
    const seek = (to: unknown) => callWithKey('warehouse', 'post', '/moved/seek').send({ to } as object)
    const allEvents = (await world.anonymous.get('/v1/events').set('Authorization', 'Bearer warehouse')).body.events as {
      cursor: string
      recordedtime: string
      subject: string
    }[]
    expect((await seek('start').expect(200)).body).toEqual({ name: 'moved', position: 'start', delivered: 'start' })
    const rooms = allEvents.map(({ subject }) => subject)
    expect(await readSubjects('warehouse', 'moved')).toEqual(rooms)
    expect((await seek(allEvents[0]!.cursor).expect(200)).body.position).toBe(allEvents[0]!.cursor)
    // Other tests may have written to the same store, so later events are not checked.
    const readFirstSubjects = async (count: number) => (await readSubjects('warehouse', 'moved')).slice(0, count)
    expect(await readFirstSubjects(rooms.length - 1)).toEqual(rooms.slice(1))
    await seek('now').expect(200)
    expect(await readSubjects('warehouse', 'moved')).toEqual([])

    const since = allEvents.at(-1)!.recordedtime
    const expected = allEvents.filter(({ recordedtime }) => recordedtime >= since).map(({ subject }) => subject)
    await seek(since).expect(200)
    expect(await readFirstSubjects(expected.length)).toEqual(expected)
    // This is the same moment in another time zone.
    await seek(since.replace('Z', '+00:00')).expect(200)
    expect(await readFirstSubjects(expected.length)).toEqual(expected)
    await seek('2015-01-01T00:00:00Z').expect(200)
    expect(await readSubjects('warehouse', 'moved')).toEqual(rooms)

    for (const to of [undefined, null, 7, '', 'nonsense', '2026-02-30T00:00:00Z', '2026-03-01']) {
      const { status, body } = await seek(to)
      expect([to, status, Object.keys(body.errors)]).toEqual([to, 400, ['to']])
    }
    expect((await callWithKey('warehouse', 'post', '/moved/ack').send({ cursor: since }).expect(400)).body.errors).toHaveProperty('cursor')
    await callWithKey('warehouse', 'post', '/unknown/seek').send({ to: 'now' }).expect(404)
  })

  it('returns the events stored at or after the timestamp given in the "after" parameter', async () => {
    const getPage = (after: string) =>
      world.anonymous.get(`/v1/events?after=${encodeURIComponent(after)}`).set('Authorization', 'Bearer warehouse')
    const before = new Date().toISOString()
    await eventually(async () => new Date().toISOString() > before)
    await changeOwner('owned-later')
    const { events } = (await getPage(before).expect(200)).body
    expect(events.map(({ subject }: { subject: string }) => subject)).toEqual(['owned-later'])
    expect((await getPage('2100-01-01T00:00:00Z').expect(200)).body).toEqual({ events: [], cursor: events[0].cursor })
    expect((await getPage('2026-13-01T00:00:00Z').expect(400)).body.errors).toHaveProperty('after')
  })
})
