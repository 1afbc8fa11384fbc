import { describe, expect, it } from 'vitest'
import { buildRoomTimeline, decideLivesBetweenDestroys, decideVendorEvents, foldRoom, summarizeFact } from '../../src/index.js'
import { accepted, append, at, created, destroyed, ownerChanged, requested, updated } from '../support/fixtures.js'

let idCount = 0
const receive = (state, ...callbacks) => {
  const batch = callbacks.map(([{ type, data }, ms, details]) => ({
    id: `callback ${ms}`,
    fact: { type, data },
    occurredAt: at(ms),
    timeSource: 'eventTime',
    source: 'callback',
    actor: { kind: 'account', id: 'anna' },
    ours: false,
    ...details,
  }))
  const events = decideVendorEvents(state, batch).flat()
  return append(state, [...decideLivesBetweenDestroys(state, events, () => `start ${(idCount += 1)}`), ...events], 200_000)
}
const receiveInTurn = (callbacks) => callbacks.reduce((state, callback) => receive(state, callback), foldRoom([created('anna').at(0)]))

/** Returns the life of each callback in the order of time, or 0 for one that has no effect. */
const listLives = ({ facts }) =>
  buildRoomTimeline(facts, summarizeFact)
    .filter(({ summary }) => summary.source === 'callback')
    .map(({ life, afterDestroy }) => (afterDestroy ? 0 : life))

const [end, edit, secondEnd] = [
  [destroyed(), 10_000],
  [updated({ roomName: 'b' }), 14_000],
  [destroyed(), 18_000],
]

describe('two destroy callbacks without a create between them', () => {
  it.each([
    [[end, edit, secondEnd]],
    [[end, secondEnd, edit]],
    [[edit, end, secondEnd]],
    [[edit, secondEnd, end]],
    [[secondEnd, end, edit]],
    [[secondEnd, edit, end]],
  ])('enclose a life in any order of arrival (%#)', (callbacks) => {
    expect(listLives(receiveInTurn(callbacks))).toEqual([1, 1, 2, 2])
  })

  it('enclose a life in one batch', () => {
    expect(listLives(receive(foldRoom([created('anna').at(0)]), end, edit, secondEnd, [destroyed(), 30_000]))).toEqual([1, 1, 2, 2, 3])
  })

  it('are one end if they are at most 5 s apart', () => {
    expect(listLives(receiveInTurn([end, [destroyed(), 15_000]]))).toEqual([1, 1, 0])
  })

  it('leave no further life if the create arrives after all', () => {
    expect(listLives(receiveInTurn([end, edit, secondEnd, [created('ben'), 12_000]]))).toEqual([1, 1, 2, 2, 2])
  })

  it('leave no further life before the create if an OK of the earlier life is dated between them', () => {
    const ok = updated({ roomName: 'b' }).at(10_050, { source: 'reconciliation', timeSource: 'received', operationId: 'op' })
    const enclosed = receive(foldRoom([created('anna').at(0), ok]), end, secondEnd)

    expect(listLives(receive(enclosed, [created('ben'), 12_000]))).toEqual([1, 1, 2, 2])
  })

  it('keep the life that an OK has shown when its callback replaces that OK', () => {
    const calls = [requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 16_000), accepted('op', 16_100)]
    const ok = ownerChanged('anna', 'ben').at(16_100, { source: 'reconciliation', timeSource: 'received', operationId: 'op' })
    const enclosed = receive(foldRoom([created('anna').at(0), ...calls, ok]), end, secondEnd)

    expect(listLives(receive(enclosed, [ownerChanged('anna', 'ben'), 16_050, { ours: true }]))).toEqual([1, 1, 2, 2])
  })

  it('keep their numbers if both were stored without a life', () => {
    const stored = foldRoom([created('anna').at(0), destroyed().at(10_000), destroyed().at(18_000)])
    expect(listLives(receive(stored, edit, [created('ben'), 100_000]))).toEqual([1, 1, 0, 0, 2])
  })
})

describe('a destroy callback after a check has ended the life', () => {
  const check = destroyed(null).at(10_000, { source: 'reconciliation', timeSource: 'observed', recordedAt: at(12_000) })

  it.each([
    ['ends another life if it follows the check by over 5 s', 17_001, {}, [1, 2]],
    ['reports the same end within 5 s', 17_000, {}, [1, 0]],
    ["reports the same end if the vendor's clock explains its time", 20_000, { clockOffsetMs: 3_000 }, [1, 0]],
    ['reports the same end if it is imported', 20_000, { callback: { receivedFrom: 'import' } }, [1, 0]],
  ])('%s', (_, ms, details, lives) => {
    expect(listLives(receive(foldRoom([created('anna').at(0), check]), [destroyed(), ms, details]))).toEqual(lives)
  })
})
