import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { StoreUnavailableError } from '#store'
import type { Projections, ProjectionStatus } from '#store/projections'
import { ProjectionsHealthCheck } from '../../src/health/projections.health.js'

const createStatus = (status: ProjectionStatus['status']): ProjectionStatus => ({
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

const createCheck = (status: () => Promise<ProjectionStatus[]>) => new ProjectionsHealthCheck({ status } as unknown as Projections)

describe('ProjectionsHealthCheck', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('reports a faulted projection without failing readiness', async () => {
    let status: ProjectionStatus['status'] = 'Faulted'
    const health = createCheck(async () => [createStatus(status)])
    expect(await health.check()).toMatchObject({ ok: false, detail: { 'room-history': { status: 'Faulted' } } })
    expect(health.informational).toBe(true)
    status = 'Running'
    expect(await health.check()).toMatchObject({ ok: true, detail: { 'room-history': { status: 'Running', lag: 0 } } })
  })

  it('times out if the event store never responds, and then passes with the state reported as unknown', async () => {
    const result = createCheck(() => new Promise(() => undefined)).check()
    await vi.advanceTimersByTimeAsync(2_000)
    expect(await result).toMatchObject({ ok: true, detail: { state: 'unknown' } })
  })

  it('passes if the store is unavailable, but rethrows other errors', async () => {
    const health = createCheck(() => Promise.reject(new StoreUnavailableError('no leader')))
    expect(await health.check()).toMatchObject({ ok: true, detail: { state: 'unknown' } })
    await expect(createCheck(() => Promise.reject(new Error('refused'))).check()).rejects.toThrow('refused')
  })
})
