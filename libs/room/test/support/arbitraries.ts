import * as fc from 'fast-check'
import type { Fact, RecordedFact } from '../../src/index.js'
import { adminsChanged, created, fact, metadataDeleted, metadataSet, observed, ownerChanged, updated } from './fixtures.js'

const account = fc.constantFrom('anna', 'ben', 'carla')
const info = fc.record(
  {
    roomName: fc.constantFrom('a', 'b', 'c'),
    category: fc.constantFrom([1], [1, 2], []),
    activityStatus: fc.integer({ min: 0, max: 2 }),
    isPublicVisible: fc.boolean(),
  },
  { requiredKeys: [] },
)
const key = fc.constantFrom('k1', 'k2', '__proto__')

const anyFact: fc.Arbitrary<Fact> = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(account, info).map(([owner, attributes]) => created(owner, attributes)) },
  { weight: 4, arbitrary: info.map((attributes) => updated(attributes)) },
  { weight: 4, arbitrary: fc.tuple(account, account).map(([from, to]) => ownerChanged(from, to)) },
  {
    weight: 3,
    arbitrary: fc
      .tuple(fc.constantFrom('DestroyByUser', 'DestroyBySystem', null), fc.option(info, { nil: undefined }))
      .map(([cause, lastInfo]): Fact => ({
        type: 'RoomDestroyed',
        data: { roomId: 'r', cause, ...(lastInfo && { lastInfo: { ...lastInfo, owner: 'x', viewCount: 3 } }) },
      })),
  },
  fc.dictionary(key, fc.constantFrom('1', '2'), { maxKeys: 2 }).map((entries) => metadataSet(entries)),
  fc.array(key, { maxLength: 2 }).map((keys) => metadataDeleted(...keys)),
  fc
    .tuple(fc.constantFrom('add' as const, 'delete' as const), fc.array(account, { maxLength: 2 }))
    .map(([change, admins]) => adminsChanged(change, ...admins)),
  {
    weight: 2,
    arbitrary: fc
      .tuple(fc.boolean(), account, info)
      .map(([exists, owner, attributes]) => (exists ? observed(true, owner, attributes) : observed(false))),
  },
)

/** Event times packed into a few seconds. This produces simultaneous events, re-created rooms, and whole-second creation times. */
const eventTimeMs = fc.oneof(
  fc.integer({ min: 0, max: 3 }).map((s) => s * 1000),
  fc.integer({ min: 0, max: 3500 }),
  fc.constantFrom(300, 301, 1300),
)

type GeneratedFact = readonly [Fact, number, boolean, number]

/** A broadcast that ends with owner changes in the same millisecond, followed by a change after the room is destroyed. */
const tiedEnd: fc.Arbitrary<readonly GeneratedFact[]> = fc
  .tuple(fc.array(fc.tuple(account, account), { minLength: 2, maxLength: 3 }), fc.constantFrom(301, 500), fc.tuple(account, account))
  .map(([tiedChanges, destroyMs, [from, to]]) => [
    ...tiedChanges.map(([before, after], idPrefix): GeneratedFact => [ownerChanged(before, after), 301, false, idPrefix]),
    [{ type: 'RoomDestroyed', data: { roomId: 'r', cause: 'DestroyByUser' } }, destroyMs, false, 0],
    [ownerChanged(from, to), 1000, false, 0],
  ])

/** Generates facts with unique IDs, in recording order. */
export const arbitraryFacts = (options: { maxLength?: number } = {}): fc.Arbitrary<RecordedFact[]> =>
  fc
    .oneof(
      {
        weight: 9,
        arbitrary: fc.array(fc.tuple(anyFact, eventTimeMs, fc.boolean(), fc.integer({ min: 0, max: 9 })), {
          maxLength: options.maxLength ?? 14,
        }),
      },
      tiedEnd,
    )
    .map((generated) =>
      generated.map(([event, ms, isImprecise, idPrefix], revision) => {
        const isWholeSecond = isImprecise && event.type === 'RoomCreated'
        return fact(
          event,
          isWholeSecond ? Math.floor(ms / 1000) * 1000 : ms,
          { timeSource: isWholeSecond ? 'createTime' : isImprecise && idPrefix > 6 ? 'received' : 'eventTime' },
          { revision, id: `${idPrefix}-${revision}` },
        )
      }),
    )

/** Generates a list of facts, and a shuffled copy in which some facts are duplicated. */
export const arbitraryShuffledFacts: fc.Arbitrary<{ once: RecordedFact[]; again: RecordedFact[] }> = arbitraryFacts().chain((once) =>
  fc
    .tuple(fc.shuffledSubarray(once, { minLength: once.length, maxLength: once.length }), fc.subarray(once))
    .chain(([shuffled, duplicates]) => {
      const withDuplicates = [...shuffled, ...duplicates]
      return fc.shuffledSubarray(withDuplicates, { minLength: withDuplicates.length, maxLength: withDuplicates.length })
    })
    .map((again) => ({ once, again })),
)
