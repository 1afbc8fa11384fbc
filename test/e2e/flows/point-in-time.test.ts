import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callbackAt } from '../../bench/generator/series.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { eventually, type World } from '../../support/service/world.js'

const t0 = Date.UTC(2026, 2, 3, 12)
/** Returns the time that is this many seconds after noon on March 3. */
const at = (seconds: number): string => new Date(t0 + 1000 * seconds).toISOString()

describe('a point-in-time query', () => {
  let world: World
  beforeAll(async () => {
    world = await createFlowWorld()
  })
  afterAll(() => world.close())

  const sendCallback = async (command: string, seconds: number, body: object) => {
    const name = `Live.CallbackAfter${command}`
    const response = await world.callback({ CallbackCommand: name, Operator_Account: 'agnes', EventTime: t0 + 1000 * seconds, ...body })
    expect(response.status).toBe(200)
  }
  const sendCreate = (RoomId: string, seconds: number, owner = 'agnes') =>
    sendCallback('CreateRoom', seconds, { RoomInfo: { RoomId, RoomName: 'First', RoomType: 'Live', Owner_Account: owner } })
  const sendOwnerChange = (RoomId: string, seconds: number, from: string, to: string) =>
    sendCallback('ChangeOwner', seconds, { RoomId, OriginalOwner_Account: from, CurrentOwner_Account: to })
  const sendRename = (RoomId: string, seconds: number, RoomName: string) =>
    sendCallback('UpdateRoomInfo', seconds, { RoomInfo: { RoomId, RoomName } })
  const sendDestroy = (RoomId: string, seconds: number) => sendCallback('DestroyRoom', seconds, { RoomId, EventType: 'DestroyByUser' })

  const get = (path: string, query: object = {}) => world.api('get', path).query(query)
  const getRoom = async (roomId: string, query: object) => (await get(`/v1/rooms/${roomId}`, query)).body
  const getOwners = async (roomId: string, query: object) => (await get(`/v1/rooms/${roomId}/owners`, query)).body
  const getHistory = async (roomId: string, query: object) => (await get(`/v1/rooms/${roomId}/history`, query)).body.items
  const getOwnerships = async (account: string, query: object) => (await get(`/v1/accounts/${account}/ownerships`, query)).body.items
  /** Waits until the history has the given number of facts, and returns their recording times in order. */
  const waitForRecordedTimes = async (roomId: string, count: number): Promise<string[]> => {
    const entries = await eventually(
      () => getHistory(roomId, {}),
      (items) => items?.length >= count,
    )
    return entries.map(({ recordedAt }: { recordedAt: string }) => recordedAt)
  }
  /** Waits for the clock to advance, so that the next event gets a later `recordedAt`. */
  const waitForClockTick = () => new Promise((resolve) => setTimeout(resolve, 5))
  const toIntervals = ({ items }: { items: { to: string; since: string; until: string; late: boolean }[] }) =>
    items.map(({ to, since, until, late }) => [to, since, until, late])

  it('returns pages that match the full history of a room with many broadcasts', async () => {
    const series = { run: 'two-times', shape: 'reused', rooms: 1, startedAt: t0 } as const
    const roomId = 'two-times-0'
    const lines = Array.from({ length: 100 }, (_, n) => JSON.stringify({ body: { ...callbackAt(series, n), EventTime: t0 + 1000 * n } }))
    await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
    await waitForRecordedTimes(roomId, 20)
    const readAllPages = async (path: string, query: object) => {
      const pages: { items: object[]; nextCursor: string | null }[] = []
      for (let cursor; cursor !== null; cursor = pages.at(-1)!.nextCursor) {
        pages.push((await get(`/v1/rooms/${roomId}/${path}`, { limit: 30, ...query, ...(cursor && { cursor }) })).body)
      }
      return pages.flatMap(({ items }) => items)
    }
    // A point-in-time query reads the whole room.
    const knownAt = new Date().toISOString()
    const fullHistory = await readAllPages('history', { knownAt, limit: 200 })
    expect(fullHistory).toHaveLength(100)
    expect(await readAllPages('history', {})).toEqual(fullHistory)
    expect(await readAllPages('history', { order: 'desc' })).toEqual(fullHistory.toReversed())
    expect(await readAllPages('owners', {})).toEqual(await readAllPages('owners', { knownAt, limit: 200 }))
  })

  describe('on a room with a late callback', () => {
    const roomId = 'two-times late'
    let recordedTimes: string[]
    beforeAll(async () => {
      await sendCreate(roomId, 0)
      await waitForClockTick()
      await sendOwnerChange(roomId, 9, 'bruno', 'clara')
      await waitForClockTick()
      await sendOwnerChange(roomId, 5, 'agnes', 'bruno')
      recordedTimes = await waitForRecordedTimes(roomId, 3)
    })

    it('returns the owner that was known before the late callback arrived', async () => {
      expect(await getRoom(roomId, { at: at(6) })).toMatchObject({ owner: 'bruno', updatedAt: at(5), status: 'active' })
      expect(await getRoom(roomId, { at: at(6), knownAt: recordedTimes[1] })).toMatchObject({
        owner: null,
        uncertain: [{ field: 'owner', candidates: ['agnes', 'bruno'], after: at(0), by: at(9) }],
        updatedAt: at(0),
        revision: 0,
      })
      expect(await getRoom(roomId, { knownAt: recordedTimes[0] })).toMatchObject({ owner: 'agnes', revision: 0 })
      expect(await getRoom(roomId, { knownAt: recordedTimes[1] })).toMatchObject({ owner: 'clara', revision: 1 })
    })

    it('computes gaps, end times, and late flags from the events visible at each combination of at and knownAt', async () => {
      expect(await getOwners(roomId, { knownAt: recordedTimes[1] })).toMatchObject({
        continuous: false,
        gaps: [{ expected: 'agnes', found: 'bruno' }],
        items: [
          { to: 'agnes', until: null, untilWithin: { after: at(0), by: at(9) } },
          { to: 'bruno', link: 'inferred', since: null, sinceWithin: { after: at(0), by: at(9) }, until: at(9) },
          { to: 'clara', link: 'gap' },
        ],
        notes: [`Life 1: owner unknown between ${at(0)} and ${at(9)}: agnes or bruno, or somebody in between whom nobody reported.`],
      })
      const currentTrail = await getOwners(roomId, {})
      expect(toIntervals(currentTrail)).toEqual([
        ['agnes', at(0), at(5), false],
        ['bruno', at(5), at(9), true],
        ['clara', at(9), null, false],
      ])
      expect(await getOwners(roomId, { knownAt: recordedTimes[2] })).toEqual(currentTrail)
      expect(toIntervals(await getOwners(roomId, { at: at(8.999) }))).toEqual([
        ['agnes', at(0), at(5), false],
        ['bruno', at(5), null, false],
      ])
      expect(toIntervals(await getOwners(roomId, { at: at(9) }))).toEqual(toIntervals(currentTrail))
    })

    it('computes history entries from the events visible at each combination of at and knownAt', async () => {
      const currentHistory = await getHistory(roomId, {})
      const listPreviousOwners = (items: { changes: { before: string }[] }[]) => items.map(({ changes }) => changes[0]?.before)
      expect(listPreviousOwners(currentHistory)).toEqual([null, 'bruno', null])
      expect(await getHistory(roomId, { at: at(6) })).toEqual([currentHistory[0], currentHistory[2]])
      const earlierHistory = await getHistory(roomId, { knownAt: recordedTimes[1] })
      expect(earlierHistory[0]).toEqual(currentHistory[0])
      expect(listPreviousOwners(earlierHistory)).toEqual([null, 'agnes'])
      expect(await getHistory(roomId, { at: at(6), knownAt: recordedTimes[1], order: 'desc' })).toEqual([currentHistory[0]])
      expect(await getHistory(roomId, { at: at(6), types: 'OwnerChanged' })).toEqual([currentHistory[2]])
    })

    it('returns the correct ownership periods for each combination of at and knownAt', async () => {
      const expectRooms = async (account: string, query: object, expected: object[]) =>
        expect((await getOwnerships(account, query)).filter((ownership: { roomId: string }) => ownership.roomId === roomId)).toMatchObject(
          expected,
        )
      await expectRooms('bruno', { at: at(6) }, [{ since: at(5), until: null, link: 'continuous', certain: true }])
      await expectRooms('bruno', { at: at(9) }, [])
      await expectRooms('agnes', { at: at(6) }, [])
      await expectRooms('agnes', { at: at(6), knownAt: recordedTimes[1] }, [{ since: at(0), until: null, certain: false }])
      await expectRooms('bruno', { at: at(6), knownAt: recordedTimes[1] }, [{ since: null, until: null, link: 'inferred', certain: false }])
      await expectRooms('agnes', { at: at(0), knownAt: recordedTimes[1] }, [{ since: at(0), until: null, certain: true }])
      await expectRooms('bruno', { knownAt: recordedTimes[1] }, [{ since: null, until: at(9), link: 'inferred' }])
      await expectRooms('bruno', { knownAt: recordedTimes[0] }, [])
      await expectRooms('bruno', { knownAt: recordedTimes[2] }, [{ since: at(5), until: at(9) }])
    })

    it('rejects a time in the future', async () => {
      for (const field of ['at', 'knownAt']) {
        for (const subpath of ['', '/history', '/owners']) {
          const { status, body } = await get(`/v1/rooms/${encodeURIComponent(roomId)}${subpath}`, { [field]: '2999-01-01T00:00:00Z' })
          expect([status, Object.keys(body.errors)]).toEqual([400, [field]])
        }
      }
    })

    it('omits headers that could make a historical response look current', async () => {
      const currentResponse = await get(`/v1/rooms/${roomId}`)
      expect(currentResponse.headers['etag']).toBe('"2"')
      const historicalResponse = await get(`/v1/rooms/${roomId}`, { at: at(6) }).set('If-None-Match', '"2"')
      expect(historicalResponse.status).toBe(200)
      expect(historicalResponse.headers['etag']).toBeUndefined()
      expect(historicalResponse.body.revision).toBe(2)
      expect(historicalResponse.headers['ledger-position']).toBe(historicalResponse.body.position)
    })

    it('accepts minPosition together with the at parameter', async () => {
      const { body } = await get(`/v1/rooms/${roomId}`)
      expect((await get(`/v1/rooms/${roomId}/owners`, { at: at(6), minPosition: body.position })).status).toBe(200)
    })

    it('truncates timestamps to milliseconds and accepts a UTC offset', async () => {
      expect(await getRoom(roomId, { at: at(4).replace('.000Z', '.9999999Z') })).toMatchObject({ owner: 'agnes' })
      expect(await getRoom(roomId, { at: '2026-03-03T14:00:05+02:00' })).toMatchObject({ owner: 'bruno' })
    })

    it('reports the room as unknown for a time before it was created or first recorded', async () => {
      const times = [
        { at: at(-0.001) },
        { knownAt: new Date(Date.parse(recordedTimes[0]!) - 1).toISOString() },
        { at: at(6), knownAt: '2026-03-03T12:00:00Z' },
      ]
      for (const query of times) {
        for (const path of ['', '/history', '/owners']) {
          const { status, body } = await get(`/v1/rooms/${roomId}${path}`, query)
          expect([status, body.type]).toEqual([404, '/problems/room-not-known-at'])
        }
      }
      for (const query of times) {
        expect(await getOwnerships('agnes', query)).toEqual([])
      }
    })
  })

  it('returns the broadcast that was live at the requested time when a room ID was reused', async () => {
    const roomId = 'two-times again'
    await sendCreate(roomId, 0)
    await sendRename(roomId, 1, 'Second')
    await sendDestroy(roomId, 10)
    await sendRename(roomId, 11, 'After its end')
    await sendCreate(roomId, 20, 'dorit')
    // There may be more facts, because a fact about a destroyed room triggers a reconciliation check.
    await waitForRecordedTimes(roomId, 5)
    expect(await getRoom(roomId, { at: at(9.999) })).toMatchObject({ life: 1, status: 'active', owner: 'agnes', destroyedAt: null })
    expect(await getRoom(roomId, { at: at(0.5) })).toMatchObject({ info: { roomName: 'First' } })
    expect(await getRoom(roomId, { at: at(19) })).toMatchObject({
      life: 1,
      status: 'destroyed',
      destroyedAt: at(10),
      destroyCause: 'DestroyByUser',
      info: { roomName: 'Second' },
    })
    expect(await getRoom(roomId, { at: at(20) })).toMatchObject({ life: 2, status: 'active', owner: 'dorit' })
    expect(toIntervals(await getOwners(roomId, { at: at(9.999) }))).toEqual([['agnes', at(0), null, false]])
    expect(toIntervals(await getOwners(roomId, { at: at(19) }))).toEqual([['agnes', at(0), at(10), false]])
    expect(await getOwnerships('dorit', { at: at(19) })).toEqual([])
    expect(await getOwnerships('dorit', { at: at(25) })).toMatchObject([{ roomId, life: 2, since: at(20) }])
  })

  it("includes an owner change that is dated after the room's destruction if the destroy callback had not arrived by the knownAt time", async () => {
    const roomId = 'two-times lost end'
    await sendCreate(roomId, 0)
    await sendOwnerChange(roomId, 6, 'agnes', 'zelda')
    await waitForClockTick()
    await sendDestroy(roomId, 5)
    const recordedTimes = await waitForRecordedTimes(roomId, 3)
    expect(await getOwnerships('zelda', {})).toEqual([])
    expect(await getOwnerships('zelda', { at: at(7) })).toEqual([])
    expect(await getOwnerships('zelda', { knownAt: recordedTimes[1] })).toMatchObject([{ roomId, since: at(6), until: null }])
    expect(await getOwnerships('zelda', { at: at(7), knownAt: recordedTimes[1] })).toMatchObject([{ roomId }])
  })

  it('shows an operation as pending at a time before its outcome was known', async () => {
    const roomId = 'two-times-operation'
    const body = { roomId, seatTemplate: 'Karaoke', owner: 'agnes' }
    const response = await world.api('post', '/v1/rooms').set('Prefer', 'wait=30').send(body)
    expect(response.status).toBe(200)
    const change = await world.api('put', `/v1/rooms/${roomId}/owner`).set('Prefer', 'wait=30').send({ newOwner: 'bruno' })
    expect(change.status).toBe(200)
    const { operationId, requestedAt } = change.body
    const before = await getRoom(roomId, { knownAt: requestedAt })
    expect(before).toMatchObject({ owner: 'agnes', pendingOperations: [{ operationId, kind: 'change-owner', status: 'requested' }] })
    expect(await getRoom(roomId, {})).toMatchObject({ owner: 'bruno', pendingOperations: [] })
  })

  it("returns each of an account's rooms once while rooms are added between pages", async () => {
    const ids = Array.from({ length: 7 }, (_, n) => `two-times page ${n}`)
    for (const [n, id] of ids.entries()) {
      await sendCreate(id, n, 'pavel')
    }
    await eventually(
      () => getOwnerships('pavel', {}),
      (items) => items.length === ids.length,
    )
    const seenRoomIds: string[] = []
    let cursor: string | null = null
    do {
      const { body } = await get('/v1/accounts/pavel/ownerships', { at: at(5), limit: 2, ...(cursor && { cursor }) })
      seenRoomIds.push(...body.items.map(({ roomId }: { roomId: string }) => roomId))
      cursor = body.nextCursor
      // One room is added before the cursor, and one is destroyed. Neither shifts the other rooms.
      if (seenRoomIds.length === 2) {
        await sendCreate('two-times page !', 1, 'pavel')
        await sendDestroy(ids[0]!, 4)
      }
    } while (cursor !== null)
    expect(seenRoomIds).toEqual(ids.slice(0, 6))
  })

  it('continues paging through a history when a new event arrives between pages', async () => {
    const roomId = 'two-times pages'
    await sendCreate(roomId, 0)
    for (let n = 1; n < 6; n += 1) {
      await sendRename(roomId, n, `Name ${n}`)
    }
    await waitForRecordedTimes(roomId, 6)
    const first = (await get(`/v1/rooms/${roomId}/history`, { at: at(4), limit: 2 })).body
    await sendRename(roomId, 0.5, 'Late')
    await waitForRecordedTimes(roomId, 7)
    const rest = await getHistory(roomId, { at: at(4), limit: 500, cursor: first.nextCursor })
    const times = [...first.items, ...rest].map(({ occurredAt }: { occurredAt: string }) => occurredAt)
    expect(times).toEqual([at(0), at(1), at(2), at(3), at(4), at(0.5)])
  })

  it('responds with 404 for an unknown room', async () => {
    for (const path of ['', '/history', '/owners']) {
      const { status, body } = await get(`/v1/rooms/two-times-nobody${path}`, { at: at(0) })
      expect([status, body.type]).toEqual([404, '/problems/not-found'])
    }
    expect(await getOwnerships('nobody', { at: at(0) })).toEqual([])
  })

  const invalidTimes = ['', 'now', '2026-03-03', '2026-03-03T12:00:00', '2026-02-30T00:00:00Z', '1772539200', '9999-12-31T23:59:59-01:00']
  it.each(invalidTimes)('rejects the time %j and names the field', async (invalidTime) => {
    for (const field of ['at', 'knownAt']) {
      for (const path of ['rooms/x', 'rooms/x/history', 'rooms/x/owners', 'accounts/x/ownerships']) {
        const { status, body } = await get(`/v1/${path}`, { [field]: invalidTime })
        expect(status).toBe(400)
        expect(Object.keys(body.errors)).toEqual([field])
      }
    }
    const duplicateParameter = await get('/v1/rooms/x?at=2026-03-03T12:00:00Z&at=2026-03-03T12:00:00Z')
    expect(Object.keys(duplicateParameter.body.errors)).toEqual(['at'])
  })

  it("rejects a cursor from a different list when paging through an account's ownership periods", async () => {
    const foreignCursor = Buffer.from(JSON.stringify(['x'])).toString('base64url')
    for (const cursor of [foreignCursor, 'x', Buffer.from('["a",-1]').toString('base64url')]) {
      const { status, body } = await get('/v1/accounts/agnes/ownerships', { at: at(0), cursor })
      expect([status, Object.keys(body.errors)]).toEqual([400, ['cursor']])
    }
  })
})
