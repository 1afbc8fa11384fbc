import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { StoreUnavailable } from '#store'
import type { Projections, ProjectionStatus } from '#store/projections'
import { ProjectionsHealthCheck } from '../src/health/projections.health.js'

const one = (status: ProjectionStatus['status']): ProjectionStatus => ({
  name: 'room-history',
  status,
  stateReason: null,
  position: 1n,
  head: 1n,
  caughtUp: true,
  epoch: 1,
  version: 1,
  eventsProcessed: 1,
})

/** The check of projections that answer so, whatever the time. */
const checkOf = (status: () => Promise<ProjectionStatus[]>) => new ProjectionsHealthCheck({ status } as unknown as Projections)

describe('whether projections keep the service from being ready', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('given one that faulted, then it does when that lasts, and no more once it runs', async () => {
    let status: ProjectionStatus['status'] = 'Faulted'
    const health = checkOf(async () => [one(status)])
    expect(await health.check()).toMatchObject({ ok: true, detail: { 'room-history': { status: 'Faulted' } } })
    await vi.advanceTimersByTimeAsync(9_000)
    expect(await health.check()).toMatchObject({ ok: true })
    await vi.advanceTimersByTimeAsync(2_000)
    expect(await health.check()).toMatchObject({ ok: false })
    status = 'Running'
    expect(await health.check()).toMatchObject({ ok: true, detail: { 'room-history': { status: 'Running', lag: 0 } } })
  })

  it('given a server that never answers about them, then it does not, and the answer comes in time', async () => {
    const asked = checkOf(() => new Promise(() => undefined)).check()
    await vi.advanceTimersByTimeAsync(2_000)
    expect(await asked).toMatchObject({ ok: true, detail: { state: 'unknown' } })
  })

  it('given a server that cannot be asked, then it does not; given one that refuses, then the refusal is passed on', async () => {
    const away = checkOf(() => Promise.reject(new StoreUnavailable('no leader')))
    expect(await away.check()).toMatchObject({ ok: true, detail: { state: 'unknown' } })
    await expect(checkOf(() => Promise.reject(new Error('refused'))).check()).rejects.toThrow('refused')
  })
})
