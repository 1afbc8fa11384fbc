import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const now = Date.now()
const daysAgo = (days: number): number => now - days * 86_400_000
const [old, recent] = [daysAgo(59.5), daysAgo(1.5)]
const toDate = (time: number): string => new Date(time).toISOString().slice(0, 10)
const origin = 'https://dashboard.example.org'

describe('after retention has emptied old broadcasts', () => {
  let world: World
  let cutoff: string

  beforeAll(async () => {
    world = await createWorld({ RECONCILE_RATE: '0', CORS_ORIGINS: origin })
    for (const [roomId, days] of [
      ['gone', 60],
      ['show', 60],
      ['show', 2],
    ] as const) {
      await sendCallbacks(world, buildCreateCallback(roomId, 'anna', daysAgo(days)), buildDestroyCallback(roomId, daysAgo(days - 1)))
    }
    await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
    const { body } = await eventually(
      () => world.api('get', '/v1/broadcasts'),
      (response) => response.body.items?.length === 1,
    )
    cutoff = body.expiredBefore
    // The data stays missing after the setting is removed.
    await world.restart()
  })
  afterAll(() => world.close())

  it('reports the cutoff of the run that emptied them', () => {
    expect(Date.parse(cutoff)).toBeGreaterThanOrEqual(daysAgo(30))
    expect(Date.parse(cutoff)).toBeLessThan(daysAgo(29))
  })

  it.each([
    '/v1/rooms',
    '/v1/rooms/show/history',
    `/v1/rooms/show/owners?at=${recent}`,
    '/v1/rooms/show/on-air',
    '/v1/operations',
    '/v1/events',
    '/v1/audit/anomalies',
    `/v1/accounts/anna/ownerships?at=${old}`,
    `/v1/broadcasts/summary?from=${toDate(old)}&zone=Asia/Jakarta`,
    `/v1/broadcasts/series?from=${old}&to=${recent}&step=day`,
    `/v1/audit/owner?roomId=show&at=${old}`,
  ])('marks the body and the header of %s', async (url) => {
    const { body, text } = await world.api('get', url).expect(200).expect('Ledger-Expired-Before', cutoff)
    expect(body.expiredBefore).toBe(cutoff)
    expect(text.match(/"expiredBefore"/g)).toHaveLength(1)
  })

  it.each([
    '/v1/broadcasts?format=csv',
    '/v1/broadcasts/summary?format=csv',
    '/v1/audit/export',
    '/v1/audit/export?format=csv',
    '/v1/audit/report?roomId=show',
  ])('marks %s with a header that other origins can read', async (url) => {
    const { headers } = await world.api('get', url).set('Origin', origin).expect(200).expect('Ledger-Expired-Before', cutoff)
    expect(headers['access-control-expose-headers']).toContain('Ledger-Expired-Before')
  })

  it.each(['/v1/rooms/gone', `/v1/rooms/show?at=${old}`, `/v1/audit/report?roomId=show&at=${old}`])(
    'explains the 404 of %s',
    async (url) => {
      const { body } = await world.api('get', url).expect(404).expect('Ledger-Expired-Before', cutoff)
      expect(body).toMatchObject({ expiredBefore: cutoff, detail: expect.stringContaining('retention') })
    },
  )

  it.each([
    '/v1/rooms?status=active',
    '/v1/rooms/show',
    `/v1/rooms/show?at=${recent}`,
    '/v1/events?after=now',
    '/v1/broadcasts?status=live',
    `/v1/broadcasts/summary?from=${toDate(recent)}`,
    `/v1/broadcasts?from=${recent}&format=csv`,
    `/v1/audit/owner?roomId=show&at=${recent}`,
  ])('does not mark %s, which stays within retained time', async (url) => {
    const { body, headers } = await world.api('get', url).expect(200)
    expect([body.expiredBefore, headers['ledger-expired-before']]).toEqual([undefined, undefined])
  })
})
