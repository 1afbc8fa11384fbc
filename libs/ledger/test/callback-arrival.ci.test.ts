import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { callbackCommands, type CallbackConfig } from '#live-engine'
import { silentLogger as logger } from '../../../test/support/test-logger.js'
import { createMemoryStore } from '../../store/test/memory-store.js'
import { CallbackArrival, Coverage, findConfigFaults, RunTracker } from '../src/coverage/index.js'

const publicUrl = 'https://ledger.test'
const requirements = { publicUrl, callbackPathSecret: undefined, callbackTokens: ['token'], callbackKeep: ['Live.NeverEnabled'] }
const commands = Object.values(callbackCommands)
const correctConfig: CallbackConfig = { url: `${publicUrl}/callbacks/live`, commands, token: 'token' }
const mirrorConfig = { ...correctConfig, url: 'https://backend.test/hook' }
const hour = 3_600

const between = (min: number, max: number) => expect.toSatisfy((value) => min <= value && value <= max, `between ${min} and ${max}`)

/** Runs instances on a simulated clock, without a network. All times are in seconds, starting at 0. */
const simulate = ({ config = correctConfig, isShared = false } = {}) => {
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] })
  // Writing the instance file takes real time, so a restarted instance relies on the store alone.
  vi.spyOn(RunTracker.prototype, 'save').mockResolvedValue()
  const dataDir = mkdtempSync(join(tmpdir(), 'arrival-'))
  onTestFinished(() => {
    vi.useRealTimers()
    vi.restoreAllMocks()
    rmSync(dataDir, { recursive: true })
  })
  const store = { ...createMemoryStore(), ...(isShared && { syncRewrites: async () => -1n }) }
  const epoch = Date.now()
  const now = () => Date.now()
  const outside = { config, isProxyUp: true, probes: 0, clockLeadMs: 0, lastLossAt: -Infinity, requestMs: 0, responseMs: 0 }
  const send = async () => {
    outside.probes += 1
    await travel(outside.requestMs)
    const { isProxyUp } = outside
    await travel(outside.responseMs)
    return isProxyUp ? undefined : 'ECONNREFUSED'
  }
  const losses = { findOutages: async () => [], summarize: () => ({ lastLossAt: outside.lastLossAt, lastRecordedAt: -Infinity }) }

  const start = async () => {
    const tracker = new RunTracker({ dataDir, inbox: { backlog: { waiting: 0, oldestReceivedAt: null } }, now, steadyNow: now, logger })
    const coverage = new Coverage({ store, tracker, now, logger })
    const sources = {
      losses,
      probe: { publicUrl, send },
      readConfig: async () => outside.config,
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
  return { start, outside, store }
}

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000)
const travel = async (ms: number) => ms > 0 && new Promise((resolve) => setTimeout(resolve, ms))

it('records no gap in a healthy week with quiet nights and single failed probes', async () => {
  const { start, outside } = simulate()
  const instance = await start()
  const stepSeconds = 20
  const evening = 14 * hour
  for (let seconds = 0; seconds < 7 * 24 * hour; seconds += stepSeconds) {
    const timeOfDay = seconds % (24 * hour)
    if (timeOfDay <= evening) {
      instance.receive()
    }
    // Only the first probe of each night falls into this minute.
    outside.isProxyUp = timeOfDay < evening || timeOfDay >= evening + 60
    vi.setSystemTime(Date.now() + (stepSeconds - 1) * 1000)
    await pass(1)
  }
  expect([instance.listGaps(), instance.arrival.verdict.outage]).toEqual([[], undefined])
  expect(outside.probes).toEqual(between(7 * 590, 7 * 610))
})

describe('the probe', () => {
  it.each([0, 20, 40])('finds an outage that begins %i s into a quiet minute, and stores it for release 0.4.0', async (offset) => {
    const { start, outside, store } = simulate()
    const instance = await start()
    await pass(120 + offset)
    outside.isProxyUp = false
    await pass(180)
    expect(instance.arrival.verdict.state).toBe('unreachable')
    outside.isProxyUp = true
    await pass(60)

    expect(instance.listGaps()).toEqual([['not-arriving', between(60, 120 + offset), between(300 + offset, 316 + offset)]])
    const records = (await Array.fromAsync(store.readStream('coverage'))).filter(({ type }) => type === 'GapObserved')
    expect(new Set(records.map(({ data }) => data.cause))).toEqual(new Set(['rejecting']))
  })

  it('covers the whole outage if it begins during a slow response and ends during a slow request', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    outside.responseMs = 5_000
    await pass(62)
    expect(outside.probes).toBe(1)
    Object.assign(outside, { isProxyUp: false, requestMs: 5_000, responseMs: 0 })
    let brokenFor = 0
    for (; outside.probes < 4; brokenFor += 1) {
      await pass(1)
    }
    await pass(2)
    outside.isProxyUp = true
    await pass(10)

    const repairedAt = 64 + brokenFor
    expect(instance.listGaps()).toEqual([['not-arriving', between(60, 62), between(repairedAt, repairedAt + 5)]])
  })

  it('finds the first outage of a service that has never been quiet', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(900)
    expect(outside.probes).toBe(1)
    outside.isProxyUp = false
    await pass(90)
    expect(instance.listGaps()).toEqual([['not-arriving', 900, Infinity]])
  })

  it('causes no gap if it fails only once', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await pass(90)
    outside.isProxyUp = false
    await pass(35)
    outside.isProxyUp = true
    await pass(20)
    expect([outside.probes, instance.listGaps()]).toEqual([3, []])
  })

  it('causes no gap until it has succeeded once', async () => {
    const { start, outside } = simulate()
    outside.isProxyUp = false
    const instance = await start()
    await pass(hour)
    expect(instance.listGaps()).toEqual([])
  })

  it('causes no gap while another instance receives callbacks', async () => {
    const { start, outside } = simulate({ isShared: true })
    const [idle, busy] = [await start(), await start()]
    await pass(120)
    outside.isProxyUp = false
    await busy.receiveFor(600)
    expect(idle.listGaps()).toEqual([])
  })
})

describe("the vendor's configuration", () => {
  it.each([{ token: 'other' }, { token: undefined }, { url: undefined }, { url: mirrorConfig.url }])(
    'is a gap that no probe ends, until the vendor has applied the repair of %o',
    async (change) => {
      const { start, outside } = simulate()
      const instance = await start()
      await pass(600)
      outside.config = { ...correctConfig, ...change }
      await pass(600)
      outside.config = correctConfig
      await pass(600)
      expect(instance.listGaps()).toEqual([['not-arriving', between(585, 600), between(1320, 1336)]])
    },
  )

  it('is a gap for a missing command, which only that command ends', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(600)
    outside.config = { ...correctConfig, commands: commands.slice(0, -1) }
    await instance.receiveFor(600)
    outside.config = correctConfig
    await instance.receiveFor(30)
    instance.receive(commands.at(-1))
    expect(instance.listGaps()).toEqual([['not-arriving', between(585, 600), 1230]])
  })

  it('is a gap for a wrong token, although callbacks arrived while the vendor applied it', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(600)
    outside.config = { ...correctConfig, token: 'other' }
    await instance.receiveFor(120)
    await pass(60)
    expect(instance.listGaps()).toEqual([['not-arriving', between(600, 720), Infinity]])
  })

  it('saves the proof of a mirror at once, because doctor reads it from the instance file', async () => {
    const { tracker, receive } = await simulate({ config: mirrorConfig }).start()
    const savedProofs = []
    vi.mocked(tracker.save).mockImplementation(async () => void savedProofs.push(tracker.arrival.state.proofs))
    await pass(2)
    receive()
    await pass(2)

    expect(savedProofs).toEqual([expect.arrayContaining([findConfigFaults(mirrorConfig, requirements)[0].id])])
  })

  it('is no gap for a mirror, even after quiet periods and restarts, until the URL changes again', async () => {
    const { start, outside } = simulate({ config: mirrorConfig })
    const first = await start()
    await pass(hour)
    await first.receiveFor(10)
    await pass(hour)
    await first.stop()
    const second = await start()
    await pass(hour)
    expect([second.listGaps(), second.arrival.verdict.outage]).toEqual([[], undefined])

    outside.config = { ...mirrorConfig, url: 'https://elsewhere.test' }
    await pass(20)
    expect(second.listGaps()).toEqual([['not-arriving', between(3 * hour - 5, 3 * hour + 10), Infinity]])
  })

  it('is a gap for a wrong URL, although steady callbacks continued while the vendor applied it', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(900)
    outside.config = mirrorConfig
    await instance.receiveFor(140)
    await pass(80)
    expect([instance.listGaps().at(-1), instance.arrival.verdict.state]).toEqual([['not-arriving', 1040, Infinity], 'other-address'])
  })

  it.each([
    ['steady callbacks that outlast the delay', 900, 200],
    ['one callback on a quiet service', 10, 10],
  ])('is no gap for a mirror that replaces the correct URL, after %s', async (_, secondsBefore, secondsAfter) => {
    const { start, outside } = simulate()
    const instance = await start()
    await pass(900 - secondsBefore)
    await instance.receiveFor(secondsBefore)
    outside.config = mirrorConfig
    await pass(20)
    await instance.receiveFor(10)
    await pass(5)
    expect(instance.arrival.verdict.outage).toBeUndefined()
    await instance.receiveFor(secondsAfter - 10)
    await pass(600)
    expect(instance.listGaps()).toEqual([])
  })

  it('is no gap if a new installation is connected right after its start', async () => {
    const { start, outside } = simulate({ config: { ...correctConfig, url: undefined } })
    const instance = await start()
    await pass(5)
    outside.config = correctConfig
    await pass(30)
    expect(instance.listGaps()).toEqual([])
  })

  it("keeps the gap before a mirror's first callback if reconciliation found a loss", async () => {
    const { start, outside } = simulate({ config: mirrorConfig })
    const instance = await start()
    await pass(60)
    outside.lastLossAt = Date.now()
    await instance.receiveFor(10)
    await pass(30)
    expect(instance.listGaps()).toEqual([['not-arriving', 0, 70]])
  })

  it('is a gap if the token changes behind a mirror', async () => {
    const { start, outside } = simulate({ config: mirrorConfig })
    const instance = await start()
    await instance.receiveFor(20)
    await pass(5)
    outside.config = { ...mirrorConfig, token: 'other' }
    await pass(30)
    expect(instance.listGaps()).toEqual([['not-arriving', 20, Infinity]])
  })

  it('keeps the gap of a wrong URL that a mirror repairs later', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(600)
    outside.config = mirrorConfig
    await pass(600)
    await instance.receiveFor(10)
    await pass(600)
    expect(instance.listGaps()).toEqual([['not-arriving', 600, 1210]])
  })
})

it('stores the growing end of an open outage, which is all that release 0.4.0 reads', async () => {
  const { start, store } = simulate({ config: mirrorConfig })
  await start()
  await pass(300)
  const record = (await Array.fromAsync(store.readStream('coverage'))).findLast(({ type }) => type === 'GapObserved')!
  expect(Date.now() - record.data.to).toBeLessThan(60_000)
})

it('reports a rejection as the current outage for five minutes', async () => {
  const { tracker, arrival } = await simulate().start()
  tracker.recordRejection()
  await pass(290)
  expect(arrival.verdict.state).toBe('rejecting')
  await pass(20)
  expect(arrival.verdict.outage).toBeUndefined()
})

describe('a refused signature that another instance accepted', () => {
  it.each([
    ['is no gap', 0, []],
    [
      "is a gap by both clocks if the vendor's clock confirms it",
      90_000,
      [
        ['rejecting', between(69, 70), 101],
        ['rejecting', 160, between(190, 191)],
      ],
    ],
  ])('%s', async (_, clockLeadMs, gaps) => {
    const { start, outside } = simulate({ isShared: true })
    const [accepting, refusing] = [await start(), await start()]
    await pass(100)
    const signedAt = Date.now()
    accepting.tracker.recordSignature(signedAt)
    await pass(90)
    outside.clockLeadMs = clockLeadMs
    refusing.tracker.recordSignature(signedAt, { isRefused: true })
    await pass(20)
    expect(refusing.listGaps()).toEqual(gaps)
  })
})
