import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const start = Date.UTC(2026, 2, 2, 10)
const hour = 3_600_000
const numericHost = '144115216631660977'
const march = 'from=2026-03-01&to=2026-04-01'

let world: World
const get = async (url: string) => (await world.api('get', url).expect(200)).body
const download = async (url: string) => (await world.api('get', `${url}&format=csv`).expect(200)).text

beforeAll(async () => {
  world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
  await sendCallbacks(
    world,
    buildSeatsCallback('0042', { 0: numericHost }, start - 3),
    buildCreateCallback('0042', numericHost, start),
    buildDestroyCallback('0042', start + hour + 333),
    buildCreateCallback('a,b', 'wati', start + hour),
    buildSeatsCallback('a,b', { 0: 'live_obs_wati' }, start + hour),
    buildDestroyCallback('a,b', start + 3 * hour),
    buildCreateCallback('=1+1', 'budi', start + 3 * hour),
    buildSeatsCallback('=1+1', { 0: 'budi' }, start + 3 * hour),
    buildMemberCallback('=1+1', 'HeartbeatRecover', ['budi'], start + 4 * hour),
  )
  const { body } = await createRoomSteps(world).create('today').set('Prefer', 'wait=10').expect(200)
  await get(`/v1/rooms?minPosition=${body.position}`)
})
afterAll(() => world.close())

describe('list queries', () => {
  it.each([
    ['/v1/rooms?', 4],
    ['/v1/rooms?status=active', 2],
    ['/v1/rooms?roomId=a,b&roomId=0042&roomId=0042&roomId=none', 2],
    ['/v1/rooms?owner=wati&owner=&owner=budi', 2],
    ['/v1/rooms?owner=wati&owner=budi&roomId=a,b', 1],
    ['/v1/rooms?owner=nobody', 0],
    ['/v1/operations?', 1],
    [`/v1/broadcasts?${march}`, 3],
    ['/v1/broadcasts?status=live', 2],
    ['/v1/broadcasts?owner=wati&owner=budi', 2],
    ['/v1/broadcasts?roomId=a,b&roomId=today', 2],
  ])('counts the matches of %s on every page', async (url, total) => {
    const all = await get(url)
    const first = await get(`${url}&count=true&limit=1`)
    const next = first.nextCursor ? await get(`${url}&count=true&cursor=${first.nextCursor}`) : first

    expect([all.items.length, all.total, first.total, next.total]).toEqual([total, undefined, total, total])
  })

  it.each(['/v1/rooms', '/v1/broadcasts', '/v1/broadcasts/summary'])('accepts up to 100 values of a filter on %s', async (path) => {
    expect((await get(`${path}?${'owner=wati&'.repeat(100)}`)).items).toHaveLength(1)
    const { body } = await world.api('get', `${path}?${'roomId=x&'.repeat(101)}`).expect(400)
    expect(body.detail).toBe('roomId may be repeated at most 100 times.')
  })

  it.each(['owner', 'room', 'day', 'owner-day'])('sorts a summary by %s on every field, with ties in key order', async (by) => {
    const url = `/v1/broadcasts/summary?${march}&by=${by}`
    const { items } = await get(url)
    const byKey = items.toSorted((a, b) => (a.key < b.key ? -1 : 1))

    expect((await get(`${url}&sort=-key`)).items).toEqual(byKey.toReversed())
    for (const field of Object.keys(items[0]).filter((name) => typeof items[0][name] === 'number')) {
      expect((await get(`${url}&sort=${field}&limit=2&cursor=1`)).items).toEqual(byKey.toSorted((a, b) => a[field] - b[field]).slice(1, 3))
      expect((await get(`${url}&sort=-${field}`)).items).toEqual(byKey.toSorted((a, b) => b[field] - a[field]))
    }
  })

  it('returns a series with clipped and empty steps', async () => {
    const { items } = await get(`/v1/broadcasts/series?from=${start - hour / 2}&to=${start + 3.5 * hour}&step=hour`)

    expect(items).toEqual([
      { start: '2026-03-02T09:30:00.000Z', started: 0, ended: 0, peakOpen: 0, seconds: 0, ownerChanges: 0 },
      { start: '2026-03-02T10:00:00.000Z', started: 1, ended: 0, peakOpen: 1, seconds: 3600, ownerChanges: 0 },
      { start: '2026-03-02T11:00:00.000Z', started: 1, ended: 1, peakOpen: 2, seconds: 3600.333, ownerChanges: 0 },
      { start: '2026-03-02T12:00:00.000Z', started: 0, ended: 1, peakOpen: 1, seconds: 3600, ownerChanges: 0 },
      { start: '2026-03-02T13:00:00.000Z', started: 1, ended: 0, peakOpen: 1, seconds: 1800, ownerChanges: 0 },
    ])
    expect((await get(`/v1/broadcasts/series?from=${start}&to=${start + 2000 * hour}&step=hour`)).items).toHaveLength(2000)
  })

  it.each([
    [`series?${march}`, 'step'],
    ['series?step=day&to=2026-03-01', 'from'],
    ['series?step=day&from=2026-03-01&to=2026-03-01', 'to'],
    [`series?from=${start}&to=${start + 2000 * hour + 1}&step=hour`, 'step'],
    ['summary?by=day&sort=distinctSeconds', 'sort'],
    ['summary?ids=plain', 'ids'],
  ])('rejects %s, naming %s', async (query, field) => {
    const { body } = await world.api('get', `/v1/broadcasts/${query}`).expect(400)
    expect(Object.keys(body.errors)).toEqual([field])
  })
})

describe('a pay statement', () => {
  it('counts a seat taken just before the create, and warns about doubtful time', async () => {
    const broadcasts = (await get(`/v1/broadcasts?${march}&sort=startedAt`)).items

    expect(broadcasts.map(({ onAirWarnings }) => onAirWarnings)).toEqual([[], ['owner-never-seated'], ['report-missing']])
    expect((await get(`/v1/broadcasts/summary?${march}&sort=key`)).items).toMatchObject([
      { key: numericHost, onAirSeconds: 3600.333, withOnAirWarnings: 0, stillOpen: 0 },
      { key: 'budi', withOnAirWarnings: 1, stillOpen: 1 },
      { key: 'live_obs_wati', onAirSeconds: 7200, withOnAirWarnings: 1 },
      { key: 'wati', onAirSeconds: 0, withOnAirWarnings: 1, stillOpen: 0 },
    ])
  })

  it.each(['/v1/broadcasts', '/v1/broadcasts/summary'])('has no fractional duration in %s with wholeSeconds', async (path) => {
    const fraction = /\d\.\d+\b/

    expect(await download(`${path}?${march}`)).toMatch(fraction)
    expect(await download(`${path}?${march}&wholeSeconds=true`)).not.toMatch(fraction)
    expect(JSON.stringify(await get(`${path}?${march}&wholeSeconds=true`))).not.toMatch(fraction)
  })

  it.each(['/v1/broadcasts?', '/v1/broadcasts/summary?by=room', '/v1/audit/export?', '/v1/audit/access-log?'])(
    'writes plain IDs in %s, but no formulas',
    async (url) => {
      for (const person of ['0042', '=1+1']) {
        await world.api('get', '/v1/audit/anomalies').set('On-Behalf-Of', person).expect(200)
      }
      const plain = await download(`${url}&ids=plain`)

      expect(await download(url)).toContain('"=""0042"""')
      expect(plain).toMatch(/(^|,)0042,/m)
      expect(plain).toContain("'=1+1,")
      expect(plain).not.toMatch(/(^|,)"?=/m)
    },
  )

  it.each([
    [`/summary?${march}&zone=Asia/Jakarta`, 'broadcast-summary_from-2026-03-01_to-2026-04-01_Asia-Jakarta.csv'],
    [`?from=${start}&zone=%2B05:30`, 'broadcasts_from-2026-03-02T153000_UTC+0530.csv'],
    ['?', 'broadcasts.csv'],
    ['/summary?by=owner-day&owner=ann', 'broadcast-summary_by-owner-day_ann.csv'],
    [`?owner=${encodeURIComponent('主/"')}`, 'broadcasts_%E4%B8%BB--.csv'],
    ['?takedown=true&endedFrom=2026-03-01', 'takedowns_from-2026-03-01_UTC.csv'],
  ])('names the file for %s after its selection', async (query, name) => {
    const { headers } = await world.api('get', `/v1/broadcasts${query}&format=csv`).expect(200)
    expect(headers['content-disposition']).toBe(`attachment; filename="${name}"`)
  })
})
