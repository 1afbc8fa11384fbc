import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const longId = '144115216631667826'
const createBody = (roomId: string, owner: string, at: number): string =>
  `{"CallbackCommand":"Live.CallbackAfterCreateRoom","RoomId":"${roomId}","EventTime":${at},"RoomInfo":{"RoomName":"Morning","Owner_Account":${owner},"CreateTime":${Math.floor(at / 1000)}}}`
const ownerChangeBody = (roomId: string, from: string, to: string, at: number): string =>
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
  const line = JSON.stringify({ body: createBody('r-imported', '"anna"', at), receivedAt: new Date(at + 500).toISOString() })
  const getStatus = async (roomId: string): Promise<string> => (await world.api('get', `/v1/rooms/${roomId}`).expect(200)).body.status
  const importLine = () =>
    world
      .api('post', '/v1/callbacks/import')
      .send({ lines: [line] })
      .expect(200)
  await importLine()
  await world.callback(JSON.parse(createBody('r-live', '"anna"', at))).expect(200)
  await eventually(
    async () => {
      await importLine()
      return getStatus('r-live')
    },
    (status) => status === 'destroyed',
  )
  expect(await getStatus('r-imported')).toBe('active')
  const { items } = (await world.api('get', '/v1/audit/anomalies?kind=late-callback').expect(200)).body
  expect(items.map(({ roomId }: { roomId: string }) => roomId)).toEqual(['r-live'])
})

describe('POST /v1/callbacks/import', () => {
  let world: World
  const startedAt = Date.parse('2026-03-01T10:00:00.000Z')
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  const send = async (...lines: readonly string[]) =>
    (await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)).body.results
  const getRoom = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}`).expect(200)).body
  const getHistory = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}/history`).expect(200)).body.items

  it("ignores the ledger's own probes in a proxy's log", async () => {
    const body = { CallbackCommand: 'RoomLedger.Test' }
    const lines = [body, { body, command: body.CallbackCommand }].map((line) => JSON.stringify(line))
    expect(await send(...lines)).toEqual([{ result: 'ignored' }, { result: 'ignored' }])
  })

  it('builds a room from year-old callbacks without losing precision in large numbers', async () => {
    const receivedAt = new Date(startedAt + 5_000).toISOString()
    const lines = [
      `{"body":${createBody('r-old', longId, startedAt)},"receivedAt":"${receivedAt}","clientIp":"192.0.2.7","optPlatform":"RESTAPI"}`,
      JSON.stringify({ body: ownerChangeBody('r-old', longId, 'ben', startedAt + 1_000) }),
    ]
    expect(await send(...lines)).toEqual([{ result: 'recorded' }, { result: 'recorded' }])
    expect(await getRoom('r-old')).toMatchObject({ owner: 'ben', createdAt: new Date(startedAt).toISOString(), origin: 'created' })
    const [first] = await getHistory('r-old')
    expect(first).toMatchObject({
      type: 'RoomCreated',
      changes: expect.arrayContaining([expect.objectContaining({ field: 'owner', before: null, after: longId })]),
    })
  })

  it('skips a callback that was already received over HTTP, regardless of formatting, and ignores a repeated import', async () => {
    await world.callback(JSON.parse(createBody('r-heard', '"anna"', startedAt))).expect(200)
    const reformattedLine = `{"body": ${createBody('r-heard', '"anna"', startedAt).replace('{', '{ ')} }`
    expect(await send(reformattedLine, reformattedLine)).toEqual([{ result: 'duplicate' }, { result: 'duplicate' }])
    expect(await getHistory('r-heard')).toHaveLength(1)
  })

  it('records a line once if it appears twice in one request', async () => {
    const line = JSON.stringify({ body: createBody('r-twice', '"anna"', startedAt) })
    expect(await send(line, line)).toEqual([{ result: 'recorded' }, { result: 'duplicate' }])
    expect(await getHistory('r-twice')).toHaveLength(1)
  })

  it('quarantines or rejects invalid lines with a reason and imports the rest', async () => {
    const results = await send(
      '{"body":',
      '{"body":[1]}',
      JSON.stringify({ body: '[1]', command: 'Live.CallbackAfterChangeOwner' }),
      JSON.stringify({ body: createBody('r-mixed', '"anna"', startedAt) }),
      JSON.stringify({ body: '{"CallbackCommand":"Live.CallbackAfterSomethingNew","RoomId":"r-mixed"}' }),
    )
    expect(results).toEqual([
      { result: 'rejected', why: 'the line is not JSON' },
      { result: 'rejected', why: 'body must be an object, or a string with the original request body' },
      { result: 'quarantined', why: 'not a JSON object' },
      { result: 'recorded' },
      { result: 'quarantined', why: expect.any(String) },
    ])
    const quarantined = (await world.api('get', '/v1/quarantine?limit=500').expect(200)).body.items
    expect(quarantined).toContainEqual(
      expect.objectContaining({ callback: expect.objectContaining({ body: '[1]', receivedFrom: 'import' }) }),
    )
  })

  it('orders events by string timestamps, and rejects a line whose time cannot be parsed', async () => {
    const buildChangeLine = (from: string, to: string, EventTime: unknown, extraFields: object = {}): string =>
      JSON.stringify({ body: { ...JSON.parse(ownerChangeBody('r-text', from, to, 0)), EventTime }, ...extraFields })
    expect(
      await send(
        buildChangeLine('ben', 'cid', '2026-03-01T12:00:00.000+01:00'),
        buildChangeLine('anna', 'ben', '2026-03-01 10:00:00.000'),
        buildChangeLine('cid', 'dan', 'at noon'),
        buildChangeLine('cid', 'dan', Date.now() + 3_600_000),
        buildChangeLine('cid', 'eve', 'at noon', { receivedAt: '2026-03-01T13:00:00Z' }),
      ),
    ).toEqual([
      { result: 'recorded' },
      { result: 'recorded' },
      { result: 'rejected', why: expect.stringMatching(/^body is without a time/) },
      { result: 'rejected', why: expect.stringMatching(/^body is without a time/) },
      { result: 'recorded', omittedValues: 1 },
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
    const receivedAt = new Date(startedAt).toISOString()
    const futureTime = startedAt + 3_600_000
    await send(
      JSON.stringify({ body: createBody('r-future', '"anna"', startedAt - 60_000), receivedAt }),
      JSON.stringify({ body: ownerChangeBody('r-future', 'anna', 'ben', futureTime), receivedAt }),
      JSON.stringify({
        body: ownerChangeBody('r-future', 'ben', 'carla', startedAt + 60_000),
        receivedAt: new Date(startedAt + 60_500).toISOString(),
      }),
    )
    expect(await getRoom('r-future')).toMatchObject({ owner: 'carla' })
    const { items } = (await world.api('get', '/v1/rooms/r-future/owners').expect(200)).body
    expect(items.map(({ to, since }: { to: string; since: string }) => [to, since < new Date(futureTime).toISOString()])).toEqual([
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
