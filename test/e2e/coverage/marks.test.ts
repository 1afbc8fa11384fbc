import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

let world: World
const times = { beforeOutage: 0, inOutage: 0, inRestart: 0 }

const advance = (seconds: number): number => {
  vi.setSystemTime(Date.now() + seconds * 1000)
  return Date.now()
}
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const create = (...roomIds: string[]) => sendCallbacks(world, ...roomIds.map((id) => buildCreateCallback(id, `host-${id}`, advance(5))))
const destroy = (...roomIds: string[]) => sendCallbacks(world, ...roomIds.map((id) => buildDestroyCallback(id, advance(5))))

/** Stops the service for a while, and returns the time in the middle. */
const stopFor = async (seconds: number): Promise<number> => {
  const stopTimes: number[] = []
  advance(5)
  await world.restart({}, () => stopTimes.push(advance(seconds / 2), advance(seconds / 2)))
  return stopTimes[0]!
}

beforeAll(async () => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
  world = await createWorld()
  await create('before', 'reused', 'across', 'lost-end', 'live')
  await destroy('before', 'reused')
  times.beforeOutage = advance(5)
  times.inOutage = await stopFor(600)
  await create('reused', 'restarted')
  await destroy('across', 'reused', 'lost-start')
  await world.api('post', '/v1/rooms/lost-end/reconcile').expect(200)
  times.inRestart = await stopFor(4)
  await destroy('restarted')
})
afterAll(async () => {
  await world.close()
  vi.useRealTimers()
})

describe('after an outage and a brief restart', () => {
  const affectedRooms = ['across', 'live', 'lost-end', 'lost-start']

  it('tells them apart in the list of gaps and in coverageGaps', async () => {
    expect((await get('/v1/coverage')).items.map(({ briefRestart }) => briefRestart)).toEqual([undefined, true])
    expect((await get('/v1/owner-changes')).coverageGaps).toMatchObject({ count: 2, briefRestarts: 1 })
    const lookup = await world.api('get', `/v1/audit/owner?roomId=restarted&at=${times.inRestart}`).expect('Ledger-Brief-Restarts', '0')
    expect(lookup.body.coverageGaps).toMatchObject({ count: 1, briefRestarts: 1 })
  })

  it('marks only the broadcasts that may have been live during the outage', async () => {
    const { items } = await get('/v1/broadcasts')
    const listRooms = (isMarked: boolean) => items.flatMap(({ roomId, overlapsGap }) => (overlapsGap === isMarked ? [roomId] : []))

    expect(listRooms(true).toSorted()).toEqual(affectedRooms)
    expect(listRooms(false).toSorted()).toEqual(['before', 'restarted', 'reused', 'reused'])
    expect((await get(`/v1/broadcasts?roomId=across&to=${times.beforeOutage}`)).items).toMatchObject([{ overlapsGap: true }])
  })

  it('reports the gaps of its period in a poll that finds no changed broadcast', async () => {
    const path = `/v1/broadcasts?from=${times.beforeOutage}&recordedSince=${Date.now() + 60_000}`

    const { body } = await world.api('get', path).expect('Ledger-Coverage-Gaps', '2')

    expect(body).toMatchObject({ items: [], coverageGaps: { count: 2, briefRestarts: 1 } })
  })

  it('counts those broadcasts in summaries, and has both columns in the CSV files', async () => {
    const readRows = async (path: string) => parse((await world.api('get', `${path}&format=csv`)).text, { columns: true, bom: true })

    expect((await get('/v1/broadcasts/summary?by=room&sort=-withGaps&limit=5')).items).toMatchObject([
      ...affectedRooms.map((key) => ({ key, withGaps: 1 })),
      { key: 'before', withGaps: 0 },
    ])
    expect(await readRows('/v1/broadcasts?roomId=across')).toMatchObject([{ overlapsGap: 'true' }])
    expect(await readRows('/v1/broadcasts/summary?roomId=across')).toMatchObject([{ withGaps: '1' }])
  })

  it.each([
    ['before', undefined],
    ['reused', 1],
    ['across', 1],
    ['lost-end', 1],
    ['live', 2],
  ])('ends the trail of the room "%s" at its last destroy, or now', async (roomId, count) => {
    const { text } = await world.api('get', `/v1/audit/report?roomId=${roomId}`)

    expect((await get(`/v1/rooms/${roomId}/owners`)).coverageGaps?.count).toBe(count)
    expect(text.includes('<li>The ledger may have missed')).toBe(count !== undefined)
  })

  const countGaps = async (path: string) => {
    const { body, headers } = await world.api('get', `/v1/${path}`).expect(200)
    expect(headers['ledger-coverage-gaps']).toBe(body.coverageGaps?.count.toString())
    return body.coverageGaps?.count ?? 0
  }

  it.each([
    ['before', 0, 0],
    ['reused', 0, 1],
    ['across', 1, 1],
    ['lost-start', 1, 1],
    ['live', 2, 2],
  ])(
    'marks the room "%s" with the gaps of its life, and its history and seats with those of its trail',
    async (roomId, ofLife, ofTrail) => {
      const counts = await Promise.all(['', '/history', '/on-air'].map((path) => countGaps(`rooms/${roomId}${path}`)))

      expect(counts).toEqual([ofLife, ofTrail, ofTrail])
    },
  )

  it.each([
    'rooms/live?at=',
    'rooms/live?knownAt=',
    'rooms/live/history?at=',
    'rooms/live/history?to=',
    'rooms/live/on-air?at=',
    'rooms/live/on-air?to=',
    'accounts/host-live/ownerships?at=',
    'broadcasts?endedTo=',
    'audit/broadcasts?ending=command,other&endedTo=',
    'broadcasts/summary?endedTo=',
    'audit/anomalies?until=',
  ])('counts only the gaps before the time in %s', async (path) => {
    expect([await countGaps(path + times.beforeOutage), await countGaps(path + times.inOutage)]).toEqual([0, 1])
  })

  it.each([
    'rooms/live/history?from=',
    'rooms/live/on-air?from=',
    'rooms?updatedSince=',
    'broadcasts?endedFrom=',
    'audit/anomalies?since=',
  ])('counts only the gaps after the time in %s', async (path) => {
    const counts = await Promise.all([times.inOutage, times.inRestart, Date.now()].map((time) => countGaps(path + time)))

    expect(counts).toEqual([2, 1, 0])
  })

  it('counts all gaps in a list without a period', async () => {
    expect(await Promise.all(['rooms', 'accounts/host-live/ownerships', 'search?q=live'].map(countGaps))).toEqual([2, 2, 2])
  })

  it('sends a room with a gap in full, because the copy of the client may lack the mark', async () => {
    const revalidate = async (path: string) =>
      (await world.api('get', path).set('If-None-Match', (await world.api('get', path)).headers['etag'])).status

    expect([await revalidate('/v1/rooms/live'), await revalidate('/v1/rooms/restarted')]).toEqual([200, 304])
  })

  it('doubts an ended room at a later requested time, because its ID may have been used again', async () => {
    for (const path of ['/v1/rooms/before/owners?', '/v1/audit/owner?roomId=before&']) {
      expect(await get(`${path}at=${times.inOutage}`)).toMatchObject({ coverageGaps: { count: 1 } })
      expect(await get(`${path}at=${times.beforeOutage}`)).not.toHaveProperty('coverageGaps')
    }
    await world.api('get', `/v1/audit/report?roomId=before&at=${times.inOutage}`).expect(/<li>The ledger may have missed/)
  })
})

it('has coveredSince only if a requested time is before the record begins', async () => {
  const { since } = await get('/v1/coverage')
  const earlier = Date.parse(since) - 1
  const lists = ['owner-changes', 'audit/owner-changes', 'broadcasts', 'broadcasts/summary'].map((path) => `${path}?from=`)

  for (const path of [
    ...lists,
    `broadcasts/series?step=hour&to=${Date.now()}&from=`,
    'audit/owner?roomId=live&at=',
    'broadcasts?endedFrom=',
    'rooms/live/history?from=',
  ]) {
    expect(await get(`/v1/${path}${earlier}`)).toMatchObject({ coveredSince: since })
    expect(await get(`/v1/${path}${since}`)).not.toHaveProperty('coveredSince')
  }
  expect(await get('/v1/broadcasts')).not.toHaveProperty('coveredSince')
  await world.api('get', `/v1/broadcasts?format=csv&from=${earlier}`).expect('Ledger-Covered-Since', since)
})
