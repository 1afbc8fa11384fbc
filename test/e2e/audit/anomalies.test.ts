import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Anomaly } from '#room'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const path = '/v1/audit/anomalies'

describe('the anomalies endpoint', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const start = Date.now() - 300_000
  const iso = (ms: number): string => new Date(start + ms).toISOString()

  const sendCallback = async (command: string, ms: number, body: object): Promise<void> => {
    const callback = { CallbackCommand: `Live.${command}`, EventTime: start + ms, ...body }
    await world.callback(callback, { query: { OptPlatform: 'iOS' } }).expect(200)
  }
  const buildRoomFields = (RoomId: string, Owner_Account: string) => ({
    RoomInfo: { RoomId, Owner_Account, RoomName: 'x' },
    Operator_Account: Owner_Account,
  })
  const createRoom = (id: string, ms: number, owner = 'anna') => sendCallback('CallbackAfterCreateRoom', ms, buildRoomFields(id, owner))
  const changeOwner = (id: string, ms: number, [from, to]: [string, string], by = from) =>
    sendCallback('CallbackAfterChangeOwner', ms, {
      RoomId: id,
      Operator_Account: by,
      CurrentOwner_Account: to,
      OriginalOwner_Account: from,
    })
  const destroyRoom = (id: string, ms: number) =>
    sendCallback('CallbackAfterDestroyRoom', ms, {
      RoomId: id,
      EventType: 'DestroyByUser',
      Operator_Account: 'anna',
      RoomInfo: { RoomId: id },
    })
  const renameRoom = (id: string, ms: number, by = 'anna') =>
    sendCallback('CallbackAfterUpdateRoomInfo', ms, { RoomInfo: { RoomId: id, RoomName: `at ${ms}` }, Operator_Account: by })

  const getPage = async (query: string): Promise<{ items: Anomaly[]; nextCursor: string | null; total?: Record<string, number> }> =>
    (await world.api('get', `${path}?${query}`).expect(200)).body
  const getAllPages = async (query: string): Promise<Anomaly[]> => {
    const items: Anomaly[] = []
    for (let cursor = ''; ;) {
      const page = await getPage(`${query}${cursor}`)
      items.push(...page.items)
      if (page.nextCursor === null) {
        return items
      }
      cursor = `&cursor=${encodeURIComponent(page.nextCursor)}`
    }
  }
  const countByKind = (items: readonly Anomaly[]) =>
    Object.fromEntries(
      Map.groupBy(items, ({ kind }) => kind)
        .entries()
        .map(([kind, group]) => [kind, group.length]),
    )
  const compareAsJson = (a: Anomaly, b: Anomaly) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)
  const filterToTestRooms = (items: readonly Anomaly[]) => items.filter(({ roomId }) => roomId.startsWith('odd-'))
  /** Returns the ID of a room's event of the given type. `index` selects among several events of that type. */
  const findEventId = async (roomId: string, type: string, index = 0): Promise<string> => {
    const facts = (await world.store.events(`room-${roomId}`)).filter((event) => event.stream === `room-${roomId}` && event.type === type)
    return facts.at(index)!.id
  }

  beforeAll(async () => {
    world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '300' })
    steps = createRoomSteps(world)
    // The vendor does not know the rooms that exist only in these callbacks. Its view of them is irrelevant to this test.
    await steps.setFaults({ failWith: 100001, commands: ['get_room_info'] })
    await createRoom('odd-gap', 0)
    await changeOwner('odd-gap', 1000, ['anna', 'ben'])
    await changeOwner('odd-gap', 3000, ['carla', 'dora'], 'mallory')
    await createRoom('odd-after', 0)
    await destroyRoom('odd-after', 1000)
    await renameRoom('odd-after', 2000)
    await createRoom('odd-none', 0)
    await renameRoom('odd-none', 1000)
    await createRoom('odd-time', 3_900_000)
    await steps.setFaults({ drop: 1 })
    await steps.create('odd-unconfirmed').expect(202)
    await eventually(
      async () => (await world.api('get', '/v1/operations?roomId=odd-unconfirmed')).body.items[0],
      ({ status }) => status === 'confirmed',
    )
    await steps.setFaults()
  })
  afterAll(() => world.close())

  it('reports a gap together with the surrounding owner changes, and flags a change made by an account that is new to the room', async () => {
    const eventIds = [await findEventId('odd-gap', 'OwnerChanged', 0), await findEventId('odd-gap', 'OwnerChanged', 1)]
    const { items, nextCursor } = await getPage('roomId=odd-gap&kind=owner-gap,operator-new-to-room')
    expect(nextCursor).toBeNull()
    const { recordedAt } = items[0]!
    const commonFields = { roomId: 'odd-gap', life: 1, occurredAt: iso(3000), recordedAt, knownAt: recordedAt }
    expect(items).toEqual([
      { ...commonFields, kind: 'owner-gap', expected: 'ben', found: 'carla', eventIds },
      {
        ...commonFields,
        kind: 'operator-new-to-room',
        type: 'OwnerChanged',
        actor: { kind: 'account', id: 'mallory' },
        namedBefore: false,
        newOwner: 'dora',
        eventIds: [eventIds[1]],
      },
    ])
  })

  it('reports callbacks that arrive five minutes late, unless the lateMs threshold is higher', async () => {
    const late = await getPage('roomId=odd-none&kind=late-callback')
    expect(late.items.map(({ kind, eventIds }) => [kind, eventIds])).toEqual([
      ['late-callback', [await findEventId('odd-none', 'RoomUpdated')]],
      ['late-callback', [await findEventId('odd-none', 'RoomCreated')]],
    ])
    expect(late.total).toEqual({ 'late-callback': 2 })
    expect(late.items[0]).toMatchObject({ delayMs: expect.any(Number), type: 'RoomUpdated' })
    expect(await getPage('roomId=odd-none&lateMs=3600000')).toMatchObject({ items: [], total: {} })
  })

  it('reports a change made after the room was destroyed, and includes both events', async () => {
    const { items } = await getPage('roomId=odd-after&kind=changed-after-destroy')
    const eventIds = [await findEventId('odd-after', 'RoomDestroyed'), await findEventId('odd-after', 'RoomUpdated')]
    expect(items).toMatchObject([{ type: 'RoomUpdated', life: 1, destroyedAt: iso(1000), eventIds }])
  })

  it('reports a callback whose timestamp is an hour in the future, and includes that timestamp', async () => {
    const { items } = await getPage('roomId=odd-time&kind=implausible-time')
    const eventIds = [await findEventId('odd-time', 'RoomCreated')]
    expect(items).toMatchObject([{ type: 'RoomCreated', life: 1, claimedAt: iso(3_900_000), eventIds }])
    expect(items[0]!.occurredAt < iso(3_900_000)).toBe(true)
  })

  it('reports an operation that no callback confirmed, and includes its request and the reconciliation result', async () => {
    const { items } = await getPage('roomId=odd-unconfirmed&kind=confirmed-by-reconciliation')
    expect(items).toMatchObject([{ operation: 'create-room', requestedBy: { kind: 'apiKey', id: 'all' } }])
    const stream = await world.store.events('room-odd-unconfirmed')
    expect(items[0]!.eventIds.map((eventId) => stream.find(({ id }) => id === eventId)?.type)).toEqual([
      'RoomCreationRequested',
      'RoomObserved',
    ])
  })

  it('lists the anomalies of all rooms newest first, with or without paging, and counts each kind', async () => {
    const { items: allItems, total } = await getPage('limit=500')
    expect([...new Set(filterToTestRooms(allItems).map(({ roomId }) => roomId))].toSorted()).toEqual([
      'odd-after',
      'odd-gap',
      'odd-none',
      'odd-time',
      'odd-unconfirmed',
    ])
    const knownAtTimes = allItems.map(({ knownAt }) => knownAt)
    expect(knownAtTimes).toEqual(knownAtTimes.toSorted().toReversed())
    expect(total).toEqual(countByKind(allItems))
    for (const limit of [1, 3]) {
      expect(await getAllPages(`limit=${limit}`)).toEqual(allItems)
    }
    const gaps = allItems.filter(({ kind }) => kind === 'owner-gap')
    expect(await getPage('kind=owner-gap')).toEqual({ items: gaps, nextCursor: null, total: countByKind(gaps) })
    expect(await getAllPages('roomId=odd-gap&limit=2')).toEqual(allItems.filter(({ roomId }) => roomId === 'odd-gap'))
    const medianKnownAt = allItems[Math.floor(allItems.length / 2)]!.knownAt
    const recentItems = allItems.filter(({ knownAt }) => knownAt >= medianKnownAt)
    expect(await getPage(`since=${medianKnownAt}&limit=1`)).toMatchObject({ items: [recentItems[0]], total: countByKind(recentItems) })
  })

  it('accepts a lateMs threshold below the default, with or without a room filter', async () => {
    const defaultItems = (await getPage('roomId=odd-gap')).items
    expect(await getAllPages('roomId=odd-gap&lateMs=59999&limit=2')).toEqual(defaultItems)
    expect((await getPage('roomId=odd-gap&lateMs=59999&limit=1')).total).toEqual(countByKind(defaultItems))
    const pagedItems = await getAllPages('lateMs=59999&limit=3')
    expect(pagedItems.map(({ roomId }) => roomId)).toEqual(pagedItems.map(({ roomId }) => roomId).toSorted())
    expect(pagedItems.toSorted(compareAsJson)).toEqual((await getAllPages('limit=500')).toSorted(compareAsJson))
  })

  it('returns an older gap in the owner trail if a late callback revealed it after the "since" time', async () => {
    await createRoom('odd-later', 0)
    await changeOwner('odd-later', 5000, ['anna', 'ben'])
    const { recordedAt } = (await world.api('get', '/v1/rooms/odd-later/history?order=desc')).body.items[0]
    await changeOwner('odd-later', 3000, ['carla', 'dora'])
    const since = new Date(Date.parse(recordedAt) + 1).toISOString()
    const { items } = await getPage(`roomId=odd-later&kind=owner-gap&since=${since}`)
    expect(items.map(({ occurredAt }) => occurredAt)).toEqual([iso(5000), iso(3000)])
  })

  it('returns the same list after a restart and keeps its cursors valid', async () => {
    const page = await getPage('limit=2')
    const before = await getPage(`limit=500&cursor=${page.nextCursor}`)
    await world.restart()
    expect(await getPage(`limit=500&cursor=${page.nextCursor}`)).toEqual({ ...before, coverageGaps: expect.any(Object) })
  })

  it.each([
    ['roomId=odd-nobody-knows', 404, 'not-found', undefined],
    ['kind=strange', 400, 'invalid-request', 'kind'],
    ['kind=owner-gap,strange', 400, 'invalid-request', 'kind'],
    ['kind=', 400, 'invalid-request', 'kind'],
    ['reviewed=perhaps', 400, 'invalid-request', 'reviewed'],
    ['since=yesterday', 400, 'invalid-request', 'since'],
    ['lateMs=-1', 400, 'invalid-request', 'lateMs'],
    ['lateMs=1.5', 400, 'invalid-request', 'lateMs'],
    ['lateMs=soon', 400, 'invalid-request', 'lateMs'],
    ['lateMs=99999999999', 400, 'invalid-request', 'lateMs'],
    ['limit=501', 400, 'invalid-request', 'limit'],
    ['cursor=none', 400, 'invalid-request', 'cursor'],
    ['at=2026-01-01T00:00:00Z', 400, 'invalid-request', 'at'],
  ])('responds to %s with %i %s', async (query, status, type, field) => {
    const { body } = await world.api('get', `${path}?${query}`).expect(status)
    expect(body.type).toBe(`/problems/${type}`)
    expect(Object.keys(body.errors ?? {})).toEqual(field === undefined ? [] : [field])
  })

  it.each([
    ['a list with different filters', '?limit=1', 'lateMs=1'],
    ['another room', '?roomId=odd-gap&lateMs=1&limit=1', 'roomId=odd-none&lateMs=1'],
    ['the list for all rooms', '?lateMs=1&limit=1', 'roomId=odd-none'],
  ])('rejects a cursor issued for %s', async (_, originalQuery, nextQuery) => {
    const { nextCursor } = (await world.api('get', path + originalQuery).expect(200)).body
    const { body } = await world.api('get', `${path}?${nextQuery}&cursor=${nextCursor}`).expect(400)
    expect(body.errors).toEqual({ cursor: ['is not valid for this list'] })
  })

  it('rejects a key that has only the rooms:read scope', async () => {
    await world.reader('get', path).expect(403)
  })
})
