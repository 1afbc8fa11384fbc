import fc from 'fast-check'
import type { Fact, RecordedFact, RoomEventMetadata } from '../src/index.js'
import { adminsChanged, at, created, fact, metadataDeleted, metadataSet, observed, ownerChanged, updated } from './fixtures.js'

/** Names of accounts that often follow from each other, and now and then do not. */
const account = fc.constantFrom('anna', 'ben', 'carla', 'dora')
const info = fc.record(
  { roomName: fc.constantFrom('a', 'b'), category: fc.constantFrom([1], [1, 2]), isPublicVisible: fc.boolean() },
  { requiredKeys: [] },
)
const key = fc.constantFrom('k1', 'k2', '__proto__')

type Drawn = readonly [Fact, Partial<RoomEventMetadata>]
const looked: Partial<RoomEventMetadata> = {
  source: 'reconciliation',
  timeSource: 'observed',
  actor: { kind: 'system', id: 'room-ledger' },
}

const told: fc.Arbitrary<Drawn> = fc
  .oneof(
    { weight: 3, arbitrary: fc.tuple(account, info).map(([owner, said]) => created(owner, said)) },
    info.map((said): Fact => ({ type: 'RoomCreated', data: { roomId: 'r', info: said } })),
    { weight: 3, arbitrary: info.map((said) => updated(said)) },
    {
      weight: 6,
      arbitrary: fc.tuple(fc.option(account, { freq: 8, nil: undefined }), account).map(([from, to]) => ownerChanged(from, to)),
    },
    account.map((to): Fact => ({ type: 'OwnerChanged', data: { roomId: 'r', to } })),
    {
      weight: 3,
      arbitrary: fc
        .tuple(
          fc.constantFrom('DestroyByUser', 'DestroyBySystem'),
          fc.option(account, { nil: undefined }),
          fc.option(info, { nil: undefined }),
        )
        .map(([cause, owner, said]): Fact => ({
          type: 'RoomDestroyed',
          data: { roomId: 'r', cause, ...((owner || said) && { lastInfo: { ...said, ...(owner && { owner }), viewCount: 3 } }) },
        })),
    },
    fc.dictionary(key, fc.constantFrom('1', '2'), { maxKeys: 2 }).map((entries) => metadataSet(entries)),
    fc.array(key, { maxLength: 2 }).map((keys) => metadataDeleted(...keys)),
    fc
      .tuple(fc.constantFrom('add' as const, 'delete' as const), fc.uniqueArray(account, { maxLength: 2 }))
      .map(([change, admins]) => adminsChanged(change, ...admins)),
  )
  .map((event) => [event, {}] as const)

/** What looks at the vendor record: what they found changed, and what they saw. */
const found: fc.Arbitrary<Drawn> = fc
  .oneof(
    fc.tuple(account, info).map(([owner, said]) => observed(true, owner, said)),
    fc.constant(observed(false)),
    fc.tuple(fc.option(account, { freq: 8, nil: undefined }), account).map(([from, to]) => ownerChanged(from, to)),
    info.map((said) => updated(said)),
    fc.constant<Fact>({ type: 'RoomDestroyed', data: { roomId: 'r', cause: null } }),
  )
  .map((event) => [event, looked] as const)

/** A few seconds with many facts, and some long after: ties in one millisecond, many lives, creates known only to the second. */
const moment = fc.oneof(
  fc.integer({ min: 0, max: 4 }).map((s) => s * 1000),
  fc.integer({ min: 0, max: 4500 }),
  fc.constantFrom(300, 301, 1300, 62_000, 180_000),
)
/** So many milliseconds after its first second a ledger begins to be recorded. */
const recordedFrom = 200_000
/** Times that cannot be: seconds taken for milliseconds, the last moment before 2015, an hour ahead, the year 9999; and one that only just can, or no more. */
const wrong = fc.constantFrom(
  '1970-01-21T18:51:46.202Z',
  '2014-12-31T23:59:59.999Z',
  at(3_600_000),
  '9999-12-31T23:59:59.999Z',
  at(recordedFrom + 60_100),
)

/** Times around the 60 s after which a second destroy proves a life whose create was lost. */
const spreadMoment = fc.oneof(
  fc.constantFrom(0, 1000, 60_000, 60_001, 61_000, 61_001, 120_001, 121_002, 182_000),
  fc.integer({ min: 0, max: 190_000 }),
)
const anyFact = fc.oneof({ weight: 4, arbitrary: told }, { weight: 1, arbitrary: found })
const mostlyWithoutCreates = fc.oneof(
  { weight: 6, arbitrary: anyFact.filter(([{ type }]) => type !== 'RoomCreated') },
  { weight: 2, arbitrary: told.filter(([{ type }]) => type === 'RoomDestroyed') },
  { weight: 1, arbitrary: anyFact },
)
const drawFacts = (facts: fc.Arbitrary<Drawn>, times: fc.Arbitrary<number>) =>
  fc.array(fc.tuple(facts, times, fc.nat(19), fc.nat(9), wrong), { minLength: 1, maxLength: 20 })

/** A ledger of up to eight lives, its facts recorded in the order in which they stand: lost (creates too), late, tied, from the future, and looks. */
export const arbitraryLedgers: fc.Arbitrary<RecordedFact[]> = fc
  .oneof({ weight: 2, arbitrary: drawFacts(anyFact, moment) }, { weight: 1, arbitrary: drawFacts(mostlyWithoutCreates, spreadMoment) })
  .map((drawn) =>
    drawn.map(([[event, metadata], ms, kind, tie, impossible], revision) => {
      const byCreateTime = kind < 10 && event.type === 'RoomCreated'
      // The vendor's pages say seconds; milliseconds are read too.
      const toTheSecond = byCreateTime && kind < 8
      const timed: Partial<RoomEventMetadata> = {
        recordedAt: at(recordedFrom + 10 * revision),
        ...(byCreateTime ? { timeSource: 'createTime' } : kind === 10 ? { timeSource: 'received' } : {}),
        ...((kind === 19 || (byCreateTime && tie === 9)) && { occurredAt: impossible }),
        ...metadata,
        // An earlier check found no change.
        ...(metadata.source === 'reconciliation' && tie % 2 === 0 && { occurredAfter: at(ms - 100 * tie) }),
      }
      return fact(event, toTheSecond ? Math.floor(ms / 1000) * 1000 : ms, timed, {
        revision,
        id: `${tie}-${String(revision).padStart(2, '0')}`,
      })
    }),
  )

/** Most destroys that the vendor reports come with its totals: no two with the same. */
export const withTotals = (one: RecordedFact): RecordedFact => {
  if (one.type !== 'RoomDestroyed' || one.data.cause === null || one.revision % 4 === 0) {
    return one
  }
  const n = one.revision + 1
  const statistics = {
    totalViewers: n,
    totalGiftsSent: 2 ** n,
    totalGiftCoins: 3 * n,
    totalUniqueGiftSenders: 5 * n,
    totalLikesReceived: 7 * n,
  }
  return { ...one, data: { ...one.data, statistics } }
}

/** Moments worth asking about: those of the facts, and beside them. */
export const getQueryTimes = (facts: readonly RecordedFact[]): string[] =>
  facts.flatMap(({ metadata }) => {
    const ms = Date.parse(metadata.occurredAt)
    return [ms - 1, ms, ms + 1].map((time) => new Date(Math.min(Math.max(time, 0), Date.parse('9999-12-31T23:59:59.999Z'))).toISOString())
  })
