import { describe, expect, it } from 'vitest'
import {
  buildBroadcasts,
  buildSegmentTimeline,
  compactRoom,
  continueLife,
  createFirstSnapshot,
  evolveRoom,
  findExpiredRoomLives,
  foldFacts,
  foldRoom,
  initialLifecycle,
  splitIntoSegments,
} from '../../src/index.js'
import { at, created, destroyed, observed, ownerChanged, updated } from '../support/fixtures.js'
import { start, transfer, takeDown, resolve, receive, receiveAll, listBroadcasts, listOwners, exact } from '../support/ok-findings.js'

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
    const room = compactRoom(foldRoom(listFacts()), { min: 1, max: 2 })
    const buildLife = (timeline) => continueLife(timeline, room.snapshot)

    expect(foldFacts(room.facts, room, { buildLife }).life).toMatchObject({ life: 2, owner: 'anna' })
  })

  it('stays with its callback if the timeline is split as the facts come in', () => {
    const facts = numberEvents([
      start(),
      ownerChanged('anna', 'ben').at(9_900, { operationId: 'op' }),
      ownerChanged('ben', 'carla').at(9_930),
      observed(true, 'ben').at(10_100, okMetadata),
    ])
    const { tail } = splitIntoSegments(
      { snapshot: createFirstSnapshot(initialLifecycle), facts: facts.slice(0, -1), calls: [] },
      1,
      at(9_930),
    )
    const placed = buildSegmentTimeline(tail.snapshot, [...tail.facts, facts.at(-1)])

    expect(placed.map(({ summary }) => summary.to)).toEqual(['anna', 'ben', 'ben', 'carla'])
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
