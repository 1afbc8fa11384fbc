import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { PeriodicTask } from '#async'
import type { EventStore } from '#store'
import { silentLogger as logger } from '../../../../test/support/service/test-logger.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { Coverage, RunTracker } from '../../src/coverage/index.js'

export const createDirectory = (): string => {
  const directory = mkdtempSync(join(tmpdir(), 'coverage-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

/** Runs instances on a simulated clock. All times are in seconds, starting at 0. */
export const simulate = (store: EventStore = createMemoryStore()) => {
  const timers = vi.spyOn(PeriodicTask.prototype, 'start').mockReturnValue()
  onTestFinished(() => timers.mockRestore())
  const directory = createDirectory()
  const epoch = Date.now()
  const clock = { seconds: 0, error: 0 }
  const sharedNow = () => epoch + (clock.seconds + clock.error) * 1000
  const running = new Set<Coverage>()

  const start = async (name = 'a', hasBuiltInSandbox = false, clockLag = 0, socketId?: string) => {
    const now = () => sharedNow() - clockLag * 1000
    const dataDir = join(directory, name)
    mkdirSync(dataDir, { recursive: true })
    const inbox = { backlog: { waiting: 0, oldestReceivedAt: null as string | null } }
    const tracker = new RunTracker({
      dataDir,
      inbox,
      now,
      steadyNow: () => clock.seconds * 1000,
      hasBuiltInSandbox,
      hasCallbackHolder: true,
      socketId,
      logger,
    })
    const coverage = new Coverage({ store, tracker, now, logger })
    await tracker.open()
    await coverage.start()
    running.add(coverage)
    return {
      coverage,
      tracker,
      dataDir,
      addBacklog: () => (inbox.backlog = { waiting: 1, oldestReceivedAt: new Date(now()).toISOString() }),
      crash: () => running.delete(coverage),
      stop: async () => {
        running.delete(coverage)
        await tracker.close()
        await coverage.stop()
      },
      listGaps: async () => {
        const toSeconds = (time: string | null) => (time === null ? Infinity : (Date.parse(time) - epoch) / 1000)
        return (await coverage.read()).gaps.map(({ cause, from, to }) => [cause, toSeconds(from), toSeconds(to)] as const)
      },
    }
  }
  const pass = async (seconds: number): Promise<void> => {
    for (let remaining = seconds; remaining > 0; remaining -= 10) {
      clock.seconds += Math.min(10, remaining)
      for (const coverage of running) {
        await coverage.sync()
      }
    }
  }
  return { start, pass, clock, timestamp: () => new Date(sharedNow()).toISOString() }
}
