import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  getRoomStateAsOf,
  foldRoom,
  wasOwnerAt,
  readHistory,
  readOwnerTrail,
  type RecordedFact,
  type PointInTimeFilter,
} from '../../src/index.js'
import { toHistoryEntry, trailEntry } from '../support/fixtures.js'
import { arbitraryLedgers, getQueryTimes } from '../support/ledgers.js'
import { referenceHistory } from '../reference/history.js'
import { referenceOwnerships, referenceTrail } from '../reference/owners.js'
import { referenceRoom } from '../reference/room.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

/** Some deliberately injected bugs appear only with many events, such as bugs in tie-breaking. They took up to 1,900 runs to find. */
const runs = { numRuns: scaleCaseCount(2500) }

/** Generates a ledger, a shuffled copy of its facts with duplicates, and the `at` and `knownAt` of a query. */
const cases = arbitraryLedgers.chain((facts) =>
  fc.record({
    all: fc.constant(facts),
    read: fc
      .tuple(fc.shuffledSubarray(facts, { minLength: facts.length, maxLength: facts.length }), fc.subarray(facts))
      .map(([shuffled, duplicates]) => [...shuffled, ...duplicates]),
    at: fc.option(fc.constantFrom(...getQueryTimes(facts)), { nil: undefined }),
    knownAt: fc.option(fc.constantFrom(...facts.map(({ metadata }) => metadata.recordedAt)), { nil: undefined }),
  }),
)
const filterKnownFacts = (facts: readonly RecordedFact[], { knownAt }: PointInTimeFilter): RecordedFact[] =>
  facts.filter(({ metadata }) => knownAt === undefined || metadata.recordedAt <= knownAt)

const toSortedJson = <T>(items: readonly T[]): string[] => items.map((item) => JSON.stringify(item, sortKeys)).toSorted()
const sortKeys = (_key: string, value: unknown): unknown =>
  value && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : value

describe('a historical query on randomly generated events', () => {
  it('returns the same room and uncertain fields as the reference implementation', async () => {
    await fc.assert(
      fc.property(cases, ({ all, read, at, knownAt }) => {
        const { state, uncertain } = getRoomStateAsOf(foldRoom(read), { at, knownAt })
        const expected = referenceRoom(filterKnownFacts(all, { knownAt }), at)
        expect(state.life === undefined).toBe(expected === undefined)
        if (!expected) {
          return
        }
        const { room, uncertainties } = expected
        const uncertainFields = new Set(uncertainties.map(({ field }) => field))
        const { life, owner, admins, metadata, createdAt, updatedAt, destroyedAt, destroyCause, status, info } = state.life!
        expect({ life, owner, admins, metadata, createdAt, updatedAt, destroyedAt, cause: destroyCause }).toEqual({
          life: room.life,
          owner: room.owner,
          admins: room.admins,
          metadata: room.metadata,
          createdAt: room.createdAt,
          updatedAt: room.updatedAt,
          destroyedAt: room.destroyedAt,
          cause: room.cause,
        })
        // For an uncertain field, the state keeps the last reported value.
        const omitUncertain = (view: object): object =>
          Object.fromEntries(Object.entries(view).filter(([field]) => !uncertainFields.has(field)))
        expect(omitUncertain({ status, ...info })).toEqual(omitUncertain({ status: room.status, ...room.info }))
        expect(Object.keys(info).toSorted()).toEqual(Object.keys(room.info).toSorted())
        expect(toSortedJson(uncertain)).toEqual(toSortedJson(uncertainties))
      }),
      runs,
    )
  })

  it('returns the same owner trail, including gaps and time bounds, as the reference implementation', async () => {
    await fc.assert(
      fc.property(cases, ({ all, read, at, knownAt }) => {
        const trail = readOwnerTrail(new Set(read.map(trailEntry)).values().toArray().filter(createDuplicateFilter()), { at, knownAt })
        const expected = referenceTrail(filterKnownFacts(all, { knownAt }), at)
        const items = trail.items.map(({ life, to, since, sinceWithin, until, untilWithin, link, eventId, late }) => ({
          life,
          to,
          since,
          ...(sinceWithin && { sinceWithin }),
          until,
          ...(untilWithin && { untilWithin }),
          link,
          eventId,
          late,
        }))
        expect(items).toEqual(expected.items)
        expect(trail.gaps).toEqual(expected.gaps)
        expect(trail.continuous).toBe(expected.gaps.length === 0)
      }),
      runs,
    )
  })

  it('reports an owner as certain only if the reference implementation agrees', async () => {
    await fc.assert(
      fc.property(cases, fc.constantFrom('anna', 'ben', 'carla', 'dora'), ({ all, at: queryTime, knownAt }, account) => {
        const at = queryTime ?? all[0]!.metadata.occurredAt
        const { items } = readOwnerTrail(all.map(trailEntry), { at, knownAt })
        const ownedPeriods = items.flatMap((item) => {
          const ownership = wasOwnerAt(item, at)
          return item.to === account && ownership !== 'no' ? [{ life: item.life, eventId: item.eventId, certain: ownership === 'yes' }] : []
        })
        expect(ownedPeriods).toEqual(referenceOwnerships(filterKnownFacts(all, { knownAt }), account, at))
      }),
      runs,
    )
  })

  it('returns the same history as the reference implementation', async () => {
    await fc.assert(
      fc.property(cases, ({ all, at, knownAt }) => {
        const entries = readHistory(all.map(toHistoryEntry), { at, knownAt })
        const actual = entries.map(({ revision, eventId, life, occurredAt, late, afterDestroy, changes }) => ({
          revision,
          eventId,
          life,
          occurredAt,
          late,
          afterDestroy,
          changes: toSortedJson(changes),
        }))
        const expected = referenceHistory(filterKnownFacts(all, { knownAt }), at).map(({ changes, ...entry }) => ({
          ...entry,
          changes: toSortedJson(changes),
        }))
        expect(actual).toEqual(expected)
      }),
      runs,
    )
  })

  it('shows the same owner changes in the room history and the owner trail', async () => {
    await fc.assert(
      fc.property(cases, ({ all, at, knownAt }) => {
        const entries = new Map(readHistory(all.map(toHistoryEntry), { at, knownAt }).map((entry) => [entry.eventId, entry]))
        for (const item of readOwnerTrail(all.map(trailEntry), { at, knownAt }).items.filter(({ link }) => link !== 'inferred')) {
          const entry = entries.get(item.eventId)
          // With `at`, the trail also includes possible owners that only a later check reveals.
          if (!entry) {
            continue
          }
          // The history lists no change if the owner stays the same.
          const { after = item.to } = entry.changes.find(({ field }) => field === 'owner') ?? {}
          expect([entry.life, entry.afterDestroy, entry.occurredAt, after]).toEqual([
            item.life,
            false,
            item.since ?? entry.occurredAt,
            item.to,
          ])
        }
      }),
      runs,
    )
  })
})

const createDuplicateFilter = () => {
  const seenIds = new Set<string>()
  return ({ eventId }: { readonly eventId: string }): boolean => !seenIds.has(eventId) && Boolean(seenIds.add(eventId))
}
