import { expect, it, vi } from 'vitest'
import { AggregateStore, type ReadStreamOptions } from '#store'
import { appendOk, numberedEvent } from '../support/store-fixture.js'
import { useEsdbDoubles } from './support.js'

const doubles = useEsdbDoubles()

it.each<ReadStreamOptions>([{}, { from: 1, limit: 1 }, { direction: 'backwards', limit: 1 }])(
  'includes an event that was still being committed when it caused a conflict, in the read %j',
  async (options) => {
    const double = await doubles.start()
    const store = await doubles.openStore(double)
    await appendOk(store, 's-1', [numberedEvent(0)])
    const commit = double.log.holdCommit()
    const otherAppend = store.append('s-1', [numberedEvent(1)], 0)
    expect(await store.append('s-1', [numberedEvent(2)], 0)).toMatchObject({ ok: false, actual: 1 })
    const reading = Array.fromAsync(store.readStream('s-1', options))
    await expect.poll(() => double.countStreamReads('s')).toBeGreaterThan(0)
    commit()
    await otherAppend
    expect((await reading).at(-1)).toMatchObject({ revision: 1 })
  },
)

it('reports a truncation, and appends after it, if the settings of the stream hide the conflicting events', async () => {
  const store = await doubles.openStore(await doubles.start())
  await appendOk(store, 's-1', [numberedEvent(0), numberedEvent(1)])
  await appendOk(store, '$$s-1', [numberedEvent(0, { type: '$metadata', data: { $tb: 2 } })])
  const onTruncated = vi.fn<() => void>()
  const aggregates = new AggregateStore({ store, initialState: () => 0, evolve: () => 0, onTruncated })
  await aggregates.handle('s-1', () => ({ events: [numberedEvent(2)], result: undefined }))
  expect(onTruncated).toHaveBeenCalledExactlyOnceWith('s-1', 2)
})
