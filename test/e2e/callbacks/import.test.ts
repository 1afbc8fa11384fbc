import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createWorld, eventually, type World } from '../../support/world.js'

const exact = '144115216631667826'
const create = (roomId: string, owner: string, at: number): string =>
  `{"CallbackCommand":"Live.CallbackAfterCreateRoom","RoomId":"${roomId}","EventTime":${at},"RoomInfo":{"RoomName":"Morning","Owner_Account":${owner},"CreateTime":${Math.floor(at / 1000)}}}`
const handOver = (roomId: string, from: string, to: string, at: number): string =>
  JSON.stringify({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: roomId,
    EventTime: at,
    OriginalOwner_Account: from,
    CurrentOwner_Account: to,
    Operator_Account: from,
  })

it('imported rooms are not marked as missing at the vendor while the import is running', async () => {
  const world = await createWorld({ RECONCILE_RATE: '100' })
  onTestFinished(() => world.close())
  const at = Date.now() - 3_600_000
  const line = JSON.stringify({ body: create('r-imported', '"anna"', at), receivedAt: new Date(at + 500).toISOString() })
  const statusOf = async (roomId: string): Promise<string> => (await world.api('get', `/v1/rooms/${roomId}`).expect(200)).body.status
  const importLine = () =>
    world
      .api('post', '/v1/callbacks/import')
      .send({ lines: [line] })
      .expect(200)
  await importLine()
  await world.callback(JSON.parse(create('r-live', '"anna"', at))).expect(200)
  await eventually(
    async () => {
      await importLine()
      return statusOf('r-live')
    },
    (status) => status === 'destroyed',
  )
  expect(await statusOf('r-imported')).toBe('active')
  const { items } = (await world.api('get', '/v1/audit/anomalies?kind=late-callback').expect(200)).body
  expect(items.map(({ roomId }: { roomId: string }) => roomId)).toEqual(['r-live'])
})

describe('POST /v1/callbacks/import', () => {
  let world: World
  const begun = Date.parse('2026-03-01T10:00:00.000Z')
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  const send = async (...lines: readonly string[]) =>
    (await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)).body.results
  const room = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}`).expect(200)).body
  const eventsOf = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}/history`).expect(200)).body.items

  it('builds a room from year-old callbacks without losing precision in large numbers', async () => {
    const receivedAt = new Date(begun + 5_000).toISOString()
    const lines = [
      `{"body":${create('r-old', exact, begun)},"receivedAt":"${receivedAt}","clientIp":"192.0.2.7","optPlatform":"RESTAPI"}`,
      JSON.stringify({ body: handOver('r-old', exact, 'ben', begun + 1_000) }),
    ]
    expect(await send(...lines)).toEqual([{ result: 'recorded' }, { result: 'recorded' }])
    expect(await room('r-old')).toMatchObject({ owner: 'ben', createdAt: new Date(begun).toISOString(), origin: 'created' })
    const [first] = await eventsOf('r-old')
    expect(first).toMatchObject({
      type: 'RoomCreated',
      changes: expect.arrayContaining([expect.objectContaining({ field: 'owner', before: null, after: exact })]),
    })
  })

  it('skips a callback that was already received over HTTP, regardless of formatting, and ignores a repeated import', async () => {
    await world.callback(JSON.parse(create('r-heard', '"anna"', begun))).expect(200)
    const again = `{"body": ${create('r-heard', '"anna"', begun).replace('{', '{ ')} }`
    expect(await send(again, again)).toEqual([{ result: 'duplicate' }, { result: 'duplicate' }])
    expect(await eventsOf('r-heard')).toHaveLength(1)
  })

  it('records a line once if it appears twice in one request', async () => {
    const line = JSON.stringify({ body: create('r-twice', '"anna"', begun) })
    expect(await send(line, line)).toEqual([{ result: 'recorded' }, { result: 'duplicate' }])
    expect(await eventsOf('r-twice')).toHaveLength(1)
  })

  it('quarantines or rejects invalid lines with a reason and imports the rest', async () => {
    const results = await send(
      '{"body":',
      '{"body":[1]}',
      JSON.stringify({ body: '[1]', command: 'Live.CallbackAfterChangeOwner' }),
      JSON.stringify({ body: create('r-mixed', '"anna"', begun) }),
      JSON.stringify({ body: '{"CallbackCommand":"Live.CallbackAfterSomethingNew","RoomId":"r-mixed"}' }),
    )
    expect(results).toEqual([
      { result: 'rejected', why: 'the line is not JSON' },
      { result: 'rejected', why: 'body must be an object, or a string with the original request body' },
      { result: 'quarantined', why: 'not a JSON object' },
      { result: 'recorded' },
      { result: 'quarantined', why: expect.any(String) },
    ])
    const kept = (await world.api('get', '/v1/quarantine?limit=500').expect(200)).body.items
    expect(kept).toContainEqual(expect.objectContaining({ callback: expect.objectContaining({ body: '[1]', receivedFrom: 'import' }) }))
  })

  it('orders events by string timestamps, and rejects a line whose time cannot be parsed', async () => {
    const change = (from: string, to: string, EventTime: unknown, more: object = {}): string =>
      JSON.stringify({ body: { ...JSON.parse(handOver('r-text', from, to, 0)), EventTime }, ...more })
    expect(
      await send(
        change('ben', 'cid', '2026-03-01T12:00:00.000+01:00'),
        change('anna', 'ben', '2026-03-01 10:00:00.000'),
        change('cid', 'dan', 'at noon'),
        change('cid', 'dan', Date.now() + 3_600_000),
        change('cid', 'eve', 'at noon', { receivedAt: '2026-03-01T13:00:00Z' }),
      ),
    ).toEqual([
      { result: 'recorded' },
      { result: 'recorded' },
      { result: 'rejected', why: expect.stringMatching(/^body is without a time/) },
      { result: 'rejected', why: expect.stringMatching(/^body is without a time/) },
      { result: 'recorded' },
    ])
    const { items } = (await world.api('get', '/v1/rooms/r-text/owners').expect(200)).body
    expect(items.map(({ to, since }: { to: string; since: string }) => [to, since])).toEqual([
      ['anna', null],
      ['ben', '2026-03-01T10:00:00.000Z'],
      ['cid', '2026-03-01T11:00:00.000Z'],
      ['eve', '2026-03-01T13:00:00.000Z'],
    ])
  })

  it('ignores an event timestamp that is later than the time the callback was received', async () => {
    const receivedAt = new Date(begun).toISOString()
    const later = begun + 3_600_000
    await send(
      JSON.stringify({ body: create('r-future', '"anna"', begun - 60_000), receivedAt }),
      JSON.stringify({ body: handOver('r-future', 'anna', 'ben', later), receivedAt }),
      JSON.stringify({ body: handOver('r-future', 'ben', 'carla', begun + 60_000), receivedAt: new Date(begun + 60_500).toISOString() }),
    )
    expect(await room('r-future')).toMatchObject({ owner: 'carla' })
    const { items } = (await world.api('get', '/v1/rooms/r-future/owners').expect(200)).body
    expect(items.map(({ to, since }: { to: string; since: string }) => [to, since < new Date(later).toISOString()])).toEqual([
      ['anna', true],
      ['ben', true],
      ['carla', true],
    ])
  })

  it.each([
    [{}, 'lines'],
    [{ lines: [] }, 'lines'],
    [{ lines: [5] }, 'lines'],
    [{ lines: 'x' }, 'lines'],
    [{ lines: Array.from({ length: 501 }, () => '{}') }, 'lines'],
    [{ lines: ['{}'], more: 1 }, 'more'],
  ])('rejects an invalid request and names the field (case %#)', async (body, field) => {
    const { status, body: problem } = await world.api('post', '/v1/callbacks/import').send(body)
    expect([status, JSON.stringify(problem)]).toEqual([400, expect.stringContaining(field)])
  })

  it('rejects a key without the admin scope', async () => {
    await world
      .reader('post', '/v1/callbacks/import')
      .send({ lines: ['{}'] })
      .expect(403)
  })
})
