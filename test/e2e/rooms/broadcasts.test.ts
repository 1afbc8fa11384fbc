import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const hour = 3_600_000

interface BroadcastFixture {
  readonly roomId: string
  readonly from: string
  readonly to?: string
  readonly owners: readonly (readonly [account: string, since?: string])[]
  readonly totals?: Readonly<Record<string, number>>
  readonly cause?: string
}

describe('the broadcasts API', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  const sendCallback = (command: string, at: string, body: object) =>
    world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: Date.parse(at), ...body }).expect(200)
  /** Sends the callbacks of one broadcast. */
  const sendBroadcast = async ({ roomId, from, to, owners, totals, cause = 'DestroyByUser' }: BroadcastFixture): Promise<void> => {
    await sendCallback('CreateRoom', from, { RoomInfo: { RoomId: roomId, RoomName: `Show of ${roomId}`, Owner_Account: owners[0]![0] } })
    for (const [index, [account, since]] of owners.entries()) {
      if (index > 0) {
        await sendCallback('ChangeOwner', since!, {
          RoomId: roomId,
          OriginalOwner_Account: owners[index - 1]![0],
          CurrentOwner_Account: account,
        })
      }
    }
    if (to) {
      await sendCallback('DestroyRoom', to, { RoomId: roomId, EventType: cause, ...(totals && { Statistic: totals }) })
    }
  }
  const get = async (path: string, query: object = {}) => (await world.api('get', `/v1/broadcasts${path}`).query(query).expect(200)).body

  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
    const buildTotals = (viewers: number, coins: number) => ({
      TotalViewers: viewers,
      TotalGiftsSent: 3,
      TotalGiftCoins: coins,
      TotalUniqueGiftSenders: 2,
      TotalLikesReceived: 40,
    })
    // In Berlin, daylight saving time starts on March 29, 2026, at 01:00 UTC.
    await sendBroadcast({
      roomId: 'b-maya',
      from: '2026-03-28T20:00:00Z',
      to: '2026-03-28T22:30:00Z',
      owners: [['maya']],
      totals: buildTotals(100, 50),
    })
    await sendBroadcast({
      roomId: 'b-maya',
      from: '2026-03-28T22:45:00Z',
      to: '2026-03-29T01:15:00Z',
      owners: [['maya']],
      totals: buildTotals(80, 20),
    })
    await sendBroadcast({
      roomId: 'b-talk',
      from: '2026-03-29T10:00:00Z',
      to: '2026-03-29T12:00:00Z',
      owners: [['ben'], ['maya', '2026-03-29T10:30:00Z'], ['ben', '2026-03-29T11:30:00Z']],
    })
  })
  afterAll(() => world.close())

  it('lists each broadcast of a reused room ID as a row with its duration, owners, and totals', async () => {
    const { items } = await get('', { roomId: 'b-maya', sort: 'startedAt' })
    expect(items).toMatchObject([
      {
        life: 1,
        roomName: 'Show of b-maya',
        status: 'ended',
        startedAt: '2026-03-28T20:00:00.000Z',
        endedAt: '2026-03-28T22:30:00.000Z',
        seconds: 9000,
        cause: 'DestroyByUser',
        owners: [{ account: 'maya', seconds: 9000 }],
        statistics: { totalViewers: 100, totalGiftCoins: 50 },
        statisticsSource: 'callback',
        uncertain: false,
      },
      { life: 2, seconds: 9000 },
    ])
  })

  it("credits each owner with their time as owner, and attributes the broadcast's statistics to the owner with the most time", async () => {
    const { items } = await get('/summary', { by: 'owner', from: '2026-03-29T09:00:00Z', to: '2026-03-30T00:00:00Z' })
    expect(items).toMatchObject([
      { key: 'ben', seconds: 3600, broadcasts: 1, withoutStatistics: 1 },
      { key: 'maya', seconds: 3600, broadcasts: 1, withoutStatistics: 0 },
    ])
    const [talk] = (await get('', { roomId: 'b-talk' })).items
    expect(talk.owners.map(({ account, seconds }: { account: string; seconds: number }) => [account, seconds])).toEqual([
      ['ben', 1800],
      ['maya', 3600],
      ['ben', 1800],
    ])
  })

  it('summarizes only the selected owner or room, for every grouping', async () => {
    const period = { from: '2026-03-28T00:00:00Z', to: '2026-03-30T00:00:00Z' }
    const getTotals = async (query: object) =>
      (await get('/summary', { ...period, ...query })).items.map(({ key, seconds, viewers }: Record<string, unknown>) => [
        key,
        seconds,
        viewers,
      ])
    expect(await getTotals({ owner: 'maya' })).toEqual([['maya', 21_600, 180]])
    // maya and ben owned b-talk for equally long. ben owned it first, so the statistics are attributed to ben.
    expect(await getTotals({ owner: 'maya', by: 'room' })).toEqual([
      ['b-maya', 18_000, 180],
      ['b-talk', 3600, 0],
    ])
    expect(await getTotals({ owner: 'maya', by: 'day' })).toEqual([
      ['2026-03-28', 13_500, 100],
      ['2026-03-29', 8100, 80],
    ])
    expect(await getTotals({ owner: 'maya', roomId: 'b-talk' })).toEqual([['maya', 3600, 0]])
    expect(await getTotals({ roomId: 'b-talk', by: 'day' })).toEqual([['2026-03-29', 7200, 0]])
    expect(await getTotals({ owner: 'nobody' })).toEqual([])
  })

  it('splits open time at midnight, even on a 23-hour day, and assigns viewer and gift statistics to the day the broadcast ended', async () => {
    const period = { from: '2026-03-27T23:00:00Z', to: '2026-03-29T22:00:00Z' }
    const days = await get('/summary', { by: 'day', zone: 'Europe/Berlin', ...period })
    expect(days.items).toMatchObject([
      // From 21:00 to 23:30, and from 23:45 to midnight.
      { key: '2026-03-28', seconds: 2.75 * 3600, broadcasts: 2, viewers: 100, giftCoins: 50 },
      // From midnight to 03:15, minus the hour that the clock change skips, and then from 12:00 to 14:00.
      { key: '2026-03-29', seconds: 4.25 * 3600, broadcasts: 2, viewers: 80, giftCoins: 20, withoutStatistics: 1 },
    ])
    const sumSeconds = ({ items }: { items: { seconds: number }[] }) => items.reduce((total, { seconds }) => total + seconds, 0)
    expect(sumSeconds(await get('/summary', { by: 'owner', ...period }))).toBe(sumSeconds(days))
    expect(sumSeconds(await get('/summary', { by: 'room', ...period }))).toBe(sumSeconds(days))
  })

  it('lists only broadcasts that match all filters, in the requested order', async () => {
    const listBroadcasts = async (query: object) =>
      (await get('', query)).items.map(({ roomId, life }: { roomId: string; life: number }) => `${roomId} ${life}`)
    const period = { from: '2026-03-28T00:00:00Z', to: '2026-03-30T00:00:00Z' }
    expect(await listBroadcasts({ ...period, owner: 'ben' })).toEqual(['b-talk 1'])
    expect(await listBroadcasts({ ...period, minSeconds: 9000, sort: '-viewers' })).toEqual(['b-maya 1', 'b-maya 2'])
    expect(await listBroadcasts({ from: '2026-03-28T22:29:00Z', to: '2026-03-28T22:40:00Z' })).toEqual(['b-maya 1'])
    expect(await listBroadcasts({ ...period, status: 'live' })).toEqual([])
    expect(await listBroadcasts({ ...period, cause: 'DestroyBySystem' })).toEqual([])
    const first = await get('', { ...period, limit: 2 })
    expect((await get('', { ...period, limit: 2, cursor: first.nextCursor })).items).toHaveLength(1)
    await world.api('get', '/v1/broadcasts?sort=name').expect(400)
    await world.api('get', '/v1/broadcasts').query({ from: period.to, to: period.from }).expect(400)
    await world.api('get', '/v1/broadcasts/summary?by=day&zone=Mars').expect(400)
  })

  it("orders a room's broadcasts of equal duration by sequence number across pages", async () => {
    for (const [sort, lives] of [
      ['seconds', [1, 2]],
      ['-seconds', [2, 1]],
    ] as const) {
      const query = { roomId: 'b-maya', sort, limit: 1 }
      const first = await get('', query)
      const second = await get('', { ...query, cursor: first.nextCursor })
      expect([...first.items, ...second.items]).toMatchObject(lives.map((life) => ({ life, seconds: 9000 })))
    }
  })

  it('shows no end time for a live broadcast and includes its elapsed time in the summary', async () => {
    const from = new Date(Date.now() - hour).toISOString()
    await sendBroadcast({ roomId: 'b-live', from, owners: [['zoe']] })
    expect((await get('', { status: 'live', owner: 'zoe' })).items).toMatchObject([{ status: 'live', endedAt: null, seconds: null }])
    const summaryRow = (await get('/summary', { by: 'owner', from })).items.find(({ key }: { key: string }) => key === 'zoe')
    expect(summaryRow).toMatchObject({ broadcasts: 1, withoutStatistics: 0 })
    expect(Math.abs(summaryRow.seconds - 3600)).toBeLessThan(60)
  })

  it('reports values as unknown when callbacks are lost, and corrects the row when a late callback arrives', async () => {
    await sendBroadcast({ roomId: 'b-lost', from: '2026-02-01T10:00:00Z', owners: [['ann']] })
    await sendBroadcast({ roomId: 'b-lost', from: '2026-02-01T12:00:00Z', to: '2026-02-01T13:00:00Z', owners: [['ann']] })
    const before = await get('', { roomId: 'b-lost', sort: 'startedAt' })
    expect(before.items[0]).toMatchObject({
      status: 'ended',
      cause: 'Superseded',
      endedAt: null,
      endedWithin: { after: '2026-02-01T10:00:00.000Z', by: '2026-02-01T12:00:00.000Z' },
      seconds: null,
      owners: [{ account: 'ann', seconds: 0 }],
      uncertain: true,
    })
    expect((await get('', { owner: 'ann', to: '2026-02-01T11:00:00Z' })).items).toHaveLength(1)
    await sendCallback('ChangeOwner', '2026-02-01T12:30:00Z', {
      RoomId: 'b-lost',
      OriginalOwner_Account: 'bob',
      CurrentOwner_Account: 'cid',
    })
    const { items, recordedUntil } = await get('', { roomId: 'b-lost', sort: 'startedAt', recordedSince: before.items[1].recordedAt })
    expect(items.at(-1).owners).toMatchObject([
      { account: null, seconds: 1800 },
      { account: 'cid', seconds: 1800 },
    ])
    await sendCallback('DestroyRoom', '2026-02-01T11:00:00Z', { RoomId: 'b-lost', EventType: 'DestroyBySystem' })
    const corrected = await get('', { roomId: 'b-lost', recordedSince: recordedUntil, sort: 'startedAt' })
    expect(corrected.items[0]).toMatchObject({ life: 1, seconds: 3600, cause: 'DestroyBySystem', uncertain: false })
  })

  it('exports one CSV line per broadcast, and formats IDs so that spreadsheets do not alter them', async () => {
    await sendBroadcast({ roomId: '0042', from: '2026-01-01T10:00:00Z', to: '2026-01-01T11:00:00Z', owners: [['7123456789012345678']] })
    const { text, headers } = await world.api('get', '/v1/broadcasts?format=csv&roomId=0042').expect(200)
    expect(headers['content-type']).toContain('text/csv')
    const [header, line] = text.split('\r\n')
    expect(header).toMatch(/^roomId,life,roomName,status,startedAt,/)
    expect(line).toMatch(/^"=""0042""",1,Show of 0042,ended,2026-01-01T10:00:00.000Z,/)
    expect(line).toContain(',3600,')
    const withBom = await world.api('get', '/v1/broadcasts?format=csv&bom=true&roomId=0042').buffer().expect(200)
    expect(withBom.text).toBe(`\uFEFF${text}`)
    await world.api('get', '/v1/broadcasts?bom=true').expect(400)
  })

  describe('when a broadcast spans the end of a month in Jakarta', () => {
    const november = { from: '2025-11-01T00:00:00+07:00', to: '2025-12-01T00:00:00+07:00', zone: 'Asia/Jakarta' }
    const december = { from: november.to, to: '2026-01-01T00:00:00+07:00', zone: 'Asia/Jakarta' }
    const toJakartaTime = (time: string) => `2025-${time}:00+07:00`
    beforeAll(async () => {
      const sendShow = (roomId: string, from: string, to: string, coins: number, cause = 'DestroyByUser') =>
        sendBroadcast({
          roomId,
          from: toJakartaTime(from),
          to: toJakartaTime(to),
          owners: [['siti']],
          totals: { TotalGiftCoins: coins },
          cause,
        })
      await sendShow('j-late', '11-30T20:00', '12-01T00:10', 500, 'DestroyBySystem')
      await sendShow('j-midnight', '11-30T23:00', '12-01T00:00', 70)
      await sendShow('j-short', '11-29T10:00', '11-29T10:20', 3)
    })

    it("splits the broadcast's time between the two months, and counts its statistics in only one of them", async () => {
      const listRows = async (range: object) =>
        (await get('', { ...range, sort: 'startedAt', owner: 'siti' })).items.map((row: Record<string, unknown>) => [
          row['roomId'],
          row['secondsInRange'],
          row['totalsInRange'],
          row['includesIdleTime'],
        ])
      expect(await listRows(november)).toEqual([
        ['j-short', 1200, true, false],
        ['j-late', 14_400, false, true],
        ['j-midnight', 3600, true, false],
      ])
      expect(await listRows(december)).toEqual([['j-late', 600, true, true]])
      expect((await get('', { roomId: 'j-late' })).items[0]).not.toHaveProperty('secondsInRange')
      const { text } = await world
        .api('get', '/v1/broadcasts')
        .query({ ...december, owner: 'siti', format: 'csv' })
        .expect(200)
      expect(text).toMatch(/,secondsAtLeast,secondsInRange,totalsInRange,.*\r\n.*,15000,600,true,/)
    })

    it('returns one item per account and day, omits short broadcasts, and counts overlapping time once', async () => {
      const summaryQuery = { by: 'owner-day', owner: 'siti', minSeconds: 1800 }
      expect((await get('/summary', { ...summaryQuery, ...november })).items).toMatchObject([
        {
          key: '2025-11-30/siti',
          account: 'siti',
          day: '2025-11-30',
          seconds: 18_000,
          distinctSeconds: 14_400,
          giftCoins: 70,
          withIdleTime: 1,
        },
      ])
      expect((await get('/summary', { ...summaryQuery, ...december })).items).toMatchObject([{ seconds: 600, giftCoins: 500 }])
    })

    it('exports the summary as CSV with the same figures', async () => {
      const { text } = await world
        .api('get', '/v1/broadcasts/summary')
        .query({ ...november, by: 'owner-day', format: 'csv' })
        .expect(200)
      expect(text.split('\r\n')).toEqual([
        'key,account,day,broadcasts,seconds,distinctSeconds,onAirSeconds,viewers,giftsSent,giftCoins,giftSenders,likes,withoutStatistics,uncertain,withIdleTime,withoutOnAir,stillOpen,withOnAirWarnings,withGaps,withSeveralOwners',
        '2025-11-29/siti,siti,2025-11-29,1,1200,1200,0,0,0,3,0,0,0,0,0,1,0,0,0,0',
        '2025-11-30/siti,siti,2025-11-30,2,18000,14400,0,0,0,70,0,0,0,0,1,2,0,0,0,0',
        '',
      ])
    })
  })

  it("returns the same figures in the list and the summary if the vendor's clock is ahead of ours", async () => {
    const end = Date.now() + 50_000
    const [from, to] = [new Date(end - hour).toISOString(), new Date(end).toISOString()]
    await sendBroadcast({ roomId: 'b-ahead', from, to, owners: [['zoe']], totals: { TotalGiftCoins: 7 } })

    expect((await get('', { roomId: 'b-ahead', from })).items).toMatchObject([{ secondsInRange: 3600, totalsInRange: true }])
    expect((await get('/summary', { roomId: 'b-ahead', from })).items).toMatchObject([{ key: 'zoe', seconds: 3600, giftCoins: 7 }])
  })

  it('responds with 401 to a request without credentials', async () => {
    expect((await steps.getRoom('b-talk')).status).toBe('destroyed')
    await world.anonymous.get('/v1/broadcasts').expect(401)
  })
})
