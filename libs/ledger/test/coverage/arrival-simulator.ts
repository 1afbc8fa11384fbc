import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, vi } from 'vitest'
import { callbackCommands, type CallbackConfigReading } from '#live-engine'
import { silentLogger as logger } from '../../../../test/support/service/test-logger.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { CallbackArrival, Coverage, RunTracker } from '../../src/coverage/index.js'

export const publicUrl = 'https://ledger.test'
export const requirements = { publicUrl, callbackPathSecret: undefined, callbackTokens: ['token'], callbackKeep: ['Live.NeverEnabled'] }
export const commands = Object.values(callbackCommands)
export const correctConfig: CallbackConfigReading = { url: `${publicUrl}/callbacks/live`, commands, token: 'token', unreadable: [] }
export const mirrorConfig = { ...correctConfig, url: 'https://backend.test/hook' }

/** Runs instances on a simulated clock, without a network. All times are in seconds, starting at 0. */
export const simulate = ({ config = correctConfig, isShared = false } = {}) => {
  vi.useFakeTimers({ toFake: ['Date', 'performance', 'setTimeout', 'clearTimeout'] })
  // Writing the instance file takes real time, so a restarted instance relies on the store alone.
  vi.spyOn(RunTracker.prototype, 'save').mockResolvedValue()
  const dataDir = mkdtempSync(join(tmpdir(), 'arrival-'))
  onTestFinished(() => {
    vi.useRealTimers()
    vi.restoreAllMocks()
    rmSync(dataDir, { recursive: true })
  })
  const store = { ...createMemoryStore(), isShared }
  const epoch = Date.now()
  const now = () => Date.now()
  const outside = { config, isProxyUp: true, probes: 0, clockLeadMs: 0, hasLoss: false, readings: 0, requestMs: 0, responseMs: 0 }
  const send = async () => {
    outside.probes += 1
    await travel(outside.requestMs)
    const { isProxyUp } = outside
    await travel(outside.responseMs)
    return isProxyUp ? undefined : 'ECONNREFUSED'
  }
  const recentLosses: { from: number; to: number }[] = []
  const losses = {
    findOutages: async () => [],
    hasLossIn: async () => outside.hasLoss,
    listRecentLosses: async () => recentLosses,
    reopenResolvedGaps: async () => undefined,
  }
  /** Reconciliation finds a change that happened after this many seconds. */
  const findLossAfter = (seconds: number) => recentLosses.push({ from: epoch + seconds * 1000, to: now() })

  const start = async () => {
    const tracker = new RunTracker({
      dataDir,
      inbox: { backlog: { waiting: 0, oldestReceivedAt: null } },
      now,
      steadyNow: now,
      hasCallbackHolder: true,
      logger,
    })
    const coverage = new Coverage({ store, tracker, now, logger })
    const sources = {
      losses,
      probe: { publicUrl, send },
      readConfig: async () => {
        outside.readings += 1
        return outside.config
      },
      getClockLeadMs: () => outside.clockLeadMs,
    }
    const arrival = new CallbackArrival({ coverage, tracker, requirements, now, logger, ...sources })
    await tracker.open()
    await coverage.start()
    arrival.start()
    const receive = (command = commands[0]) => tracker.arrival.noteCallback(command, now())
    return {
      tracker,
      arrival,
      receive,
      receiveFor: async (seconds: number) => {
        for (let passed = 0; passed < seconds; passed += 10) {
          await pass(10)
          receive()
        }
      },
      stop: async () => {
        arrival.stop()
        await tracker.close()
        await coverage.stop()
      },
      listGaps: () =>
        coverage
          .findGaps({ from: -Infinity, to: Infinity })
          .map(({ cause, from, to }) => [cause, (from - epoch) / 1000, (to - epoch) / 1000]),
    }
  }
  return { start, outside, store, findLossAfter }
}

export const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000)
const travel = async (ms: number) => ms > 0 && new Promise((resolve) => setTimeout(resolve, ms))

export const hour = 3_600
export const withoutCommand = (name: string) => ({ ...correctConfig, commands: commands.filter((command) => command !== name) })

export const between = (min: number, max: number) => expect.toSatisfy((value) => min <= value && value <= max, `between ${min} and ${max}`)
