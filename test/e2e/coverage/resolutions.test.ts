import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

let world: World
let gap: { from: string; to: string; cause: string }
const reason = 'Imported the <backend> log'
const allTime = { from: '2000-01-01T00:00:00Z', to: '2999-01-01T00:00:00Z' }
const markedPaths = [
  '/v1/rooms/hall/owners',
  '/v1/audit/owner?roomId=hall',
  '/v1/owner-changes',
  '/v1/broadcasts',
  '/v1/broadcasts/summary',
]

const advance = (seconds: number): number => {
  vi.setSystemTime(Date.now() + seconds * 1000)
  return Date.now()
}
const shift = (time: string, ms: number): string => new Date(Date.parse(time) + ms).toISOString()
const get = async (path: string) => (await world.api('get', path).expect(200)).body
const listGaps = async () => (await get('/v1/coverage')).items
const resolve = (body: object = {}) => world.api('post', '/v1/coverage/resolutions').send({ ...allTime, reason, ...body })
const declare = ({ from, to }, why = 'A mistake') => world.api('post', '/v1/coverage').send({ from, to, reason: why }).expect(201)
const isHallMarked = async () => (await get('/v1/broadcasts?roomId=hall')).items[0].overlapsGap

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
  world = await createWorld()
  await createRoomSteps(world).prepare('change-owner', 'hall')
  // Only a room's first check is stored as a fact.
  await createRoomSteps(world).reconcile('hall').expect(200)
  advance(5)
  await world.restart({}, () => advance(600))
  advance(5)
  ;[gap] = await listGaps()
})
afterEach(async () => {
  try {
    await world.close()
  } finally {
    vi.useRealTimers()
  }
})

describe('resolving a gap', () => {
  it('keeps it in the list, and moves it from the marks of every view to resolvedGaps, also after a restart', async () => {
    expect(await isHallMarked()).toBe(true)

    const { items } = (await resolve({ from: gap.from, to: gap.to }).expect(201)).body

    expect(items).toEqual([{ ...gap, resolution: { at: expect.any(String), by: { kind: 'apiKey', id: expect.any(String) }, reason } }])
    for (const path of markedPaths) {
      const { body, headers } = await world.api('get', path).expect(200).expect('Ledger-Resolved-Gaps', '1')
      expect([path, body.resolvedGaps, body.coverageGaps, headers['ledger-coverage-gaps']]).toEqual([path, 1, undefined, undefined])
    }
    expect((await get('/v1/broadcasts/summary')).items).toMatchObject([{ withGaps: 0 }])
    expect((await get('/v1/audit/owner?roomId=hall')).sentence).toMatch(
      /^[^.]*(\.\d+Z[^.]*)*\. An administrator has resolved 1 coverage gap/,
    )
    await world.restart()
    expect([(await listGaps())[0], await isHallMarked()]).toEqual([items[0], false])
  })

  it('shows an auditor who resolved it and why, in the access log, the report, and the verified export', async () => {
    const { by } = (await resolve().expect(201)).body.items[0].resolution

    expect((await get('/v1/audit/access-log?by=all')).items).toContainEqual(
      expect.objectContaining({ call: 'POST /v1/coverage/resolutions', by, filter: expect.objectContaining({ reason }) }),
    )
    const report = (await world.api('get', '/v1/audit/report?roomId=hall').expect(200)).text
    expect(report).toContain(`by <bdi>${by.id}</bdi>. Reason: <bdi>Imported the &`)
    expect(report).not.toMatch(/may have missed|may be missing from the periods|<backend>/)
    const { text } = await createAuditSteps(world).download('/v1/audit/export?roomId=hall')
    expect(text).toContain(`Coverage gap: ${gap.from} to ${gap.to} (not-running)`)
    const { code, stdout } = await createAuditSteps(world).verify('roomId=hall')
    expect([code, stdout.replaceAll(/\s+/g, ' ')]).toEqual([
      0,
      expect.stringContaining(`${by.id} stated that the record is complete. Reason: ${reason}`),
    ])
  })

  it('keeps the first resolution if it is repeated', async () => {
    const { body } = await resolve().expect(201)
    await resolve({ reason: 'Again' }).expect(201, body)
  })

  it('rejects a period that contains no whole gap, a missing scope, and invalid fields', async () => {
    for (const period of [{ from: shift(gap.from, 1) }, { to: shift(gap.to, -1) }, { from: gap.to }]) {
      expect((await resolve(period).expect(409)).body.type).toBe('/problems/no-gap-to-resolve')
    }
    await world
      .reader('post', '/v1/coverage/resolutions')
      .send({ ...allTime, reason })
      .expect(403)
    for (const change of [{ to: allTime.from }, { from: 'yesterday' }, { to: undefined }, { reason: ' ' }]) {
      expect(Object.keys((await resolve(change).expect(400)).body.errors)).toEqual(Object.keys(change))
    }
    expect(await listGaps()).toEqual([gap])
  })

  it('leaves a gap that continues', async () => {
    world.sandbox.setCallback('http://backend.test/hook')
    await expect.poll(async () => (advance(15), await listGaps())).toHaveLength(2)

    expect((await resolve().expect(201)).body.items).toMatchObject([gap])
  })

  it('is undone by a declaration, however often the period is declared', async () => {
    for (const why of ['First', 'Second']) {
      await resolve().expect(201)
      expect(await isHallMarked()).toBe(false)
      await declare(gap, why)
      expect(await isHallMarked()).toBe(true)
    }
    expect((await listGaps())[0]).toEqual({ ...gap, cause: 'declared', reason: 'First; Second' })
  })

  it('no longer shows an erased account in its reason', async () => {
    await sendCallbacks(world, buildCreateCallback('stage', 'wilhelmina', advance(1)), buildDestroyCallback('stage', advance(1)))
    await resolve({ reason: 'Checked with wilhelmina' }).expect(201)

    await world.api('post', '/v1/erasures').send({ account: 'wilhelmina', reason: 'Request', mentions: 'replace' }).expect(202)

    expect(JSON.stringify(await listGaps())).not.toContain('wilhelmina')
    expect(await isHallMarked()).toBe(false)
  })
})

it('lets a lookup start at a check that confirmed the owner, but not at a later one', async () => {
  const beforeCheck = advance(1)
  advance(1)
  await createRoomSteps(world).reconcile('hall').expect(200)
  advance(1)

  const lookup = await get('/v1/audit/owner?roomId=hall')
  expect([lookup.coverageGaps, lookup.sentence]).toEqual([undefined, expect.not.stringContaining('may have')])
  expect((await get(`/v1/audit/owner?roomId=hall&at=${beforeCheck}`)).coverageGaps).toMatchObject({ count: 1 })
})

it('keeps the doubt of a lookup and a report for a fixed time, whatever checks find nothing', async () => {
  await createRoomSteps(world).reconcile('hall').expect(200)
  const query = `roomId=hall&at=${advance(10)}`
  advance(1)
  const lookup = await get(`/v1/audit/owner?${query}`)
  const doubt = 'may therefore have had another owner'
  expect(lookup).toMatchObject({ coverageGaps: { count: 1 }, sentence: expect.stringContaining(doubt) })
  expect((await world.api('get', `/v1/audit/report?${query}`)).text).toContain(doubt)

  await createRoomSteps(world).reconcile('hall').expect(200)

  expect(await get(`/v1/audit/owner?${query}`)).toEqual(lookup)
})
