import { hash } from 'node:crypto'
import { describe, expect, it, vi } from 'vitest'
import { callbackCommands } from '#live-engine'
import { createNonRoomEvent } from '#store'
import { findConfigFaults, isKnownToWork } from '../../src/coverage/index.js'
import { commands, correctConfig, mirrorConfig, pass, publicUrl, requirements, simulate } from './arrival-simulator.js'

const hour = 3_600
const withoutCommand = (name: string) => ({ ...correctConfig, commands: commands.filter((command) => command !== name) })

const between = (min: number, max: number) => expect.toSatisfy((value) => min <= value && value <= max, `between ${min} and ${max}`)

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
  it.each([0, 20, 40])('finds an outage that begins %i s into a quiet minute, and stores it', async (offset) => {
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

  it('keeps its gap and reports the outage again if one callback passes a failing proxy', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await pass(90)
    outside.isProxyUp = false
    await pass(200)
    expect(instance.arrival.verdict.state).toBe('unreachable')
    instance.receive()
    await pass(30)
    expect(instance.listGaps()).toEqual([['not-arriving', 60, 290]])

    await pass(60)
    expect(instance.arrival.verdict.state).toBe('unreachable')
    expect(instance.listGaps()).toEqual([['not-arriving', 60, Infinity]])
  })

  it('ends its gap at the first callback after a repair', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await pass(90)
    outside.isProxyUp = false
    await pass(200)
    outside.isProxyUp = true
    instance.receive()
    await pass(600)
    expect(instance.listGaps()).toEqual([['not-arriving', 60, 290]])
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
      expect(instance.listGaps()).toEqual([['not-arriving', between(530, 600), between(1320, 1392)]])
    },
  )

  it('is a gap for a missing command, which only that command ends', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(600)
    outside.config = withoutCommand(callbackCommands.destroyed)
    await instance.receiveFor(600)
    outside.config = correctConfig
    await instance.receiveFor(30)
    instance.receive(callbackCommands.destroyed)
    expect(instance.listGaps()).toEqual([['not-arriving', between(530, 600), 1230]])
  })

  it('is only a warning for a command that is not essential, even if it was enabled before', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(300)
    outside.config = withoutCommand(callbackCommands.metadataDeleted)
    await instance.receiveFor(300)
    expect(instance.listGaps()).toEqual([])
    expect(instance.arrival.verdict).toEqual({
      state: 'commands-missing',
      missingCommands: [callbackCommands.metadataDeleted, 'Live.NeverEnabled'],
    })
  })

  it('reports only the URL if another backend has other commands and another token too', async () => {
    const { start, outside, store } = simulate()
    const instance = await start()
    await instance.receiveFor(300)
    outside.config = { ...mirrorConfig, commands: [], token: 'other' }
    await pass(100)
    const records = (await Array.fromAsync(store.readStream('coverage'))).filter(({ type }) => type === 'GapObserved')
    expect(new Set(records.map(({ data }) => data.outage.part))).toEqual(new Set(['url']))
  })

  it('finds a wrong URL although the token cannot be read', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    outside.config = { ...correctConfig, token: undefined, unreadable: ['token'] }
    await pass(600)
    expect(instance.listGaps()).toEqual([])
    outside.config = { ...outside.config, url: mirrorConfig.url }
    await pass(75)
    expect(instance.arrival.verdict.state).toBe('other-address')
  })

  it('is a gap for a wrong token, although callbacks arrived while the vendor applied it', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(600)
    outside.config = { ...correctConfig, token: 'other' }
    await instance.receiveFor(120)
    await pass(600)
    expect(instance.listGaps()).toEqual([['not-arriving', between(600, 670), Infinity]])
  })

  it('saves at once that a mirror works, because doctor reads it from the instance file', async () => {
    const { tracker, receive } = await simulate({ config: mirrorConfig }).start()
    const savedProofs = []
    vi.mocked(tracker.save).mockImplementation(async () => void savedProofs.push(tracker.arrival.state.proofs))
    await pass(2)
    receive()
    await pass(2)

    expect(isKnownToWork(findConfigFaults(mirrorConfig, requirements)[0], savedProofs.at(-1))).toBe(true)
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
    await pass(75)
    expect(second.listGaps()).toEqual([['not-arriving', between(3 * hour - 60, 3 * hour + 10), Infinity]])
  })

  it('is a gap for a mirror that replaces the correct URL, until a callback arrives three minutes later', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(690)
    outside.config = mirrorConfig
    await instance.receiveFor(180)
    expect(instance.arrival.verdict.outage?.problem).toBe('other-address')
    await instance.receiveFor(90)
    await pass(hour)
    expect(instance.listGaps()).toEqual([['not-arriving', between(690, 760), between(871, 950)]])
  })

  it("is no gap for a switch-over on two instances, but is one if the mirror's URL returns", async () => {
    const { start, outside } = simulate({ config: { ...mirrorConfig, token: '****' }, isShared: true })
    const busy = await start()
    await busy.receiveFor(30)
    const idle = await start()
    await busy.receiveFor(300)
    outside.config = { ...correctConfig, token: '****' }
    await busy.receiveFor(300)
    expect(idle.listGaps()).toEqual([])

    outside.config = { ...mirrorConfig, token: '****' }
    await busy.receiveFor(120)
    await pass(hour)
    expect(idle.listGaps()).toEqual([['not-arriving', between(630, 700), Infinity]])
  })

  it('does not end a gap at a callback that arrived while the vendor applied the wrong URL', async () => {
    const { start, outside } = simulate()
    const instance = await start()
    await instance.receiveFor(600)
    outside.config = mirrorConfig
    await instance.receiveFor(120)
    await pass(600)
    outside.config = correctConfig
    await pass(300)
    expect(instance.listGaps()).toEqual([['not-arriving', between(600, 670), between(1440, 1512)]])
  })

  it.each([correctConfig, mirrorConfig])('is read at most 52 times an hour, with or without an outage: $url', async (config) => {
    const { start, outside } = simulate({ config })
    await start()
    await pass(60)
    outside.readings = 0
    await pass(hour)
    expect(outside.readings).toEqual(between(40, 52))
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
    outside.hasLoss = true
    await instance.receiveFor(10)
    await pass(30)
    expect(instance.listGaps()).toEqual([['not-arriving', 0, 70]])
  })

  it("restores the gap before a mirror's first callback if reconciliation finds a loss in it later", async () => {
    const { start, findLossAfter } = simulate({ config: mirrorConfig })
    const instance = await start()
    await pass(60)
    await instance.receiveFor(30)
    findLossAfter(75)
    await pass(5)
    expect(instance.listGaps()).toEqual([])

    findLossAfter(50)
    await instance.receiveFor(30)

    expect(instance.listGaps()).toEqual([['not-arriving', 0, 70]])
    expect(instance.arrival.verdict.outage).toBeUndefined()
  })

  it('is a gap if the token changes behind a mirror', async () => {
    const { start, outside } = simulate({ config: mirrorConfig })
    const instance = await start()
    await instance.receiveFor(20)
    await pass(5)
    outside.config = { ...mirrorConfig, token: 'other' }
    await pass(75)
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

describe('after an upgrade', () => {
  const toProof = (...subject) => hash('sha256', JSON.stringify(subject), 'base64url').slice(0, 12)
  const record = (store, type, data) => store.append('coverage', [createNonRoomEvent(type, data, new Date().toISOString())], 'any')
  const recordRun = (store, proofs) => {
    const [startedAt, until] = [Date.now() - hour * 1000, Date.now()]
    return record(store, 'RunReported', { id: 'old', instance: 'old', host: 'old', startedAt, until, cleanStop: true, seen: -1, proofs })
  }

  it('leaves a gap withdrawn that release 0.6.0 took for a filtered probe', async () => {
    const { start, store } = simulate()
    const [from, to] = [Date.now() - 600_000, Date.now() - 1_000]
    for (const status of ['open', 'ended', 'withdrawn']) {
      const outage = { part: 'path', problem: 'unreachable', detectedAt: from + 75_000, status }
      await record(store, 'GapObserved', { from, to, cause: 'rejecting', actualCause: 'not-arriving', outage })
    }
    const instance = await start()
    await pass(200)
    expect(instance.listGaps()).toEqual([])
  })

  it.each([
    ['counts a probe that worked under release 0.5.0', [toProof('probe', publicUrl)], 'unreachable'],
    ['counts a probe that release 0.6.0 had silenced', [`path 1 ${toProof('probe', publicUrl)}`, 'path 2 filtered'], 'unreachable'],
    ['ignores a probe that worked only for another URL', [`path 1 ${toProof('probe', 'https://former.test')}`], undefined],
  ])('%s', async (_, proofs, problem) => {
    const { start, store, outside } = simulate()
    await recordRun(store, proofs)
    outside.isProxyUp = false
    const instance = await start()
    await pass(200)
    expect(instance.arrival.verdict.outage?.problem).toBe(problem)
  })

  it('ends the outage of a command that is not essential, so that its gap can be resolved', async () => {
    const { start, store } = simulate({ config: withoutCommand(callbackCommands.metadataDeleted) })
    const [from, to] = [Date.now() - 600_000, Date.now() - 1_000]
    const outage = { part: `command:${callbackCommands.metadataDeleted}`, problem: 'commands-missing', detectedAt: from, status: 'open' }
    await record(store, 'GapObserved', { from, to, cause: 'rejecting', actualCause: 'not-arriving', outage })
    const instance = await start()
    await pass(2)
    expect(instance.listGaps()).toEqual([['not-arriving', -600, 0]])
  })

  it.each([
    ['keeps trusting a mirror', [], undefined],
    ["does not trust a trial's mirror after the switch-over", [toProof('url')], 'other-address'],
  ])('%s', async (_, otherProofs, problem) => {
    const { start, store } = simulate({ config: mirrorConfig })
    await recordRun(store, [toProof('other-address', mirrorConfig.url, true), ...otherProofs])
    const instance = await start()
    await pass(60)
    expect(instance.arrival.verdict.outage?.problem).toBe(problem)
  })
})

it('stores the growing end of an open outage', async () => {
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
