import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  findOwnerAt,
  findUnreportedChanges,
  foldRoom,
  getConfirmation,
  getOwnerTrailItems,
  getRoomStateAsOf,
  isDoubtfulOperation,
  readHistory,
} from '../../src/index.js'
import { accepted, at, destroyed, getOperation, observed, ownerChanged, requested, toHistoryEntry, updated } from '../support/fixtures.js'
import { start, transfer, rename, takeDown, resolve, receive } from '../support/ok-findings.js'

const listTrail = (state) => getOwnerTrailItems(state).map(({ to, link, operationId, attribution }) => [to, link, operationId, attribution])
const listUncertain = (state, ms) => getRoomStateAsOf(state, { at: at(ms) }).uncertain.map(({ field }) => field)
const first = ['anna', 'first', undefined, undefined]

describe('an accepted transfer whose callback is lost', () => {
  it.each([
    ['the room has ended unseen', () => [], { exists: false }],
    ['the room has ended', () => [destroyed().at(15_000)], { exists: false }],
    ['the room is another one by now', () => [], { owner: 'anna', createdAt: at(20_000), recordedCreateTime: at(0) }],
    ['the new owner has passed the room on', () => [ownerChanged('ben', 'carla').at(15_000)], { owner: 'carla' }],
  ])('is in the trail with its probable requester if %s', (_, listLaterFacts, read) => {
    const state = resolve(foldRoom([start(), ...transfer('op', 'ben', 10_000), ...listLaterFacts()]), 'op', read)

    expect(listTrail(state).slice(0, 2)).toEqual([first, ['ben', 'gap', 'op', 'ambiguous']])
    expect(getOwnerTrailItems(state)[1].sinceWithin).toEqual({ after: at(0), by: at(10_100) })
    expect(getConfirmation(getOperation(state, 'op'))).toMatchObject({ attribution: 'ambiguous', unverified: ['newOwner'] })
  })

  it('is stored with the later transfer that undid it, and neither twice', () => {
    const events = [start(), ...transfer('there', 'ben', 10_000), ...transfer('back', 'anna', 14_000)]
    const state = resolve(resolve(foldRoom(events), 'there', { owner: 'anna' }), 'back', { owner: 'anna' }, 44_000)

    expect(listTrail(state)).toEqual([first, ['ben', 'gap', 'there', 'ambiguous'], ['anna', 'gap', 'back', 'ambiguous']])
    expect(state.facts.filter(({ type }) => type === 'OwnerChanged')).toHaveLength(2)
  })

  it("is hidden by a later transfer that only the host's callback shows", () => {
    const events = [
      start(),
      ...transfer('there', 'ben', 10_000),
      ...transfer('back', 'anna', 14_000),
      ownerChanged('anna', 'carla').at(18_000),
    ]
    const state = resolve(resolve(foldRoom(events), 'there', { owner: 'carla' }), 'back', { owner: 'carla' }, 44_000)

    expect(listTrail(state).map(([owner, , operationId]) => [owner, operationId])).toEqual([
      ['anna', undefined],
      ['ben', 'there'],
      ['anna', 'back'],
      ['carla', undefined],
    ])
  })

  it.each([10_050, 11_000])('becomes exact and certain with its callback of %i ms', (ms) => {
    const checked = resolve(foldRoom([start(), ...transfer('op', 'ben', 10_000)]), 'op', { owner: 'ben' })
    const state = receive(checked, ownerChanged('anna', 'ben'), ms)

    expect(listTrail(state)).toEqual([first, ['ben', 'continuous', 'op', 'unique']])
    expect(getOwnerTrailItems(state)[1].since).toBe(at(ms))
    expect(readHistory(state.facts.map(toHistoryEntry)).filter(({ changes }) => changes.some(({ after }) => after === 'ben'))).toHaveLength(
      1,
    )
    expect(getConfirmation(getOperation(state, 'op')).attribution).toBe('unique')
    expect(findUnreportedChanges(state)).toEqual([])
  })

  it("is not replaced by the host's later transfer to the same account", () => {
    const events = [start(), ...transfer('op', 'ben', 10_000), ownerChanged('anna', 'ben').at(20_000)]
    const owners = listTrail(resolve(foldRoom(events), 'op', { owner: 'ben' })).map(([owner]) => owner)
    expect(owners).toEqual(['anna', 'ben', 'anna', 'ben'])
  })

  it('precedes a change that undid it before the slow response came', () => {
    const request = requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 10_000)
    const events = [start(), request, ownerChanged('ben', 'carla').at(11_000), accepted('op', 13_000)]
    const owners = listTrail(resolve(foldRoom(events), 'op', { owner: 'carla' })).map(([owner]) => owner)
    expect(owners).toEqual(['anna', 'ben', 'carla'])
  })

  it('begins a life if the ledger had the room as ended', () => {
    const state = resolve(foldRoom([start(), destroyed().at(2_000), ...transfer('op', 'ben', 10_000)]), 'op', { exists: false })
    expect(getOwnerTrailItems(state).map(({ life, to, operationId }) => [life, to, operationId])).toEqual([
      [1, 'anna', undefined],
      [2, 'ben', 'op'],
    ])
  })
})

describe('an accepted transfer that the room does not show', () => {
  const reject = () => resolve(foldRoom([start(), ...transfer('op', 'ben', 10_000)]), 'op', { owner: 'anna' })

  it('is doubtful, makes the period uncertain, and is no change, no time, and no missing callback', () => {
    const state = reject()

    expect(getOperation(state, 'op')).toMatchObject({ status: 'rejected', cause: 'accepted-but-not-done' })
    expect(isDoubtfulOperation(getOperation(state, 'op'))).toBe(true)
    expect(state.life.owner).toBe('anna')
    expect(listUncertain(state, 12_000)).toEqual(['owner'])
    expect(state.facts.map(({ type }) => type)).toEqual(['RoomCreated', 'RoomObserved', 'RoomObserved'])
    expect(buildBroadcasts('r', state)[0].owners.map(({ account }) => account)).not.toContain('ben')
    expect(findUnreportedChanges(state)).toEqual([])
  })

  it('is confirmed and exact once the lost callbacks arrive', () => {
    const state = receive(receive(reject(), ownerChanged('anna', 'ben'), 10_050), ownerChanged('ben', 'anna'), 20_000, { ours: false })

    expect(getOperation(state, 'op')).toMatchObject({ status: 'confirmed', cause: null })
    expect(listTrail(state)).toEqual([first, ['ben', 'continuous', 'op', 'unique'], ['anna', 'continuous', undefined, undefined]])
  })
})

it('leaves a title uncertain until the next edit if only an OK has shown it', () => {
  const events = [start(), ...rename('op', 'b', 10_000), updated({ roomName: 'c' }).at(20_000)]
  const state = resolve(foldRoom(events), 'op', { owner: 'anna', info: { roomName: 'c' } })

  expect(getOperation(state, 'op')).toMatchObject({ status: 'confirmed', confirmation: { unverified: ['roomName'] } })
  expect([15_000, 25_000].map((ms) => listUncertain(state, ms))).toEqual([['roomName'], []])
})

it('stores no OK for a command that changed nothing, which stays certain', () => {
  const state = resolve(foldRoom([start(), ...rename('op', 'a', 10_000)]), 'op', { owner: 'anna', info: { roomName: 'a' } })

  expect(state.facts.map(({ type, metadata }) => [type, metadata.attribution])).toEqual([
    ['RoomCreated', undefined],
    ['RoomObserved', 'unique'],
  ])
  expect(getConfirmation(getOperation(state, 'op')).attribution).toBe('unique')
})

describe('an accepted destroy whose callback is lost', () => {
  it("makes the status uncertain until someone else's callback ends the room", () => {
    const state = resolve(foldRoom([start(), ...takeDown('op', 10_000), destroyed().at(20_000)]), 'op', { exists: false })

    expect([5_000, 15_000, 25_000].map((ms) => listUncertain(state, ms))).toEqual([[], ['status'], []])
    expect(findOwnerAt(state.facts, { at: at(15_000) })).toMatchObject({ is: 'perhaps-gone', candidates: ['anna'] })
    expect(buildBroadcasts('r', state)).toMatchObject([{ uncertain: true }])
  })

  it('shows that an ended room was open again, and its late callback leaves no further life', () => {
    const checked = resolve(foldRoom([start(), destroyed().at(2_000), ...takeDown('op', 10_000)]), 'op', { exists: false })
    expect(checked.life).toMatchObject({ life: 2, status: 'destroyed' })
    expect(receive(checked, destroyed(), 9_500).life).toMatchObject({ life: 2, destroyedAt: at(9_500) })
  })
})

it('shows the finding of an earlier release as probable', () => {
  const link = { source: 'reconciliation', timeSource: 'observed', operationId: 'op', attribution: 'unique' }
  const state = foldRoom([
    start(),
    ...transfer('op', 'ben', 10_000),
    ownerChanged('anna', 'ben').at(40_000, link),
    observed(true, 'ben').at(40_000, link),
  ])

  expect(listTrail(state)).toEqual([first, ['ben', 'gap', 'op', 'ambiguous']])
  expect(readHistory(state.facts.map(toHistoryEntry))[1].attribution).toBe('ambiguous')
  expect(getConfirmation(getOperation(state, 'op')).attribution).toBe('ambiguous')
})
