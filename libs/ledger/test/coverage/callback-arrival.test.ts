import { hash } from 'node:crypto'
import { describe, expect, it, vi } from 'vitest'
import { callbackCommands } from '#live-engine'
import { createNonRoomEvent } from '#store'
import { between, hour, mirrorConfig, pass, publicUrl, simulate, withoutCommand } from './arrival-simulator.js'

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
