import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createLogger } from '#platform/logging'
import type { Projections, ProjectionStatus } from '#store/projections'
import { ProjectionWatchdog } from '../src/health/projection-watchdog.js'

const statusOf = (status: ProjectionStatus['status']): ProjectionStatus => ({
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

/** Faults again so many times after it was enabled. */
const faultingProjections = (times: number) => {
  let left = times
  const enabled: string[] = []
  const projections = {
    areRunning: async () => left <= 0,
    status: async () => [statusOf(left > 0 ? 'Faulted' : 'Running')],
    enable: async (name: string) => {
      enabled.push(name)
      left -= 1
    },
  } as unknown as Projections
  return { projections, enabled }
}

describe('a projection that faulted', () => {
  beforeEach(() => void vi.useFakeTimers())
  afterEach(() => void vi.useRealTimers())

  it('given one fault, when some time goes by, then it runs again, was enabled once, and the log names the reason', async () => {
    const { projections, enabled } = faultingProjections(1)
    const lines: object[] = []
    const watchdog = new ProjectionWatchdog(projections, createLogger('info', { write: (line) => lines.push(JSON.parse(line)) }))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(60_000)
    await watchdog.stop()
    expect(enabled).toEqual(['room-history'])
    expect(lines).toMatchObject([{ level: 50, msg: 'Restarting projection room-history, which is faulted', reason: 'took too long' }])
  })

  it('given projections that run, then the events that they are behind are not counted', async () => {
    const { projections } = faultingProjections(0)
    const status = vi.spyOn(projections, 'status')
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(10_000)
    await watchdog.stop()
    expect(status).not.toHaveBeenCalled()
  })

  it('given one that faults on and on, then it is tried ever less often', async () => {
    const { projections, enabled } = faultingProjections(Infinity)
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(10_000)
    const soon = enabled.length
    await vi.advanceTimersByTimeAsync(3_600_000)
    await watchdog.stop()
    expect(soon).toBeGreaterThan(2)
    // Once in five minutes at the end.
    expect(enabled.length - soon).toBeLessThan(25)
    expect(enabled.length - soon).toBeGreaterThan(10)
  })

  it('given a server that does not take it at first, then it is tried again every second, until it does', async () => {
    const { projections, enabled } = faultingProjections(1)
    let refusals = 8
    const enable = async (name: string) => {
      if ((refusals -= 1) >= 0) {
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

  it('given a server that does not answer, then the next look comes all the same', async () => {
    let asked = 0
    const projections = {
      areRunning: async () => {
        asked += 1
        throw new Error('away')
      },
    } as unknown as Projections
    const watchdog = new ProjectionWatchdog(projections, createLogger('silent'))
    watchdog.start()
    await vi.advanceTimersByTimeAsync(5_000)
    await watchdog.stop()
    expect(asked).toBe(5)
  })
})
