import { describe, expect, it, vi } from 'vitest'
import { callbackCommands } from '#live-engine'
import { findConfigFaults, isKnownToWork } from '../../src/coverage/index.js'
import { between, correctConfig, hour, mirrorConfig, pass, requirements, simulate, withoutCommand } from './arrival-simulator.js'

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
