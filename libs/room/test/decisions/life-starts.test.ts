import { describe, expect, it } from 'vitest'
import { buildRoomTimeline, decideLifeStarts, decideVendorEvents, foldRoom, summarizeFact } from '../../src/index.js'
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
  return append(state, [...decideLifeStarts(state, events, () => `start ${(idCount += 1)}`), ...events], 200_000)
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

  it.each([1, 200, 5_000])('enclose a life if they are only %i ms apart', (ms) => {
    expect(listLives(receiveInTurn([end, [destroyed(), 10_000 + ms]]))).toEqual([1, 1, 2])
  })

  it('leave no life before a late create that follows a change', () => {
    expect(listLives(receiveInTurn([end, edit, secondEnd, [created('ben'), 16_000]]))).toEqual([1, 1, 0, 2, 2])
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
  const window = { after: at(8_500), by: at(11_500) }
  const check = destroyed(null).at(10_000, { source: 'reconciliation', timeSource: 'observed', window })

  it.each([
    ["ends another life if it follows the check's window", 11_501, {}, [1, 2]],
    ["reports the same end within the check's window", 11_500, {}, [1, 1]],
    ['reports the same end if it has no time of its own', 20_000, { timeSource: 'received' }, [1, 0]],
  ])('%s', (_, ms, details, lives) => {
    expect(listLives(receive(foldRoom([created('anna').at(0), check]), [destroyed(), ms, details]))).toEqual(lives)
  })
})
