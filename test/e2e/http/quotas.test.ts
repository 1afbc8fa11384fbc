import { createConnection, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { writeKeysFile } from '../../support/service/keys-file.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the quota check for API keys', () => {
  let world: World
  const sockets: Socket[] = []
  beforeAll(async () => {
    world = await createWorld()
    const scopes = ['audit:read', 'events:read']
    await world.restart({ API_KEYS_FILE: await writeKeysFile(world.directory, { greedy: scopes, other: scopes }) })
    // The export must be larger than the socket buffers, so that it stays in flight while the client does not read.
    const buildLargeCallback = (n: number) => ({ CallbackCommand: 'Live.Unheard', n, padding: 'x'.repeat(200_000) })
    for (let n = 0; n < 100; n += 1) {
      await world.callback(buildLargeCallback(n)).expect(200)
    }
  })
  afterAll(async () => {
    for (const socket of sockets) {
      socket.destroy()
    }
    await world.close()
  })
  const get = (key: string, path: string) => world.anonymous.get(path).set('Authorization', `Bearer ${key}`)
  /** Sends a request and reads only the first bytes of the response. */
  const openStalledRequest = async (key: string, path: string): Promise<void> => {
    const socket = createConnection(Number(new URL(world.url).port), '127.0.0.1')
    sockets.push(socket)
    socket.write(`GET ${path} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${key}\r\n\r\n`)
    await new Promise((resolve) => socket.once('data', resolve))
    socket.pause()
  }

  it('responds with 429 and states the limit when a key has too many unread exports, without affecting other keys', async () => {
    for (let n = 0; n < 3; n += 1) {
      await openStalledRequest('greedy', '/v1/audit/export')
    }
    const response = await get('greedy', '/v1/audit/export').expect(429)
    expect(response.body).toMatchObject({
      type: '/problems/too-many-requests',
      detail: expect.stringContaining('exports for this credential (limit: 3)'),
    })
    expect(Number(response.headers['retry-after'])).toBeGreaterThan(0)
    await get('other', '/v1/audit/export?format=csv').expect(200)
    // Closing an export frees its slot.
    for (const socket of sockets.splice(0)) {
      socket.destroy()
    }
    await eventually(
      async () => (await get('greedy', '/v1/audit/export?format=csv')).status,
      (status) => status === 200,
    )
  })

  it('responds with 429 and states the limit when a key has too many consumers, without affecting other keys', async () => {
    const put = (key: string, name: string) =>
      world.anonymous.put(`/v1/consumers/${name}`).set('Authorization', `Bearer ${key}`).send({ from: 'now' })
    for (let n = 0; n < 100; n += 1) {
      await put('greedy', `greedy-${n}`).expect(201)
    }
    const response = await put('greedy', 'greedy-100').expect(429)
    expect(response.body).toMatchObject({
      type: '/problems/too-many-consumers',
      detail: expect.stringContaining('consumers for this credential (limit: 100)'),
    })
    await put('greedy', 'greedy-99').expect(200)
    await put('other', 'other-1').expect(201)
    await world.anonymous.delete('/v1/consumers/greedy-0').set('Authorization', 'Bearer greedy').expect(204)
    await put('greedy', 'greedy-100').expect(201)
  })
})
