import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'

describe('command validation', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  const room = { roomId: 'r', seatTemplate: 'Karaoke' }

  it.each<[string, unknown, string]>([
    ['an unknown field', { ...room, colour: 'red' }, 'colour'],
    ['a null value', { ...room, roomName: null }, 'roomName'],
    ['a notice in a create request', { ...room, notice: 'hello' }, 'notice'],
    ['no roomId', { seatTemplate: 'Karaoke' }, 'roomId'],
    ['no seatTemplate', { roomId: 'r' }, 'seatTemplate'],
    ['a roomId of 49 bytes', { ...room, roomId: 'é'.repeat(24) + 'x' }, 'roomId'],
    ['a roomId with a line break', { ...room, roomId: 'a\nb' }, 'roomId'],
    ['a name of 101 bytes', { ...room, roomName: 'é'.repeat(50) + 'x' }, 'roomName'],
    ['a cover URL of 201 bytes', { ...room, coverUrl: 'x'.repeat(201) }, 'coverUrl'],
    ['four tags', { ...room, category: [1, 2, 3, 4] }, 'category'],
    ['a non-integer tag', { ...room, category: [1.5] }, 'category'],
    ['a boolean sent as a string', { ...room, isPublicVisible: 'true' }, 'isPublicVisible'],
    ['a number sent as a string', { ...room, maxMemberCount: '5' }, 'maxMemberCount'],
    ['an unknown seat mode', { ...room, takeSeatMode: 'None' }, 'takeSeatMode'],
    ['a reason of 501 characters', { ...room, reason: 'x'.repeat(501) }, 'reason'],
    ['__proto__', JSON.parse('{"roomId":"r","seatTemplate":"Karaoke","__proto__":{"a":1}}'), '__proto__'],
  ])('rejects %s, names the field, and does not call the vendor', async (_, body, field) => {
    const response = await world.api('post', '/v1/rooms').send(JSON.stringify(body)).set('Content-Type', 'application/json')
    expect(response.status).toBe(400)
    expect(response.headers['content-type']).toContain('application/problem+json')
    expect(response.body.type).toBe('/problems/invalid-request')
    expect(JSON.stringify(response.body.errors)).toContain(field)
    expect((await world.api('get', `/v1/operations?since=${world.startedAt}`)).body.items).toEqual([])
  })

  it.each([
    ['{"roomId":', 400],
    ['[]', 400],
    ['"text"', 400],
    ['null', 400],
    ['', 400],
    ['{"newOwner":"a","newOwner":"b"}', 400],
    [JSON.stringify({ newOwner: 'x'.repeat(300 * 1024) }), 413],
  ])('responds to the body %.40s with status %i', async (body, status) => {
    const response = await world.api('put', '/v1/rooms/r/owner').set('Content-Type', 'application/json').send(body)
    expect(response.status).toBe(status)
    expect(response.headers['content-type']).toContain('application/problem+json')
  })

  it('responds with 415 to a content type other than JSON', async () => {
    expect((await world.api('put', '/v1/rooms/r/owner').set('Content-Type', 'text/plain').send('newOwner=a')).status).toBe(415)
  })

  it('rejects an update without fields', async () => {
    expect((await world.api('patch', '/v1/rooms/r').send({ reason: 'why not' })).status).toBe(400)
  })

  it.each([
    ['Idempotency-Key', 'two words'],
    ['If-Match', 'abc'],
  ])('rejects the header "%s: %s" and names it in the error', async (header, value) => {
    const response = await world.api('put', '/v1/rooms/r/owner').set(header, value).send({ newOwner: 'a' })
    expect(response.status).toBe(400)
    expect(Object.keys(response.body.errors)).toEqual([header])
  })

  it.each([
    'limit=0',
    'limit=501',
    'limit=x',
    'limit=1&limit=2',
    'status=open',
    'cursor=nonsense',
    'sort=owner',
    'updatedSince=yesterday',
    'minPosition=nonsense',
    'colour=red',
  ])('rejects the query string %s', async (query) => {
    const response = await world.api('get', `/v1/rooms?${query}`)
    expect(response.status).toBe(400)
    expect(Object.keys(response.body.errors)).toEqual([query.split('=')[0]])
  })

  it('responds with 401 to a missing or wrong credential, and with 403 to a missing scope', async () => {
    const anonymousResponse = await world.anonymous.get('/v1/rooms')
    expect(anonymousResponse.status).toBe(401)
    expect(anonymousResponse.headers['www-authenticate']).toMatch(/^Bearer/)
    expect((await world.anonymous.get('/v1/rooms').set('Authorization', 'Bearer wrong')).status).toBe(401)
    const readerRequest = world.reader('get', '/v1/rooms')
    expect((await readerRequest).status).toBe(200)
    expect((await world.reader('delete', '/v1/rooms/r')).status).toBe(403)
  })
})
