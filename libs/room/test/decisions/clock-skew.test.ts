import { describe, expect, it } from 'vitest'
import { decideObservation, foldRoom, needsRepeatReconciliation } from '../../src/index.js'
import {
  accepted,
  at,
  created,
  destroyed,
  fact,
  buildObservation,
  observed,
  ownerChanged,
  requested,
  updated,
} from '../support/fixtures.js'

/** Builds a fact that occurred at `ms` by the vendor's clock and was recorded at `recordedMs` by ours. */
const receivedFact = (event: Parameters<typeof fact>[0], ms: number, recordedMs: number, id?: string) =>
  fact(event, ms, { recordedAt: at(recordedMs) }, id === undefined ? {} : { id })

describe("reconciliation, when the vendor's clock is behind", () => {
  const buildCheckedRoom = () => [
    receivedFact(created('anna', { roomName: 'a' }), 0, 10),
    receivedFact(observed(true, 'anna', { roomName: 'a' }), 10_000, 10_050),
  ]

  it.each([
    ['a different owner', ownerChanged('anna', 'ben'), 9500, true],
    ['a different owner in the same millisecond', ownerChanged('anna', 'ben'), 10_000, true],
    ['a different field value', updated({ roomName: 'b' }), 9500, true],
    ['a destroy', destroyed(), 9500, true],
    ['the owner that the check saw', ownerChanged('eva', 'anna'), 9500, false],
    ['the field value that the check saw', updated({ roomName: 'a' }), 9500, false],
    ['a field that the check did not include', updated({ category: [1] }), 9500, false],
    ['an owner change long before the check', ownerChanged('anna', 'ben'), 4000, false],
    ['an owner change after the check', ownerChanged('anna', 'ben'), 10_500, false],
  ])('decides whether another check is needed when a later callback reports %s', (_, event, ms, expected) => {
    expect(needsRepeatReconciliation(foldRoom([...buildCheckedRoom(), receivedFact(event, ms, 10_600, 'told')]), 'told')).toBe(expected)
  })

  it('does not require a second check if the callback was recorded before the first check', () => {
    const [creation, ownerChange] = [receivedFact(created('anna'), 0, 10), receivedFact(ownerChanged('anna', 'ben'), 9500, 9600, 'told')]
    expect(
      needsRepeatReconciliation(foldRoom([creation, ownerChange, receivedFact(observed(true, 'carla'), 10_000, 10_050)]), 'told'),
    ).toBe(false)
    expect(needsRepeatReconciliation(foldRoom([creation]), 'unheard of')).toBe(false)
  })

  it.each([
    ['a different owner', ownerChanged('anna', 'ben'), { owner: 'anna' }],
    ['a different field value', updated({ roomName: 'b' }), { owner: 'anna', info: { roomName: 'a' } }],
    ['a destroy', destroyed(), { owner: 'anna' }],
  ])('leaves the operation pending if a callback reports %s while the check is in flight', (_, event, response) => {
    const events = [
      receivedFact(created('anna', { roomName: 'a' }), 0, 10),
      requested('RoomUpdateRequested', 'op', { notice: 'n' }, 500),
      accepted('op', 600),
    ]
    const observation = buildObservation({ ...response, operationId: 'op' }, 10_000)
    expect(decideObservation(foldRoom([...events, receivedFact(event, 9800, 10_020)]), observation)).toEqual([])
    expect(decideObservation(foldRoom([...events, receivedFact(event, 9800, 9900)]), observation)).not.toEqual([])
  })
})
