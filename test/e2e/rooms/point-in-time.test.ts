import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callbackAt } from '../../bench/generator/series.js'
import { createWorld, eventually, type World } from '../../support/world.js'

const t0 = Date.UTC(2026, 2, 3, 12)
/** Returns the time that is this many seconds after noon on March 3. */
const at = (seconds: number): string => new Date(t0 + 1000 * seconds).toISOString()

describe('a point-in-time query', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld()
  })
  afterAll(() => world.close())

  const tell = async (command: string, seconds: number, body: object) => {
    const name = `Live.CallbackAfter${command}`
    const answer = await world.callback({ CallbackCommand: name, Operator_Account: 'agnes', EventTime: t0 + 1000 * seconds, ...body })
    expect(answer.status).toBe(200)
  }
  const created = (RoomId: string, seconds: number, owner = 'agnes') =>
    tell('CreateRoom', seconds, { RoomInfo: { RoomId, RoomName: 'First', RoomType: 'Live', Owner_Account: owner } })
  const changed = (RoomId: string, seconds: number, from: string, to: string) =>
    tell('ChangeOwner', seconds, { RoomId, OriginalOwner_Account: from, CurrentOwner_Account: to })
  const renamed = (RoomId: string, seconds: number, RoomName: string) => tell('UpdateRoomInfo', seconds, { RoomInfo: { RoomId, RoomName } })
  const destroyed = (RoomId: string, seconds: number) => tell('DestroyRoom', seconds, { RoomId, EventType: 'DestroyByUser' })

  const get = (path: string, query: object = {}) => world.api('get', path).query(query)
  const room = async (roomId: string, query: object) => (await get(`/v1/rooms/${roomId}`, query)).body
  const owners = async (roomId: string, query: object) => (await get(`/v1/rooms/${roomId}/owners`, query)).body
  const history = async (roomId: string, query: object) => (await get(`/v1/rooms/${roomId}/history`, query)).body.items
  const owned = async (account: string, query: object) => (await get(`/v1/accounts/${account}/ownerships`, query)).body.items
  /** Waits until the history has the given number of facts, and returns their recording times in order. */
  const recorded = async (roomId: string, count: number): Promise<string[]> => {
    const entries = await eventually(
      () => history(roomId, {}),
      (items) => items?.length >= count,
    )
    return entries.map(({ recordedAt }: { recordedAt: string }) => recordedAt)
  }
  /** Waits for the clock to advance, so that the next event gets a later `recordedAt`. */
  const later = () => new Promise((resolve) => setTimeout(resolve, 5))
  const intervals = ({ items }: { items: { to: string; since: string; until: string; late: boolean }[] }) =>
    items.map(({ to, since, until, late }) => [to, since, until, late])

  it('returns pages that match the full history of a room with many broadcasts', async () => {
    const series = { run: 'two-times', shape: 'reused', rooms: 1, startedAt: t0 } as const
    const roomId = 'two-times-0'
    const lines = Array.from({ length: 100 }, (_, n) => JSON.stringify({ body: { ...callbackAt(series, n), EventTime: t0 + 1000 * n } }))
    await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
    await recorded(roomId, 20)
    const pagesOf = async (path: string, query: object) => {
      const pages: { items: object[]; nextCursor: string | null }[] = []
      for (let cursor; cursor !== null; cursor = pages.at(-1)!.nextCursor) {
        pages.push((await get(`/v1/rooms/${roomId}/${path}`, { limit: 30, ...query, ...(cursor && { cursor }) })).body)
      }
      return pages.flatMap(({ items }) => items)
    }
    // A point-in-time query reads the whole room.
    const knownAt = new Date().toISOString()
    const whole = await pagesOf('history', { knownAt, limit: 200 })
    expect(whole).toHaveLength(100)
    expect(await pagesOf('history', {})).toEqual(whole)
    expect(await pagesOf('history', { order: 'desc' })).toEqual(whole.toReversed())
    expect(await pagesOf('owners', {})).toEqual(await pagesOf('owners', { knownAt, limit: 200 }))
  })

  describe('on a room with a late callback', () => {
    const roomId = 'two-times late'
    let known: string[]
    beforeAll(async () => {
      await created(roomId, 0)
      await later()
      await changed(roomId, 9, 'bruno', 'clara')
      await later()
      await changed(roomId, 5, 'agnes', 'bruno')
      known = await recorded(roomId, 3)
    })

    it('returns the owner that was known before the late callback arrived', async () => {
      expect(await room(roomId, { at: at(6) })).toMatchObject({ owner: 'bruno', updatedAt: at(5), status: 'active' })
      expect(await room(roomId, { at: at(6), knownAt: known[1] })).toMatchObject({
        owner: null,
        uncertain: [{ field: 'owner', candidates: ['agnes', 'bruno'], after: at(0), by: at(9) }],
        updatedAt: at(0),
        revision: 0,
      })
      expect(await room(roomId, { knownAt: known[0] })).toMatchObject({ owner: 'agnes', revision: 0 })
      expect(await room(roomId, { knownAt: known[1] })).toMatchObject({ owner: 'clara', revision: 1 })
    })

    it('computes gaps, end times, and late flags from the events visible at each combination of at and knownAt', async () => {
      expect(await owners(roomId, { knownAt: known[1] })).toMatchObject({
        continuous: false,
        gaps: [{ expected: 'agnes', found: 'bruno' }],
        items: [
          { to: 'agnes', until: null, untilWithin: { after: at(0), by: at(9) } },
          { to: 'bruno', link: 'inferred', since: null, sinceWithin: { after: at(0), by: at(9) }, until: at(9) },
          { to: 'clara', link: 'gap' },
        ],
        notes: [`Life 1: owner unknown between ${at(0)} and ${at(9)}: agnes or bruno, or somebody in between whom nobody reported.`],
      })
      const now = await owners(roomId, {})
      expect(intervals(now)).toEqual([
        ['agnes', at(0), at(5), false],
        ['bruno', at(5), at(9), true],
        ['clara', at(9), null, false],
      ])
      expect(await owners(roomId, { knownAt: known[2] })).toEqual(now)
      expect(intervals(await owners(roomId, { at: at(8.999) }))).toEqual([
        ['agnes', at(0), at(5), false],
        ['bruno', at(5), null, false],
      ])
      expect(intervals(await owners(roomId, { at: at(9) }))).toEqual(intervals(now))
    })

    it('computes history entries from the events visible at each combination of at and knownAt', async () => {
      const now = await history(roomId, {})
      const owners = (items: { changes: { before: string }[] }[]) => items.map(({ changes }) => changes[0]?.before)
      expect(owners(now)).toEqual([null, 'bruno', null])
      expect(await history(roomId, { at: at(6) })).toEqual([now[0], now[2]])
      const then = await history(roomId, { knownAt: known[1] })
      expect(then[0]).toEqual(now[0])
      expect(owners(then)).toEqual([null, 'agnes'])
      expect(await history(roomId, { at: at(6), knownAt: known[1], order: 'desc' })).toEqual([now[0]])
      expect(await history(roomId, { at: at(6), types: 'OwnerChanged' })).toEqual([now[2]])
    })

    it('returns the correct ownership periods for each combination of at and knownAt', async () => {
      const expectRooms = async (account: string, query: object, found: object[]) =>
        expect((await owned(account, query)).filter((one: { roomId: string }) => one.roomId === roomId)).toMatchObject(found)
      await expectRooms('bruno', { at: at(6) }, [{ since: at(5), until: null, link: 'continuous', certain: true }])
      await expectRooms('bruno', { at: at(9) }, [])
      await expectRooms('agnes', { at: at(6) }, [])
      await expectRooms('agnes', { at: at(6), knownAt: known[1] }, [{ since: at(0), until: null, certain: false }])
      await expectRooms('bruno', { at: at(6), knownAt: known[1] }, [{ since: null, until: null, link: 'inferred', certain: false }])
      await expectRooms('agnes', { at: at(0), knownAt: known[1] }, [{ since: at(0), until: null, certain: true }])
      await expectRooms('bruno', { knownAt: known[1] }, [{ since: null, until: at(9), link: 'inferred' }])
      await expectRooms('bruno', { knownAt: known[0] }, [])
      await expectRooms('bruno', { knownAt: known[2] }, [{ since: at(5), until: at(9) }])
    })

    it('rejects a time in the future', async () => {
      for (const field of ['at', 'knownAt']) {
        for (const part of ['', '/history', '/owners']) {
          const { status, body } = await get(`/v1/rooms/${encodeURIComponent(roomId)}${part}`, { [field]: '2999-01-01T00:00:00Z' })
          expect([status, Object.keys(body.errors)]).toEqual([400, [field]])
        }
      }
    })

    it('omits headers that could make a historical response look current', async () => {
      const now = await get(`/v1/rooms/${roomId}`)
      expect(now.headers['etag']).toBe('"2"')
      const past = await get(`/v1/rooms/${roomId}`, { at: at(6) }).set('If-None-Match', '"2"')
      expect(past.status).toBe(200)
      expect(past.headers['etag']).toBeUndefined()
      expect(past.body.revision).toBe(2)
      expect(past.headers['ledger-position']).toBe(past.body.position)
    })

    it('supports minPosition', async () => {
      const { body } = await get(`/v1/rooms/${roomId}`)
      expect((await get(`/v1/rooms/${roomId}/owners`, { at: at(6), minPosition: body.position })).status).toBe(200)
    })

    it('truncates timestamps to milliseconds and accepts a UTC offset', async () => {
      expect(await room(roomId, { at: at(4).replace('.000Z', '.9999999Z') })).toMatchObject({ owner: 'agnes' })
      expect(await room(roomId, { at: '2026-03-03T14:00:05+02:00' })).toMatchObject({ owner: 'bruno' })
    })

    it('reports the room as unknown for a time before it was created or first recorded', async () => {
      const times = [
        { at: at(-0.001) },
        { knownAt: new Date(Date.parse(known[0]!) - 1).toISOString() },
        { at: at(6), knownAt: '2026-03-03T12:00:00Z' },
      ]
      for (const query of times) {
        for (const path of ['', '/history', '/owners']) {
          const { status, body } = await get(`/v1/rooms/${roomId}${path}`, query)
          expect([status, body.type]).toEqual([404, '/problems/room-not-known-at'])
        }
      }
      for (const query of times) {
        expect(await owned('agnes', query)).toEqual([])
      }
    })
  })

  it('returns the broadcast that was live at the requested time when a room ID was reused', async () => {
    const roomId = 'two-times again'
    await created(roomId, 0)
    await renamed(roomId, 1, 'Second')
    await destroyed(roomId, 10)
    await renamed(roomId, 11, 'After its end')
    await created(roomId, 20, 'dorit')
    // There may be more facts, because a fact about a destroyed room triggers a reconciliation check.
    await recorded(roomId, 5)
    expect(await room(roomId, { at: at(9.999) })).toMatchObject({ life: 1, status: 'active', owner: 'agnes', destroyedAt: null })
    expect(await room(roomId, { at: at(0.5) })).toMatchObject({ info: { roomName: 'First' } })
    expect(await room(roomId, { at: at(19) })).toMatchObject({
      life: 1,
      status: 'destroyed',
      destroyedAt: at(10),
      destroyCause: 'DestroyByUser',
      info: { roomName: 'Second' },
    })
    expect(await room(roomId, { at: at(20) })).toMatchObject({ life: 2, status: 'active', owner: 'dorit' })
    expect(intervals(await owners(roomId, { at: at(9.999) }))).toEqual([['agnes', at(0), null, false]])
    expect(intervals(await owners(roomId, { at: at(19) }))).toEqual([['agnes', at(0), at(10), false]])
    expect(await owned('dorit', { at: at(19) })).toEqual([])
    expect(await owned('dorit', { at: at(25) })).toMatchObject([{ roomId, life: 2, since: at(20) }])
  })

  it("includes an owner change that is dated after the room's destruction if the destroy callback had not arrived by the knownAt time", async () => {
    const roomId = 'two-times lost end'
    await created(roomId, 0)
    await changed(roomId, 6, 'agnes', 'zelda')
    await later()
    await destroyed(roomId, 5)
    const known = await recorded(roomId, 3)
    expect(await owned('zelda', {})).toEqual([])
    expect(await owned('zelda', { at: at(7) })).toEqual([])
    expect(await owned('zelda', { knownAt: known[1] })).toMatchObject([{ roomId, since: at(6), until: null }])
    expect(await owned('zelda', { at: at(7), knownAt: known[1] })).toMatchObject([{ roomId }])
  })

  it('shows an operation as pending at a time before its outcome was known', async () => {
    const roomId = 'two-times-operation'
    const body = { roomId, seatTemplate: 'Karaoke', owner: 'agnes' }
    const answer = await world.api('post', '/v1/rooms').set('Prefer', 'wait=10').send(body)
    expect(answer.status).toBe(200)
    const change = await world.api('put', `/v1/rooms/${roomId}/owner`).set('Prefer', 'wait=10').send({ newOwner: 'bruno' })
    expect(change.status).toBe(200)
    const { operationId, requestedAt } = change.body
    const before = await room(roomId, { knownAt: requestedAt })
    expect(before).toMatchObject({ owner: 'agnes', pendingOperations: [{ operationId, kind: 'change-owner', status: 'requested' }] })
    expect(await room(roomId, {})).toMatchObject({ owner: 'bruno', pendingOperations: [] })
  })

  it("returns each of an account's rooms once while rooms are added between pages", async () => {
    const ids = Array.from({ length: 7 }, (_, n) => `two-times page ${n}`)
    for (const [n, id] of ids.entries()) {
      await created(id, n, 'pavel')
    }
    await eventually(
      () => owned('pavel', {}),
      (items) => items.length === ids.length,
    )
    const found: string[] = []
    let cursor: string | null = null
    do {
      const { body } = await get('/v1/accounts/pavel/ownerships', { at: at(5), limit: 2, ...(cursor && { cursor }) })
      found.push(...body.items.map(({ roomId }: { roomId: string }) => roomId))
      cursor = body.nextCursor
      // One room is added before the cursor, and one is destroyed. Neither shifts the other rooms.
      if (found.length === 2) {
        await created('two-times page !', 1, 'pavel')
        await destroyed(ids[0]!, 4)
      }
    } while (cursor !== null)
    expect(found).toEqual(ids.slice(0, 6))
  })

  it('continues paging through a history when a new event arrives between pages', async () => {
    const roomId = 'two-times pages'
    await created(roomId, 0)
    for (let n = 1; n < 6; n += 1) {
      await renamed(roomId, n, `Name ${n}`)
    }
    await recorded(roomId, 6)
    const first = (await get(`/v1/rooms/${roomId}/history`, { at: at(4), limit: 2 })).body
    await renamed(roomId, 0.5, 'Late')
    await recorded(roomId, 7)
    const rest = await history(roomId, { at: at(4), limit: 500, cursor: first.nextCursor })
    const times = [...first.items, ...rest].map(({ occurredAt }: { occurredAt: string }) => occurredAt)
    expect(times).toEqual([at(0), at(1), at(2), at(3), at(4), at(0.5)])
  })

  it('responds with 404 for an unknown room', async () => {
    for (const path of ['', '/history', '/owners']) {
      const { status, body } = await get(`/v1/rooms/two-times-nobody${path}`, { at: at(0) })
      expect([status, body.type]).toEqual([404, '/problems/not-found'])
    }
    expect(await owned('nobody', { at: at(0) })).toEqual([])
  })

  const badTimes = ['', 'now', '2026-03-03', '2026-03-03T12:00:00', '2026-02-30T00:00:00Z', '1772539200', '9999-12-31T23:59:59-01:00']
  it.each(badTimes)('rejects the time %j and names the field', async (bad) => {
    for (const field of ['at', 'knownAt']) {
      for (const path of ['rooms/x', 'rooms/x/history', 'rooms/x/owners', 'accounts/x/ownerships']) {
        const { status, body } = await get(`/v1/${path}`, { [field]: bad })
        expect(status).toBe(400)
        expect(Object.keys(body.errors)).toEqual([field])
      }
    }
    const twice = await get('/v1/rooms/x?at=2026-03-03T12:00:00Z&at=2026-03-03T12:00:00Z')
    expect(Object.keys(twice.body.errors)).toEqual(['at'])
  })

  it("rejects a cursor from a different list when paging through an account's ownership periods", async () => {
    const foreign = Buffer.from(JSON.stringify(['x'])).toString('base64url')
    for (const cursor of [foreign, 'x', Buffer.from('["a",-1]').toString('base64url')]) {
      const { status, body } = await get('/v1/accounts/agnes/ownerships', { at: at(0), cursor })
      expect([status, Object.keys(body.errors)]).toEqual([400, ['cursor']])
    }
  })
})
