import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  buildSegmentTimeline,
  compactRoom,
  computeRoomFlags,
  createFirstSnapshot,
  decideLivesBetweenDestroys,
  decideResolution,
  decideVendorEvent,
  evolveRoom,
  findExpiredRoomLives,
  findOwnerAt,
  findRoomAnomalies,
  findUnreportedChanges,
  foldFacts,
  foldRoom,
  getConfirmation,
  getOwnerTrailItems,
  getRoomStateAsOf,
  initialLifecycle,
  isDoubtfulOperation,
  readHistory,
  splitIntoSegments,
} from '../../src/index.js'
import {
  accepted,
  append,
  at,
  buildObservation,
  created,
  destroyed,
  getOperation,
  observed,
  ownerChanged,
  requested,
  toHistoryEntry,
  updated,
} from '../support/fixtures.js'

const start = () => created('anna', { roomName: 'a' }).at(0)
const command = (type, id, parameters, ms) => [requested(type, id, parameters, ms), accepted(id, ms + 100)]
const transfer = (id, newOwner, ms) => command('OwnerChangeRequested', id, { newOwner }, ms)
const rename = (id, roomName, ms) => command('RoomUpdateRequested', id, { roomName }, ms)
const takeDown = (id, ms) => command('RoomDestructionRequested', id, {}, ms)

const resolve = (state, operationId, read, ms = 40_000) => {
  const options = { lateExecutionMs: 5_000, wasContradictedBefore: true, rejectionEventId: `rejection of ${operationId}` }
  const observation = buildObservation({ ...read, operationId }, ms)
  return append(state, decideResolution(state, getOperation(state, operationId), observation, options), ms + 50)
}

const receive = (state, { type, data }, ms, { ours = true } = {}) => {
  const callback = { id: `callback ${ms}`, fact: { type, data }, occurredAt: at(ms), timeSource: 'eventTime', source: 'callback', ours }
  return append(state, decideVendorEvent(state, { ...callback, actor: { kind: 'apiClient', id: 'administrator' } }), 100_000)
}

const receiveAll = (state, callbacks) => callbacks.reduce((current, [callback, ms]) => receive(current, callback, ms), state)
const listBroadcasts = (state) => buildBroadcasts('r', state).map(({ startedAt, endedAt, uncertain }) => [startedAt, endedAt, uncertain])
const listOwners = (state) => getOwnerTrailItems(state).map(({ life, to }) => `${life} ${to}`)
const exact = (from, to) => [at(from), to === undefined ? null : at(to), false]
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

describe('an OK near the start or the end of a life, whose callbacks arrive after the check', () => {
  const firstLife = () => [start(), destroyed().at(2_000)]
  const liveRoom = { owner: 'ben', createdAt: at(10_000) }

  it.each([
    ['is live', liveRoom, 0, [], undefined],
    ['has ended', { exists: false }, 0, [[destroyed(), 20_000]], 20_000],
    ["is live, and the vendor's clock is ahead", liveRoom, 400, [], undefined],
  ])('adds no broadcast before the create if the room %s', (_, read, leadMs, end, endedAt) => {
    const checked = resolve(foldRoom([...firstLife(), ...transfer('op', 'ben', 10_500)]), 'op', read)
    const state = receiveAll(checked, [[created('anna'), 10_400 + leadMs], [ownerChanged('anna', 'ben'), 10_550 + leadMs], ...end])

    expect(listBroadcasts(state)).toEqual([exact(0, 2_000), exact(10_400 + leadMs, endedAt)])
    expect(listOwners(state)).toEqual(['1 anna', '2 anna', '2 ben'])
  })

  it("adds no broadcast before a room's first create", () => {
    const checked = resolve(foldRoom(transfer('op', 'ben', 10_500)), 'op', { exists: false })
    const state = receiveAll(checked, [
      [created('anna'), 10_800],
      [ownerChanged('anna', 'ben'), 10_950],
      [destroyed(), 20_000],
    ])

    expect(listBroadcasts(state)).toEqual([exact(10_800, 20_000)])
  })

  it('adds no broadcast if the create is the newest fact when it arrives', () => {
    const lifeStart = observed(true).at(9_000, { source: 'reconciliation', timeSource: 'received' })

    expect(receive(foldRoom([...firstLife(), lifeStart]), created('anna'), 10_400, { ours: false }).life.life).toBe(2)
  })

  it('keeps a broadcast that the next create follows later', () => {
    const checked = resolve(foldRoom([...firstLife(), ...transfer('op', 'ben', 10_500)]), 'op', { exists: false })

    expect(listOwners(receive(checked, created('anna'), 12_100))).toEqual(['1 anna', '2 ben', '3 anna'])
  })

  it('adds no broadcast if the room was ended and opened again within one second', () => {
    const checked = resolve(foldRoom([start(), ...transfer('op', 'ben', 11_200)]), 'op', { ...liveRoom, recordedCreateTime: at(0) })
    const state = receiveAll(checked, [
      [destroyed(), 10_200],
      [created('anna'), 10_700],
      [ownerChanged('anna', 'ben'), 11_250],
    ])

    expect(listBroadcasts(state)).toEqual([exact(0, 10_200), exact(10_700)])
    expect(listOwners(state)).toEqual(['1 anna', '2 anna', '2 ben'])
  })

  it('adds no broadcast and no anomaly if the room ended before the response came', () => {
    const checked = resolve(foldRoom(transfer('op', 'ben', 10_500)), 'op', { exists: false })
    const state = receiveAll(checked, [
      [created('anna'), 0],
      [ownerChanged('anna', 'ben'), 10_520],
      [destroyed(), 10_560],
    ])

    expect(listBroadcasts(state)).toEqual([exact(0, 10_560)])
    expect(findRoomAnomalies('r', state, { lateMs: Infinity }).map(({ kind }) => kind)).not.toContain('changed-after-destroy')
    expect(computeRoomFlags(state)).not.toContain('anomaly')
  })
})

describe('an OK from a reopened room, if the end of the earlier life arrives after the check', () => {
  const check = (events) => resolve(foldRoom([...events, ...transfer('op', 'ben', 10_000)]), 'op', { exists: false })

  it.each([
    ['had the earlier life as open', () => check([start()])],
    ['did not know the room', () => receive(check([]), created('anna'), 0)],
  ])('shows its broadcast if the ledger %s', (_, getChecked) => {
    const state = receive(getChecked(), destroyed(), 2_000)

    expect(listBroadcasts(state)).toEqual([exact(0, 2_000), [null, null, true]])
    expect(listOwners(state)).toEqual(['1 anna', '2 ben'])
  })

  it('adds no broadcast before a create that closely follows', () => {
    const state = receiveAll(check([start()]), [
      [destroyed(), 2_000],
      [created('anna'), 10_400],
      [destroyed(), 20_000],
    ])

    expect(listBroadcasts(state)).toEqual([exact(0, 2_000), exact(10_400, 20_000)])
  })

  it('keeps the earlier callbacks of its broadcast', () => {
    const events = [start(), ownerChanged('anna', 'carla').at(12_000), ...transfer('op', 'ben', 100_000), destroyed().at(105_000)]
    const state = receive(resolve(foldRoom(events), 'op', { exists: false }, 130_000), destroyed(), 2_000)

    expect(listOwners(state)).toEqual(['1 anna', '2 anna', '2 carla', '2 ben'])
  })

  it.each([
    ['an OK from the earlier life', () => [ownerChanged('anna', 'carla').at(2_100, { source: 'reconciliation', timeSource: 'received' })]],
    ['a callback that precedes a check without a room', () => [ownerChanged('anna', 'carla').at(2_100), observed(false).at(3_000)]],
  ])('does not take over %s', (_, listEarlierFacts) => {
    const state = evolveRoom(check([start()]), [destroyed().at(2_000), ...listEarlierFacts()])

    expect(listOwners(state)).toEqual(['1 anna', '2 ben'])
  })

  it('numbers the lives as the verifier does, which reads no update callback', () => {
    const checked = resolve(foldRoom(rename('op', 'b', 10_000)), 'op', { exists: false })
    const { facts } = receiveAll(checked, [
      [created('anna'), 0],
      [destroyed(), 2_000],
      [updated({ roomName: 'b' }), 10_050],
      [created('ben'), 60_000],
    ])

    expect(listOwners({ facts: facts.filter(({ type }) => type !== 'RoomUpdated') })).toEqual(listOwners({ facts }))
  })

  it('does not hide the life between two destroys', () => {
    const state = receiveAll(check([]), [
      [created('anna'), 0],
      [destroyed(), 8_000],
    ])
    const { type, data } = destroyed()
    const metadata = { occurredAt: at(20_000), timeSource: 'eventTime', source: 'callback' }
    const events = [{ id: 'second destroy', event: { type, data }, metadata }]
    const lifeStarts = decideLivesBetweenDestroys(state, events, () => 'life start')

    expect(listBroadcasts(append(state, [...lifeStarts, ...events], 100_000))).toEqual([exact(0, 8_000), [null, at(20_000), true]])
  })
})

describe('an OK that is dated in another life than its late callback', () => {
  const reopened = { owner: 'anna', createdAt: at(10_000), recordedCreateTime: at(0) }
  const okMetadata = { source: 'reconciliation', timeSource: 'received', operationId: 'op', recordedAt: at(40_000) }
  const numberEvents = (events) => events.map((event, revision) => ({ ...event, revision }))
  /** The OK of the transfer in the first life is dated in the second. */
  const listFacts = () =>
    numberEvents([
      start(),
      ownerChanged('anna', 'ben').at(9_900, { operationId: 'op' }),
      destroyed().at(9_930),
      created('anna').at(9_960),
      updated({ roomName: 'b' }).at(9_980),
      observed(true, 'ben').at(10_100, okMetadata),
    ])

  it("adds no owner to the next broadcast if the vendor's clock is behind", () => {
    const checked = resolve(foldRoom([start(), ...transfer('op', 'ben', 10_300)]), 'op', reopened)
    const state = receiveAll(checked, [
      [ownerChanged('anna', 'ben'), 10_170],
      [destroyed(), 10_220],
      [created('anna'), 10_270],
    ])

    expect(listOwners(state)).toEqual(['1 anna', '1 ben', '2 anna'])
    expect(listBroadcasts(state)).toEqual([exact(0, 10_220), exact(10_270)])
  })

  it("adds no owner to the previous broadcast if the vendor's clock is ahead", () => {
    const checked = foldRoom([start(), ...transfer('op', 'ben', 10_000), ownerChanged('anna', 'ben').at(10_100, okMetadata)])
    const state = receiveAll(checked, [
      [destroyed(), 10_400],
      [created('anna'), 10_500],
      [ownerChanged('anna', 'ben'), 10_600],
    ])

    expect(listOwners(state)).toEqual(['1 anna', '2 anna', '2 ben'])
    expect(listBroadcasts(state)).toEqual([exact(0, 10_400), exact(10_500)])
  })

  it('marks the broadcast that it leaves as recorded anew', () => {
    const state = foldRoom([
      start(),
      ownerChanged('anna', 'ben').at(10_100, okMetadata),
      destroyed().at(10_400),
      created('anna').at(10_500),
      ownerChanged('anna', 'ben').at(10_600, { operationId: 'op', recordedAt: at(100_000) }),
    ])

    expect(buildBroadcasts('r', state)[0].recordedAt).toBe(at(100_000))
  })

  it('stays with its callback if it is appended last', () => {
    expect(foldRoom(listFacts()).life).toMatchObject({ life: 2, owner: 'anna' })
  })

  it('stays with its callback in a compacted room', () => {
    const { facts, snapshot } = compactRoom(foldRoom(listFacts()), { min: 1, max: 2 })

    expect(foldFacts(facts, snapshot).life).toMatchObject({ life: 2, owner: 'anna' })
  })

  it('stays with its callback if the timeline is split as the facts come in', () => {
    const facts = numberEvents([
      start(),
      ownerChanged('anna', 'ben').at(9_900, { operationId: 'op' }),
      ownerChanged('ben', 'carla').at(9_930),
      observed(true, 'ben').at(10_100, okMetadata),
    ])
    const { tail } = splitIntoSegments({ snapshot: createFirstSnapshot(initialLifecycle), facts: facts.slice(0, -1), calls: [] }, 1)
    const placed = buildSegmentTimeline(tail.snapshot, [...tail.facts, facts.at(-1)])

    expect(placed.map(({ summary }) => summary.to)).toEqual(['ben', 'ben', 'carla'])
  })

  it("expires with its callback's broadcast", () => {
    const facts = listFacts()

    expect(findExpiredRoomLives(facts, at(20_000)).eventIds).toContain(facts.at(-1).id)
  })
})

describe('the late callback of a destroy in the second in which the room was opened again', () => {
  const reopened = { owner: 'ben', createdAt: at(10_000), recordedCreateTime: at(0) }
  const restart = () => resolve(foldRoom([start(), ...takeDown('first', 10_100), ...transfer('op', 'ben', 10_600)]), 'op', reopened, 12_000)
  const listLinks = ({ facts }) =>
    facts
      .filter(({ type, metadata }) => type === 'RoomDestroyed' && metadata.source === 'callback')
      .map(({ metadata }) => metadata.operationId)

  it('belongs to its command', () => {
    const state = receive(restart(), destroyed(), 10_150)

    expect(listLinks(state)).toEqual(['first'])
    expect(buildBroadcasts('r', state)[0].ending).toMatchObject({ kind: 'command', operationId: 'first', attribution: 'unique' })
  })

  it('is not exchanged with that of the next destroy', () => {
    const checked = resolve(evolveRoom(restart(), takeDown('second', 14_000)), 'second', { exists: false })

    expect(listLinks(receive(receive(checked, destroyed(), 10_150), destroyed(), 14_050))).toEqual(['first', 'second'])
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

describe("a command that the vendor accepts and ignores, if the room's create callback is lost", () => {
  const read = { owner: 'anna', info: { roomName: 'a' }, createdAt: at(10_000) }
  const commands = [
    ['transfer', (ms) => transfer('op', 'ben', ms)],
    ['rename', (ms) => rename('op', 'b', ms)],
    ['destroy', (ms) => takeDown('op', ms)],
  ]

  it.each(commands)('is rejected if the %s directly follows the create', (_, listEvents) => {
    const events = [...command('RoomCreationRequested', 'create', { owner: 'anna', roomName: 'a' }, 10_200), ...listEvents(10_500)]
    const state = resolve(resolve(foldRoom(events), 'create', read), 'op', read, 41_000)

    expect(getOperation(state, 'op').status).toBe('rejected')
    expect(state.life).toMatchObject({ life: 1, status: 'active', owner: 'anna' })
  })

  it.each(commands)("is rejected if only the estimate of the vendor's clock puts the %s before the create", (_, listEvents) => {
    const state = resolve(foldRoom([start(), destroyed().at(2_000), ...listEvents(9_000)]), 'op', read)

    expect(getOperation(state, 'op').status).toBe('rejected')
  })

  it.each(commands)('cannot be told from one that took effect, if the %s went to an earlier room', (_, listEvents) => {
    const state = resolve(foldRoom([start(), destroyed().at(2_000), ...listEvents(8_000)]), 'op', read)

    expect(getOperation(state, 'op').status).toBe('confirmed')
  })
})
