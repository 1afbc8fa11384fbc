import { expect, it, onTestFinished, vi } from 'vitest'
import { Continuity } from '#ledger/continuity'
import { erasureRequester, now, openErasureFixture } from '../../../../test/support/fixtures/erasure-fixture.js'
import { runRetention } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { pauseAfterLoss, resumeRetention, SettledCheck } from '../../src/index.js'

const createCheck = (store, { testimony = 'intact', ...probes } = {}) =>
  new SettledCheck(store, Continuity.pausing(store, [async () => testimony], now), probes)

it.each([
  [undefined, {}],
  ['inbox-backlog', { hasInboxBacklog: () => true }],
  ['instance-silent', { hasSilentInstance: async () => true }],
  ['clock-ahead', { isClockAhead: async () => true }],
  ['log-unchecked', { testimony: 'unknown' }],
  ['events-lost', { testimony: { lossId: 'snapshot' } }],
])('empties an old room only if there is no doubt (%s)', async (cause, probes) => {
  const fixture = await openErasureFixture()
  await fixture.recordLife('hall', 'ann')
  const check = createCheck(fixture.store, probes)
  expect(await runRetention(fixture, ['hall'], { check })).toBe(cause ? 0 : 1)
  expect((await check.readStatus()).pauseCause).toBe(cause)
})

it('checks again before each batch', async () => {
  const fixture = await openErasureFixture()
  await fixture.recordLife('hall', 'ann')
  const hasInboxBacklog = vi.fn<() => boolean>(() => true).mockReturnValueOnce(false)
  expect(await runRetention(fixture, ['hall'], { check: createCheck(fixture.store, { hasInboxBacklog }) })).toBe(0)
})

it('waits for an unfinished erasure', async () => {
  const { store, append } = await openErasureFixture()
  await append('erasing', 'ErasureBegun', { erasureId: 'e1', account: 'ann' })
  expect(await createCheck(store).findDoubt()).toBe('rewrite-unfinished')
})

it('lets silent instances delay each run by 24 hours', async () => {
  const { store } = await openErasureFixture()
  const check = createCheck(store, { hasSilentInstance: async () => true })
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const checkAfter = (hours: number) => (vi.setSystemTime(Date.now() + hours * 3_600_000), check.findDoubt())
  expect([await checkAfter(0), await checkAfter(23), await checkAfter(1)]).toEqual(['instance-silent', 'instance-silent', undefined])
  check.endRun()
  expect(await checkAfter(0)).toBe('instance-silent')
})

it('pauses once for each loss', async () => {
  const { store } = await openErasureFixture()
  const reportLoss = (lossId: string) =>
    pauseAfterLoss(store, { cause: 'events-lost', lossId }, now).then(() => createCheck(store).findDoubt())
  expect(await reportLoss('first')).toBe('events-lost')
  await resumeRetention(store, { reason: 'Checked', by: erasureRequester }, now)
  expect([await reportLoss('first'), await reportLoss('second')]).toEqual([undefined, 'events-lost'])
})
