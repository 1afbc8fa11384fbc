import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { getRaw, sendRaw } from '../../support/clients/raw-request.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

/** Keys that every object inherits. Writing through one of them would pollute the prototype of all objects. */
const inheritedKeys = ['__proto__', 'constructor', 'prototype', 'toString', 'hasOwnProperty']
const eventTime = 1_774_546_156_000

describe('the API, given an unusual request', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
    await steps.create('stands').set('Prefer', 'wait=10').expect(200)
  })
  afterAll(() => world.close())
  /** Checks that no request has polluted `Object.prototype`, and that the service still works. */
  const isHealthyAndUnpolluted = async (): Promise<boolean> =>
    Object.keys(Object.prototype).length === 0 && !('polluted' in {}) && (await world.api('get', '/v1/rooms/stands')).status === 200
  const getAuthorization = (): string => (world.api('get', '/') as unknown as { header: Record<string, string> }).header['Authorization']!
  const get = (path: string) => getRaw(world.url, path, { Authorization: getAuthorization() })

  describe('with a room ID in the path', () => {
    it.each([
      ['a path traversal', '..%2f..%2f..%2fetc%2fpasswd'],
      ['a double-encoded path traversal', '%252e%252e%252fetc%252fpasswd'],
      ['a Windows path traversal', '..%5c..%5cwindows%5cwin.ini'],
      ['a dot', '%2e'],
      ['two dots', '%2e%2e'],
      ['a URL', 'http:%2f%2f169.254.169.254%2flatest'],
      ['an embedded query string', 'a%3Fusersig=x%26identifier=administrator'],
      ['a metadata stream name', '$$room-stands'],
    ])('treats %s as the ID of an unknown room', async (_, id) => {
      for (const path of ['', '/history', '/owners', '/operations']) {
        const { status, body } = await get(`/v1/rooms/${id}${path}`)
        expect([200, 404]).toContain(status)
        expect(body).not.toMatch(/root:|\[fonts\]|dependencies/)
      }
      expect((await get(`/v1/rooms/${id}`)).status).toBe(404)
    })

    it.each([
      ['an injected header', 'x%0d%0aSet-Cookie:%20evil=1'],
      ['a line feed', 'x%0aevil'],
      ['NUL', 'stands%00.html'],
      ['an escape sequence', '%1b%5b31mred'],
      ['an 8-bit escape sequence', '%c2%9b31m'],
      ['49 bytes', 'x'.repeat(49)],
      ['49 bytes in 17 characters', '%e7%8e%8b'.repeat(16) + 'x'],
      ['invalid UTF-8', '%ff%fe'],
      ['an overlong UTF-8 encoding of a slash', '%c0%af%c0%ae'],
      ['a malformed percent-escape', '%zz'],
    ])('rejects %s with 400 and does not echo it in a header', async (_, id) => {
      for (const method of ['GET', 'DELETE']) {
        const { status, head, body } = await sendRaw(
          world.url,
          `${method} /v1/rooms/${id} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nAuthorization: ${getAuthorization()}\r\n\r\n`,
        )
        expect([status, JSON.parse(body).type]).toEqual([400, '/problems/invalid-request'])
        expect(head.toLowerCase()).not.toContain('evil')
        expect(head).toMatch(/content-type: application\/problem\+json/i)
      }
    })

    it('responds to a very long ID with a client error', async () => {
      for (const length of [513, 8_000]) {
        expect([400, 404, 414]).toContain((await get(`/v1/rooms/${'x'.repeat(length)}`)).status)
      }
    })

    it('serves no files for path traversal attempts', async () => {
      for (const path of [
        '/docs/..%2f..%2fpackage.json',
        '/docs/../package.json',
        '/docs/%2e%2e/%2e%2e/package.json',
        '/docs//etc/passwd',
      ]) {
        const { status, body } = await get(path)
        expect([path, status]).toEqual([path, expect.toSatisfy((code: number) => code >= 400 && code < 500)])
        expect(body).not.toMatch(/root:|dependencies/)
      }
    })

    it('does not let a line break inject a response header', async () => {
      const { status, head } = await getRaw(world.url, '/v1/rooms/stands', {
        Authorization: getAuthorization(),
        'X-Request-Id': 'a%0d%0aevil: 1',
        'If-None-Match': '"%0d%0aevil: 1"',
      })
      expect(status).toBe(200)
      expect(head.toLowerCase()).not.toContain('evil')
    })
  })

  describe('with a property name from Object.prototype', () => {
    const buildPollutingField = (key: string) => `"${key}":{"polluted":true,"prototype":{"polluted":true}}`

    it.each(inheritedKeys)('rejects %s at any depth of a command body with 400', async (key) => {
      const bodies: readonly (readonly ['post' | 'patch' | 'put' | 'delete', string, string])[] = [
        ['post', '/v1/rooms', `{"roomId":"poisoned","seatTemplate":"Karaoke",${buildPollutingField(key)}}`],
        ['post', '/v1/rooms', `{"roomId":"poisoned","seatTemplate":"Karaoke","category":[{${buildPollutingField(key)}}]}`],
        ['patch', '/v1/rooms/stands', `{"roomName":"x",${buildPollutingField(key)}}`],
        ['put', '/v1/rooms/stands/owner', `{"newOwner":"ben",${buildPollutingField(key)}}`],
        ['delete', '/v1/rooms/stands', `{${buildPollutingField(key)}}`],
        ['post', '/v1/rooms/stands/reconcile', `{${buildPollutingField(key)}}`],
      ]
      for (const [method, path, body] of bodies) {
        const response = await world.api(method, path).set('Content-Type', 'application/json').send(body)
        expect([method, path, response.status, response.body.type]).toEqual([method, path, 400, '/problems/invalid-request'])
      }
      expect(await steps.getVendorRoom('poisoned')).toBeUndefined()
      expect(await isHealthyAndUnpolluted()).toBe(true)
    })

    it.each(inheritedKeys)('ignores %s anywhere in a callback', async (key) => {
      const RoomId = `callback ${key}`
      const body = `{"CallbackCommand":"Live.CallbackAfterCreateRoom","Operator_Account":"anna",${buildPollutingField(key)},"EventTime":${eventTime},
        "RoomInfo":{"RoomId":"${RoomId}","RoomName":"Name","RoomType":"Live","Owner_Account":"anna","CreateTime":${eventTime / 1000},${buildPollutingField(key)}}}`
      await world.callback(body, { command: 'Live.CallbackAfterCreateRoom' }).expect(200)
      const room = await steps.getRoom(RoomId)
      expect(room).toMatchObject({ roomId: RoomId, owner: 'anna', status: 'active' })
      expect(JSON.stringify(room)).not.toContain('polluted')
      expect(await isHealthyAndUnpolluted()).toBe(true)
    })

    it.each(inheritedKeys)('treats %s as an ordinary metadata key when setting, reading, publishing, and deleting it', async (Key) => {
      const RoomId = `metadata ${Key}`
      const send = (command: string, fields: object, EventTime: number) =>
        world.callback({ CallbackCommand: `Live.${command}`, Operator_Account: 'anna', RoomId, EventTime, ...fields }).expect(200)
      const getMetadataEntries = async (): Promise<[string, unknown][]> => Object.entries((await steps.getRoom(RoomId)).metadata)
      await send(
        'CallbackAfterSetMetadata',
        {
          Metadata: [
            { Key, Value: 'polluted' },
            { Key: 'plain', Value: 'b' },
          ],
        },
        eventTime,
      )
      expect(await getMetadataEntries()).toEqual(
        expect.arrayContaining([
          [Key, 'polluted'],
          ['plain', 'b'],
        ]),
      )
      await send('CallbackAfterDelMetadata', { Keys: [Key] }, eventTime + 1000)
      expect(await getMetadataEntries()).toEqual([['plain', 'b']])
      const changes = (await steps.getHistory(RoomId)).flatMap((entry: { changes: { field: string }[] }) => entry.changes)
      expect(JSON.stringify(changes)).toContain(Key)
      expect(await isHealthyAndUnpolluted()).toBe(true)
    })

    it.each(inheritedKeys)('accepts %s as a room ID, an account, and an Idempotency-Key', async (name) => {
      const creation = await steps.create(name, { owner: name }).set('Prefer', 'wait=10').set('Idempotency-Key', name).expect(200)
      const retry = await steps.create(name, { owner: name }).set('Idempotency-Key', name)
      expect(retry.body.operationId).toBe(creation.body.operationId)
      await steps.changeOwner(name, 'ben').set('Prefer', 'wait=10').expect(200)
      expect(await steps.getRoom(name)).toMatchObject({ roomId: name, owner: 'ben' })
      expect((await steps.getOwners(name)).items.map(({ to }: { to: string }) => to)).toEqual([name, 'ben'])
      expect((await world.api('get', `/v1/accounts/${name}/ownerships`).expect(200)).body.items).toHaveLength(1)
      expect((await world.api('get', `/v1/rooms?owner=ben&q=${name}`).expect(200)).body.items).toHaveLength(1)
    })

    it.each(inheritedKeys)('rejects %s as a query parameter', async (key) => {
      for (const query of [`${key}=1`, `${key}[polluted]=1`, `${key}.polluted=1`]) {
        expect([query, (await world.api('get', `/v1/rooms?${query}`)).status]).toEqual([query, 400])
      }
    })
  })
})
