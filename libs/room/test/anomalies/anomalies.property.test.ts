import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  findRoomAnomalies,
  getAnomalyKey,
  compareAnomalyKeys,
  foldFacts,
  foldRoom,
  isOkFinding,
  summarizeFact,
  buildRoomTimeline,
  type RecordedFact,
} from '../../src/index.js'
import { arbitraryFactsWithActors, findAnomaliesOfKind } from './fixtures.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const lateMs = 60_000
const findAnomalies = (facts: readonly RecordedFact[]) => findRoomAnomalies('r', foldRoom(facts), { lateMs })

const reorderedFacts = arbitraryFactsWithActors.chain((facts) =>
  fc
    .tuple(fc.shuffledSubarray(facts, { minLength: facts.length, maxLength: facts.length }), fc.subarray(facts))
    .map(([shuffled, duplicates]) => ({ facts, order: shuffled, twice: duplicates })),
)

describe('anomaly detection on randomly generated rooms', () => {
  it('finds the same anomalies regardless of input order and duplicates', async () => {
    await fc.assert(
      fc.property(reorderedFacts, ({ facts, order: shuffled, twice: duplicates }) => {
        expect(findAnomalies([...duplicates, ...shuffled])).toEqual(findAnomalies(facts))
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('finds the same anomalies regardless of recording order', async () => {
    await fc.assert(
      fc.property(reorderedFacts, ({ facts, order: shuffled }) => {
        const renumberedFacts = shuffled.map((fact, revision) => ({ ...fact, revision }))
        expect(findAnomalies(renumberedFacts)).toEqual(findAnomalies(facts))
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('returns sorted, unique anomalies that refer to events of the room', async () => {
    await fc.assert(
      fc.property(arbitraryFactsWithActors, (facts) => {
        const anomalies = findAnomalies(facts)
        const ids = new Set(facts.map(({ id }) => id))
        anomalies.slice(1).forEach((next, i) => expect(compareAnomalyKeys(getAnomalyKey(anomalies[i]!), getAnomalyKey(next))).toBe(1))
        for (const { eventIds, occurredAt, recordedAt, roomId } of anomalies) {
          expect(roomId).toBe('r')
          expect(eventIds.length).toBeGreaterThan(0)
          expect(eventIds.filter((id) => !ids.has(id))).toEqual([])
          const anomalousEntry = buildRoomTimeline(facts, summarizeFact).find(({ fact: { id } }) => id === eventIds.at(-1))!
          expect([occurredAt, recordedAt]).toEqual([anomalousEntry.at, anomalousEntry.fact.metadata.recordedAt])
        }
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('reports one anomaly for each new actor, except for the first actor in the room', async () => {
    await fc.assert(
      fc.property(arbitraryFactsWithActors, (facts) => {
        const actors = buildRoomTimeline(facts, summarizeFact)
          .map(({ fact }) => fact.metadata.actor)
          .filter(({ kind }) => kind !== 'system')
          .map(({ kind, id }) => `${kind} ${id}`)
        const reportedActors = findAnomaliesOfKind('operator-new-to-room', facts).map(({ actor }) => `${actor.kind} ${actor.id}`)
        expect(reportedActors.toSorted()).toEqual([...new Set(actors)].slice(1).toSorted())
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('reports exactly the callbacks whose delay exceeds the threshold', async () => {
    await fc.assert(
      fc.property(arbitraryFactsWithActors, fc.constantFrom(0, 59_999, 60_000, 89_999, 90_000), (facts, thresholdMs) => {
        const lateCallbacks = buildRoomTimeline(facts, summarizeFact).flatMap(({ fact: { id, metadata }, at }) =>
          metadata.source === 'callback' && Date.parse(metadata.recordedAt) - Date.parse(at) > thresholdMs ? [{ id }] : [],
        )
        expect(new Set(findAnomaliesOfKind('late-callback', facts, thresholdMs).flatMap(({ eventIds }) => eventIds))).toEqual(
          new Set(lateCallbacks.map(({ id }) => id)),
        )
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })

  it('reports changes made after a room is destroyed, without applying them to the room', async () => {
    await fc.assert(
      fc.property(arbitraryFactsWithActors, (facts) => {
        const changes = findAnomaliesOfKind('changed-after-destroy', facts)
        const anomalousIds = new Set(changes.map(({ eventIds }) => eventIds.at(-1)))
        const entriesAfterDestroy = buildRoomTimeline(facts, summarizeFact).filter(
          ({ fact, afterDestroy }) => afterDestroy && fact.type !== 'RoomDestroyed',
        )
        for (const { fact } of entriesAfterDestroy) {
          // An OK is dated by the response, so it is no activity in the destroyed room.
          expect(anomalousIds.has(fact.id)).toBe(!isOkFinding(fact.metadata))
        }
        // Removing these events must not change the room's state. `RoomObserved` events stay, because they start a new broadcast.
        const remainingFacts = facts.filter(({ id, type }) => !anomalousIds.has(id) || type === 'RoomObserved')
        expect(foldFacts(remainingFacts).life).toEqual(foldFacts(facts).life)
        for (const { occurredAt, destroyedAt } of changes) {
          expect(occurredAt >= destroyedAt.slice(0, 19)).toBe(true)
        }
      }),
      { numRuns: scaleCaseCount(300) },
    )
  })
})
