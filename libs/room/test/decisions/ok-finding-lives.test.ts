import { describe, expect, it } from 'vitest'
import { buildBroadcasts, computeRoomFlags, decideLifeStarts, evolveRoom, findRoomAnomalies, foldRoom } from '../../src/index.js'
import { append, at, created, destroyed, fact, observed, ownerChanged, updated } from '../support/fixtures.js'
import { start, transfer, rename, resolve, receive, receiveAll, listBroadcasts, listOwners, exact } from '../support/ok-findings.js'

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

    expect(listOwners(receive(checked, created('anna'), 12_200))).toEqual(['1 anna', '2 ben', '3 anna'])
  })

  it("follows the start of its life if the vendor's clock is ahead, also for the verifier, which reads no update callback", () => {
    const events = [start(), destroyed().at(8_000), updated({ roomName: 'b' }).at(10_900, { recordedAt: at(10_100) })]
    const { facts } = resolve(foldRoom([...events, ...transfer('op', 'ben', 10_200)]), 'op', { exists: false })

    expect(listOwners({ facts })).toEqual(['1 anna', '2 ben'])
    expect(listOwners({ facts: facts.filter(({ type }) => type !== 'RoomUpdated') })).toEqual(['1 anna', '2 ben'])
  })

  it('takes the earlier callbacks into its broadcast', () => {
    const checked = resolve(foldRoom([...firstLife(), ...transfer('op', 'ben', 80_000)]), 'op', { exists: false }, 90_000)
    const state = evolveRoom(checked, [ownerChanged('anna', 'carla').at(6_000), destroyed().at(85_000)])

    expect(listOwners(state)).toEqual(['1 anna', '2 anna', '2 carla', '2 ben'])
  })

  it('begins no broadcast at an earlier callback if a create closely follows', () => {
    const checked = resolve(
      foldRoom([...firstLife(), updated({ roomName: 'b' }).at(2_100), ...transfer('op', 'ben', 10_500)]),
      'op',
      liveRoom,
    )

    expect(listOwners(receive(checked, created('anna'), 10_400))).toEqual(['1 anna', '2 anna', '2 ben'])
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

  it("adds no broadcast after a destroy that followed the command, if the vendor's clock is behind", () => {
    const events = [start(), ...transfer('first', 'ben', 10_000), ...transfer('second', 'carla', 10_200)]
    const ended = foldRoom([...events, destroyed().at(9_600, { recordedAt: at(10_500) })])
    const state = receiveAll(resolve(resolve(ended, 'first', { exists: false }), 'second', { exists: false }, 41_000), [
      [ownerChanged('anna', 'ben'), 9_150],
      [ownerChanged('ben', 'carla'), 9_350],
    ])

    expect(listBroadcasts(state)).toEqual([exact(0, 9_600)])
    expect(listOwners(state)).toEqual(['1 anna', '1 ben', '1 carla'])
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

    expect(listBroadcasts(state)).toEqual([exact(0, 2_000), [at(10_400), at(20_000), true]])
  })

  it.each([
    [
      'joins the broadcast of a create that follows within 1.5 s, which becomes uncertain',
      11_600,
      ['1 anna', '2 carla', '2 ben'],
      [false, true],
    ],
    ['keeps its broadcast if the create follows later', 11_601, ['1 anna', '2 ben', '3 carla'], [false, true, false]],
  ])('%s', (_, createdMs, owners, marks) => {
    const state = receiveAll(check([start()]), [
      [destroyed(), 2_000],
      [created('carla'), createdMs],
      [destroyed(), 20_000],
    ])

    expect(listOwners(state)).toEqual(owners)
    expect(buildBroadcasts('r', state).map(({ uncertain }) => uncertain)).toEqual(marks)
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

  it.each([
    ['is missing', [], 'reconciliation'],
    ['has arrived', [[updated({ roomName: 'b' }), 10_050]], 'callback'],
  ])('raises one anomaly for an edit whose callback %s', (_, callbacks, source) => {
    const checked = resolve(foldRoom([start(), ...rename('op', 'b', 10_000)]), 'op', { exists: false })
    const state = receiveAll(checked, [[destroyed(), 2_000], ...callbacks])
    const edit = state.facts.find(({ type, metadata }) => type === 'RoomUpdated' && metadata.source === source)
    const anomalies = findRoomAnomalies('r', state, { lateMs: Infinity }).filter(({ kind }) => kind === 'changed-after-destroy')

    expect(anomalies).toMatchObject([{ life: 1, eventIds: ['callback 2000', edit.id] }])
    expect(computeRoomFlags(state)).toContain('anomaly')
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
    const lifeStarts = decideLifeStarts(state, events, () => 'life start')

    expect(listBroadcasts(append(state, [...lifeStarts, ...events], 100_000))).toEqual([exact(0, 8_000), [null, at(20_000), true]])
  })
})

describe("a transfer just after a destroy whose callback arrives during the command's check", () => {
  const endWith = (owner) => ({ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser', lastInfo: { owner } } })
  const buildRoom = (lastOwner) =>
    foldRoom([start(), ...transfer('op', 'ben', 10_600), fact(endWith(lastOwner), 10_000, { recordedAt: at(12_000) })].map(withRevision))
  const withRevision = (event, revision) => ({ ...event, revision })

  it('leaves the ended broadcast to its owner if the reopened room has the new one', () => {
    const state = resolve(buildRoom('anna'), 'op', { owner: 'ben', createdAt: at(10_000), recordedCreateTime: at(0) })

    expect(listOwners(state)).toEqual(['1 anna', '2 ben'])
    expect(listBroadcasts(state)[0]).toEqual(exact(0, 10_000))
  })

  it.each([
    ['it ended with the new owner, who then opened it again', 'ben', { owner: 'ben', createdAt: at(10_000), recordedCreateTime: at(0) }],
    ['it changed hands again, and stayed closed', 'carla', { exists: false }],
  ])('belongs to the ended broadcast if %s', (_, lastOwner, read) => {
    expect(listOwners(resolve(buildRoom(lastOwner), 'op', read)).slice(0, 2)).toEqual(['1 anna', '1 ben'])
  })
})
