import { describe, expect, it } from 'vitest'
import {
  buildRecentBroadcasts,
  compactRoom,
  evolveCachedRoom,
  evolveRoom,
  findNewAnomalies,
  findOutsideActors,
  findRoomAnomalies,
  foldRoom,
  getOwnerTrailItems,
  getReportedValues,
  readHistory,
  selectOwnerChanges,
  toOwnerTrailEntry,
} from '../../src/index.js'
import { accepted, at, created, destroyed, observed, ownerChanged, recorded, requested, updated } from '../support/fixtures.js'

const options = { lateMs: 60_000 }
const by = (id: string, more = {}) => ({ actor: { kind: 'account', id }, ...more }) as const
const listOutsiders = (room) =>
  findRoomAnomalies('r', room, options).flatMap(({ kind, actor }) => (kind === 'outside-action' ? actor.id : []))

describe('a callback that is linked to a command, which the vendor then rejects', () => {
  const before = foldRoom([
    created('anna').at(0),
    requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1_000),
    ownerChanged('anna', 'ben').at(1_010, by('administrator', { operationId: 'op', attribution: 'unique' })),
  ])
  const rejection = { type: 'RequestRejected', data: { operationId: 'op', vendor: { errorCode: 100002 } } } as const
  const after = evolveRoom(before, [recorded(rejection, { source: 'command', occurredAt: at(1_020) })])

  it('becomes an outside action in the trail and among the anomalies', () => {
    expect([before, after].map((room) => getOwnerTrailItems(room)[1].initiator)).toEqual(['command', 'other'])
    expect([before, after].map(listOutsiders)).toEqual([[], ['administrator']])
    expect([before, after].map((room) => findOutsideActors(room, () => true))).toEqual([[], ['administrator']])
    expect(findNewAnomalies('r', before, after, options)).toBeUndefined()
  })
})

it('lists an imported outside action, but does not count it', () => {
  const room = foldRoom([created('anna').at(0), destroyed().at(1_000, by('mallory', { callback: { receivedFrom: 'import' } }))])

  expect(listOutsiders(room)).toEqual(['mallory'])
  expect(findOutsideActors(room, () => true)).toEqual([])
})

it.each([
  ['anna', false],
  ['moderator', true],
])('knows after compaction whether a transfer on behalf of %s was a takeover', (onBehalfOf, isTakedown) => {
  const events = [created('anna').at(0), requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1_000), accepted('op', 1_005)]
  events[1].data.requestedBy = { kind: 'apiKey', id: 'dashboard', onBehalfOf }
  const room = foldRoom([
    ...events,
    ownerChanged('anna', 'ben').at(1_010, by('administrator', { operationId: 'op', attribution: 'unique' })),
    ...Array.from({ length: 100 }, (_, index) => updated({ notice: `${index}` }).at(10_000 + 1_000 * index, by('ben'))),
  ])
  const end = destroyed().at(200_000, by('ben'))

  expect(compactRoom(room).operations).toEqual([])
  for (const state of [room, compactRoom(room)]) {
    expect(buildRecentBroadcasts('r', evolveCachedRoom(state, [end]))).toMatchObject([{ isTakedown, ending: { kind: 'owner' } }])
  }
})

it('words an owner that only the OK to a rejected command showed as possible', () => {
  const finding = { source: 'reconciliation', actor: { kind: 'system', id: 'room-ledger' } } as const
  const room = foldRoom([
    created('anna').at(0),
    observed(true, 'neo').at(10_000, { ...finding, timeSource: 'received', operationId: 'op', attribution: 'ambiguous' }),
    observed(true, 'anna').at(40_000, { ...finding, timeSource: 'observed' }),
  ])
  const history = readHistory(room.facts.map((fact) => ({ ...toOwnerTrailEntry(fact), values: getReportedValues(fact) })))

  expect(getOwnerTrailItems(room).map(({ possible }) => possible)).toEqual([undefined, true, undefined])
  expect(selectOwnerChanges(getOwnerTrailItems(room)).map(({ possible }) => possible)).toEqual([true, true])
  expect(history.slice(1)).toMatchObject([{ possible: true, changes: [{ before: 'anna', after: 'neo' }] }, { changes: [] }])
})
