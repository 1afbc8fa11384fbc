import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { StoreUnavailableError, StreamPoller } from '#store'
import { appendOk, collect, numberedEvent } from '../../support/store-fixture.js'
import { useEsdbDoubles } from '../support.js'

const { start, openStore } = useEsdbDoubles()

describe.each([undefined, 'prod'])('a stream poller on EventStoreDB with the prefix %s', (prefix) => {
  /** Creates a poller that has already made its initial reads. `poll` resolves to true if it read the stream, and false if it skipped it. */
  const setUp = async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const double = await start()
    const [store, other] = [await openStore(double, { prefix }), await openStore(double, { prefix })]
    const append = (stream: string, data = {}) => appendOk(other, stream, [numberedEvent(0, { data })], 'any')
    await append('room-1')
    await append('room-2')
    const poller = new StreamPoller(store, ['webhooks'])
    const poll = async (): Promise<boolean> => {
      const read = vi.fn<() => Promise<void>>()
      await poller.readIfChanged(read)
      return read.mock.calls.length > 0
    }
    const pollThreeTimes = async () => [await poll(), await poll(), await poll()]
    expect(await pollThreeTimes()).toEqual([true, true, false])
    return { double, store, other, append, poller, poll, pollThreeTimes }
  }

  it('skips its read while only other streams change, but not for more than 10 s', async () => {
    const { append, poll } = await setUp()
    await append('room-1')
    vi.advanceTimersByTime(9_999)
    expect(await poll()).toBe(false)
    vi.advanceTimersByTime(1)
    expect(await poll()).toBe(true)
  })

  it("reads twice after another instance's append, even if that is not the last event", async () => {
    const { append, pollThreeTimes } = await setUp()
    await append('webhooks')
    await append('room-1')
    expect(await pollThreeTimes()).toEqual([true, true, false])
  })

  it("reads after another instance's rewrite", async () => {
    const { other, poll } = await setUp()
    const [before] = await collect(other.readStream('room-1'))
    await other.rewrite([{ before: before!, after: { ...before!, data: {} } }])
    expect(await poll()).toBe(true)
  })

  it('reads after a restore, even if the log has grown past its former end', async () => {
    const { double, append, poll } = await setUp()
    const restore = double.backUp()
    await append('room-1')
    expect(await poll()).toBe(false)
    await restore()
    await append('room-2')
    await append('room-2')
    expect(await poll()).toBe(true)
  })

  it('reads instead of searching a log that has grown a lot', async () => {
    const { append, poll } = await setUp()
    for (let count = 0; count < 12; count += 1) {
      await append('room-1', { text: 'x'.repeat(100_000) })
    }
    expect(await poll()).toBe(true)
  })

  it('repeats a read that has failed', async () => {
    const { poller, poll } = await setUp()
    vi.advanceTimersByTime(10_000)
    await expect(poller.readIfChanged(() => Promise.reject(new Error('failed')))).rejects.toThrow('failed')
    expect(await poll()).toBe(true)
  })

  it('shares one request with the other pollers while the log is quiet', async () => {
    const { double, store, poll } = await setUp()
    const second = new StreamPoller(store, ['coverage'])
    const pollBoth = () => Promise.all([poll(), second.readIfChanged(async () => undefined)])
    await pollBoth()
    const readsBefore = double.calls.countTotal('read')
    await pollBoth()
    expect(double.calls.countTotal('read') - readsBefore).toBe(1)
  })
})

it('fails instead of reporting no change while the server is unavailable', async () => {
  const double = await start()
  const store = await openStore(double, { retryForMs: 100 })
  await double.stop()
  await expect(store.readStreamsVersion(['webhooks'])).rejects.toThrow(StoreUnavailableError)
})
