import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createLogger } from '#platform/logging'
import type { Projections, ProjectionStatus } from '#store/projections'
import { ProjectionWatchdog } from '../../src/health/projection-watchdog.js'

const createStatus = (status: ProjectionStatus['status']): ProjectionStatus => ({
  name: 'room-history',
  status,
  stateReason: status === 'Faulted' ? 'took too long' : null,
  position: 0n,
  head: 0n,
  caughtUp: status === 'Running',
  epoch: 1,
  version: 1,
  eventsProcessed: 0,
})

/** Creates projections that stay faulted until they have been restarted `faultCount` times. */
const createFaultingProjections = (faultCount: number) => {
  let remainingFaults = faultCount
  const enabled: string[] = []
  const projections = {
    areRunning: async () => remainingFaults <= 0,
    status: async () => [createStatus(remainingFaults > 0 ? 'Faulted' : 'Running')],
    enable: async (name: string) => {
      enabled.push(name)
      remainingFaults -= 1
    },
  } as unknown as Projections
  return { projections, enabled }
}

describe('ProjectionWatchdog', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('restarts a faulted projection once and logs the reason', async () => {
    const { projections, enabled } = createFaultingProjections(1)
    const lines: object[] = []
    const watchdog = new ProjectionWatchdog(projections, createLogger('info', { write: (line) => lines.push(JSON.parse(line)) }))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(60_000)
    await watchdog.stop()
    expect(enabled).toEqual(['room-history'])
    expect(lines).toMatchObject([{ level: 50, msg: 'Restarting projection room-history, which is faulted', reason: 'took too long' }])
  })

  it('does not query the lag while all projections are running', async () => {
    const { projections } = createFaultingProjections(0)
    const status = vi.spyOn(projections, 'status')
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(10_000)
    await watchdog.stop()
    expect(status).not.toHaveBeenCalled()
  })

  it('checks running projections every five seconds', async () => {
    const { projections } = createFaultingProjections(0)
    const areRunning = vi.spyOn(projections, 'areRunning')
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(60_000)
    await watchdog.stop()
    expect(areRunning).toHaveBeenCalledTimes(12)
  })

  it('backs off if a projection keeps faulting', async () => {
    const { projections, enabled } = createFaultingProjections(Infinity)
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(10_000)
    const earlyRestarts = enabled.length
    await vi.advanceTimersByTimeAsync(3_600_000)
    await watchdog.stop()
    expect(earlyRestarts).toBeGreaterThan(2)
    // The backoff levels off at one restart every five minutes.
    expect(enabled.length - earlyRestarts).toBeLessThan(25)
    expect(enabled.length - earlyRestarts).toBeGreaterThan(10)
  })

  it.each([
    { state: 'lags at one position', restarts: [1, 4], read: () => ({ caughtUp: false }) },
    { state: 'never stops', restarts: [1, 4], read: () => ({ status: 'Stopped', stateReason: 'the server reports the status Stopping' }) },
    { state: 'lags, but makes progress', restarts: [0, 0], read: () => ({ caughtUp: false, position: BigInt(Date.now()) }) },
    { state: 'has nothing to do', restarts: [0, 0], read: () => ({}) },
    { state: 'has faulted', restarts: [0, 0], read: () => createStatus('Faulted') },
  ])("restarts the server's projections $restarts times in 4 and 60 minutes if one $state", async ({ restarts, read }) => {
    const restartAll = vi.fn<() => Promise<void>>()
    const status = async () => [{ ...createStatus('Running'), ...read() }]
    const watchdog = new ProjectionWatchdog({ ...createFaultingProjections(0).projections, status, restartAll }, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(4 * 60_000)
    const earlyRestarts = restartAll.mock.calls.length
    await vi.advanceTimersByTimeAsync(56 * 60_000)
    await watchdog.stop()
    expect([earlyRestarts, restartAll.mock.calls.length]).toEqual(restarts)
  })

  it('retries every second until the server accepts the restart', async () => {
    const { projections, enabled } = createFaultingProjections(1)
    let remainingFailures = 8
    const enable = async (name: string) => {
      if ((remainingFailures -= 1) >= 0) {
        throw new Error('no leader')
      }
      await projections.enable(name)
    }
    const watchdog = new ProjectionWatchdog({ ...projections, enable }, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(9_000)
    await watchdog.stop()
    expect(enabled).toEqual(['room-history'])
  })

  it('lets startup continue during a slow deployment, and repeats the deployment until it succeeds', async () => {
    const firstAttempt = Promise.withResolvers()
    const start = vi.fn<() => Promise<void>>().mockReturnValueOnce(firstAttempt.promise).mockRejectedValueOnce(new Error('Conflict'))
    const watchdog = new ProjectionWatchdog({ ...createFaultingProjections(0).projections, start }, createLogger('silent'))
    await Promise.all([watchdog.deploy(), vi.advanceTimersByTimeAsync(5_000)])
    watchdog.start()
    await vi.advanceTimersByTimeAsync(60_000)
    expect(start).toHaveBeenCalledTimes(1)

    firstAttempt.reject(new Error('timeout'))
    await vi.advanceTimersByTimeAsync(60_000)
    await watchdog.stop()
    expect(start).toHaveBeenCalledTimes(3)
  })

  it('keeps polling after a status check fails', async () => {
    let checkCount = 0
    const projections = {
      areRunning: async () => {
        checkCount += 1
        throw new Error('away')
      },
    } as unknown as Projections
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(5_000)
    await watchdog.stop()
    expect(checkCount).toBe(5)
  })
})
