import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { encryptCursor } from '#store'
import { decodeFeedCursor } from '#feed'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { eventually, type World } from '../../support/service/world.js'

interface Event {
  readonly id: string
  readonly type: string
  readonly subject: string
  readonly cursor: string
  readonly recordedtime: string
}
const getTypes = (events: readonly Event[]) => events.map(({ type }) => type.replace('room-ledger.', ''))
const getIds = (events: readonly Event[]) => events.map(({ id }) => id)

describe('the API for named consumers', () => {
  let world: World
  beforeAll(async () => void (world = await createFlowWorld()))
  afterAll(() => world.close())

  const put = (name: string, body: object) => world.api('put', `/v1/consumers/${name}`).send(body)
  const find = (name: string) => world.api('get', `/v1/consumers/${name}`)
  const read = (name: string, query = '') => world.api('get', `/v1/consumers/${name}/events?${query}`)
  /** An event that was just recorded may not be available yet. */
  const readAtLeast = (name: string, count: number, query = '') =>
    eventually(
      async () => (await read(name, query).expect(200)).body as { events: Event[]; cursor: string },
      ({ events }) => events.length >= count,
    )
  const ack = (name: string, cursor: unknown) => world.api('post', `/v1/consumers/${name}/ack`).send({ cursor } as object)
  /** Sends a command that changes nothing at the vendor and writes two events: a request and its rejection. */
  const recordTwoEvents = (roomId: string) => createRoomSteps(world).changeOwner(roomId, 'bob').expect(404)
  const getLastCursor = async () => (await world.api('get', '/v1/events?after=now')).body.cursor as string
  const problem = (type: string) => ({ type: `/problems/${type}` })

  it('returns the same events until they are acknowledged, and then the next ones', async () => {
    const created = await put('depot', { from: 'now' }).expect(201)
    expect(created.headers['location']).toBe('/v1/consumers/depot')
    expect(created.body).toMatchObject({ name: 'depot', from: 'now', types: null, createdBy: { kind: 'apiKey', id: 'all' }, lag: 0 })
    expect(created.body.oldestWaiting).toBeNull()
    await recordTwoEvents('consumed-1')
    await recordTwoEvents('consumed-2')

    const first = await readAtLeast('depot', 3, 'limit=3')
    expect(getTypes(first.events)).toEqual(['OwnerChangeRequested', 'RequestRejected', 'OwnerChangeRequested'])
    expect((await read('depot', 'limit=3')).body).toEqual(first)
    expect((await find('depot')).body).toMatchObject({
      position: created.body.position,
      delivered: first.cursor,
      lag: 4,
      oldestWaiting: first.events[0]!.recordedtime,
    })

    expect((await ack('depot', first.events[1]!.cursor).expect(200)).body).toEqual({
      name: 'depot',
      position: first.events[1]!.cursor,
      delivered: first.cursor,
    })
    const second = await readAtLeast('depot', 2)
    expect(second.events.map(({ subject }) => subject)).toEqual(['consumed-2', 'consumed-2'])
    await ack('depot', second.cursor).expect(200)
    await ack('depot', second.cursor).expect(200)
    expect((await read('depot')).body).toEqual({ events: [], cursor: second.cursor })
    expect((await find('depot')).body).toMatchObject({ position: second.cursor, lag: 0, oldestWaiting: null })
  })

  it('returns only the selected event types, and lets an acknowledgment move the cursor past filtered-out events', async () => {
    const before = await getLastCursor()
    await put('rejections', { from: before, types: ['RequestRejected', 'RoomCreated', 'RequestRejected'] }).expect(201)
    await recordTwoEvents('consumed-3')
    await recordTwoEvents('consumed-3')
    const { events } = await readAtLeast('rejections', 2)
    expect(getTypes(events)).toEqual(['RequestRejected', 'RequestRejected'])
    expect((await find('rejections')).body).toMatchObject({ lag: 2, types: ['RequestRejected', 'RoomCreated'] })
    await ack('rejections', events[0]!.cursor).expect(200)
    expect((await find('rejections')).body).toMatchObject({ lag: 1, oldestWaiting: events[1]!.recordedtime })

    await put('nothing-for-it', { from: before, types: ['RoomMetadataDeleted'] }).expect(201)
    const page = (await read('nothing-for-it')).body
    expect(page.events).toEqual([])
    expect(page.cursor).not.toBe(before)
    await ack('nothing-for-it', page.cursor).expect(200)
    expect((await find('nothing-for-it')).body.position).toBe(page.cursor)
  })

  it('responds to a long poll as soon as there is an event', async () => {
    await put('patient', { from: 'now' }).expect(201)
    const longPoll = read('patient', 'wait=20').then(({ body }) => body)
    await recordTwoEvents('consumed-4')
    expect((await longPoll).events.length).toBeGreaterThan(0)
    await ack('patient', (await longPoll).cursor).expect(200)
  })

  it('delivers all events to two readers that share a consumer, and rejects a stale acknowledgment', async () => {
    await put('shared', { from: 'now' }).expect(201)
    await recordTwoEvents('consumed-5')
    await readAtLeast('shared', 2)
    const [shortPage, longPage] = await Promise.all([read('shared', 'limit=1'), read('shared', 'limit=2')])
    expect(getIds(longPage.body.events)[0]).toBe(getIds(shortPage.body.events)[0])
    await ack('shared', longPage.body.cursor).expect(200)
    expect((await ack('shared', shortPage.body.cursor).expect(409)).body).toMatchObject(problem('ack-backwards'))
  })

  it('redelivers unacknowledged events after a restart, and keeps the start position of a consumer registered with from=now', async () => {
    await put('restarted', { from: 'now' }).expect(201)
    await recordTwoEvents('consumed-6')
    await world.restart()
    const page = await readAtLeast('restarted', 2, 'limit=2')
    expect(getTypes(page.events)).toEqual(['OwnerChangeRequested', 'RequestRejected'])
    const before = (await find('restarted')).body
    await world.restart()
    expect((await find('restarted')).body).toEqual(before)
    await ack('restarted', page.cursor).expect(200)
    await world.restart()
    expect((await read('restarted')).body).toEqual({ events: [], cursor: page.cursor })
    expect((await put('restarted', { from: 'now' }).expect(200)).body.position).toBe(page.cursor)
  })

  it('accepts a repeated registration only if the settings are the same, even for concurrent requests', async () => {
    await put('settings', { from: 'start', types: ['RoomCreated', 'OwnerChanged'] }).expect(201)
    await put('settings', { from: 'start', types: ['OwnerChanged', 'RoomCreated'] }).expect(200)
    for (const otherSettings of [
      { from: 'now', types: ['RoomCreated', 'OwnerChanged'] },
      { from: 'start' },
      { from: 'start', types: ['RoomCreated'] },
    ]) {
      expect((await put('settings', otherSettings).expect(409)).body).toMatchObject(problem('consumer-exists'))
    }

    const responses = await Promise.all(['start', 'now', 'start', 'now'].map((from) => put('raced', { from })))
    const winner = (await find('raced')).body.from
    const expected = ['start', 'now', 'start', 'now'].map((from) => (from === winner ? [200, 201] : [409]))
    responses.forEach(({ status }, index) => expect(expected[index]).toContain(status))
    expect(responses.filter(({ status }) => status === 201)).toHaveLength(1)
  })

  it('does not carry state over from a deleted consumer to a new one with the same name', async () => {
    await put('renewed', { from: 'start' }).expect(201)
    await ack('renewed', (await read('renewed', 'limit=2')).body.cursor).expect(200)
    await world.api('delete', '/v1/consumers/renewed').expect(204)
    for (const response of [
      await find('renewed'),
      await read('renewed'),
      await ack('renewed', 'start'),
      await world.api('delete', '/v1/consumers/renewed'),
    ]) {
      expect([response.status, response.body.type]).toEqual([404, '/problems/not-found'])
    }
    await put('renewed', { from: 'start' }).expect(201)
    expect((await find('renewed')).body).toMatchObject({ position: 'start', delivered: 'start' })
    const firstEvents = (await world.api('get', '/v1/events?limit=2')).body.events
    expect((await ack('renewed', firstEvents[0].cursor).expect(409)).body).toMatchObject(problem('ack-beyond-delivery'))
    expect((await read('renewed', 'limit=2')).body.events).toEqual(firstEvents)
  })

  it('lists consumers by name with paging', async () => {
    for (const name of ['z.last', 'A-first', '_', '7']) {
      await put(name, { from: 'now' }).expect(201)
    }
    await recordTwoEvents('consumed-7')
    const { items } = (await world.api('get', '/v1/consumers?limit=500')).body
    const names = items.map(({ name }: { name: string }) => name)
    expect(names).toEqual(expect.arrayContaining(['z.last', 'A-first', '_', '7', 'depot']))
    expect(names).toEqual(names.toSorted())
    expect(items.find(({ name }: { name: string }) => name === '7')).toEqual((await find('7')).body)
    const pagedNames: string[] = []
    for (let cursor: string | null = ''; cursor !== null;) {
      const { body } = await world.api('get', `/v1/consumers?limit=3${cursor && `&cursor=${cursor}`}`)
      pagedNames.push(...body.items.map(({ name }: { name: string }) => name))
      cursor = body.nextCursor
    }
    expect(pagedNames).toEqual(names)
  })

  it('does not publish consumer registrations or acknowledgments to the feed', async () => {
    const before = await getLastCursor()
    await put('unseen', { from: 'start' }).expect(201)
    await ack('unseen', (await read('unseen')).body.cursor).expect(200)
    expect((await world.api('get', `/v1/events?after=${before}`)).body).toEqual({ events: [], cursor: before })
    expect((await world.store.events('feedConsumer')).length).toBeGreaterThan(0)
    expect((await world.api('get', '/v1/quarantine')).body.items).toEqual([])
  })

  describe('when validating a request', () => {
    // On EventStoreDB, an unknown cursor from the last minute gets 503.
    const getCursorBeyondEnd = () => encryptCursor(`${decodeFeedCursor(cursor)!.recordedAt - 61_000}.900000@consumed-8`)
    const getForeignCursor = () => '1774546156000_12-sDQ9VwSYRQ7exoV-SJ8woxtT7KiZUCXrS74IH6IgqPfA'
    let cursor: string
    beforeAll(async () => {
      await recordTwoEvents('consumed-8')
      cursor = await getLastCursor()
      await put('refusing', { from: 'start' }).expect(201)
    })

    it.each<[string, unknown, string]>([
      ['an empty object', {}, 'from'],
      ['no body', undefined, 'body'],
      ['a null start position', { from: null }, 'from'],
      ['a numeric start position', { from: 1 }, 'from'],
      ['a malformed cursor', { from: 'nonsense' }, 'from'],
      ['an overlong cursor', { from: 'a'.repeat(201) }, 'from'],
      ['an unknown field', { from: 'start', roomId: 'a' }, 'roomId'],
      ['an empty list of types', { from: 'start', types: [] }, 'types'],
      ['an unknown type', { from: 'start', types: ['OwnerChanged', 'Unheard'] }, 'types'],
      ['types as a string', { from: 'start', types: 'OwnerChanged' }, 'types'],
      ['types set to null', { from: 'start', types: null }, 'types'],
    ])('rejects a registration with %s and names the field', async (_, body, field) => {
      const response = await put('refused', body as object)
      expect([response.status, response.body.type, Object.keys(response.body.errors)]).toEqual([400, '/problems/invalid-request', [field]])
      await find('refused').expect(404)
    })

    it.each(['a'.repeat(65), 'with%20blank', 'sl%2Fash', '%C3%A9t%C3%A9', 'line%0A'])('rejects the name %s', async (name) => {
      for (const response of [await put(name, { from: 'start' }), await find(name), await read(name), await ack(name, 'start')]) {
        expect([response.status, Object.keys(response.body.errors)]).toEqual([400, ['name']])
        expect(response.body.detail).toContain('64')
      }
    })
    it('accepts a name with 64 characters', () => put('n'.repeat(64), { from: 'now' }).expect(201))

    it.each(['limit=0', 'limit=501', 'limit=10000', 'limit=x', 'wait=31', 'wait=-1', 'after=start', 'types=RoomCreated'])(
      'rejects a read with %s',
      async (query) => {
        const response = await read('refusing', query)
        expect([response.status, Object.keys(response.body.errors)]).toEqual([400, [query.split('=')[0]]])
      },
    )
    it.each(['limit=0', 'cursor=nonsense', 'colour=red'])('rejects a list request with %s', async (query) => {
      const response = await world.api('get', `/v1/consumers?${query}`)
      expect([response.status, Object.keys(response.body.errors)]).toEqual([400, [query.split('=')[0]]])
    })

    it.each<[string, () => unknown]>([
      ['undefined', () => undefined],
      ['null', () => null],
      ['now', () => 'now'],
      ['an invalid cursor', () => 'nonsense'],
    ])('rejects an acknowledgment of %s and names the field', async (_, getCursor) => {
      const response = await ack('refusing', getCursor())
      expect([response.status, Object.keys(response.body.errors)]).toEqual([400, ['cursor']])
    })

    it.each<[string, () => string, string]>([
      ['a cursor from another ledger', getForeignCursor, 'cursor-of-another-ledger'],
      ['a cursor beyond the end', getCursorBeyondEnd, 'cursor-not-in-ledger'],
    ])('returns 409 for %s, whether used as a start position or in an acknowledgment', async (_, getCursor, type) => {
      expect((await put('refused', { from: getCursor() }).expect(409)).body).toMatchObject({
        ...problem(type),
        errors: { from: [expect.any(String)] },
      })
      expect((await ack('refusing', getCursor()).expect(409)).body).toMatchObject({
        ...problem(type),
        errors: { cursor: [expect.any(String)] },
      })
    })

    it('returns 409 when an undelivered event is acknowledged, and accepts the acknowledgment after delivery', async () => {
      await put('eager', { from: 'now' }).expect(201)
      await recordTwoEvents('consumed-9')
      const last = await getLastCursor()
      expect((await ack('eager', last).expect(409)).body).toMatchObject(problem('ack-beyond-delivery'))
      await read('eager', 'limit=1').expect(200)
      await ack('eager', last).expect(409)
      await readAtLeast('eager', 2)
      await ack('eager', last).expect(200)
    })

    it('responds with 403 to a key without the scope', () => world.reader('get', '/v1/consumers').expect(403))
  })
})
