import * as fc from 'fast-check'
import type { Fact, RecordedFact, RoomEventMetadata } from '../../src/index.js'
import { adminsChanged, at, created, fact, metadataDeleted, metadataSet, observed, ownerChanged, updated } from './fixtures.js'

/** There are only a few accounts, so owner changes often form a chain by chance and sometimes leave a gap. */
const account = fc.constantFrom('anna', 'ben', 'carla', 'dora')
const info = fc.record(
  { roomName: fc.constantFrom('a', 'b'), category: fc.constantFrom([1], [1, 2]), isPublicVisible: fc.boolean() },
  { requiredKeys: [] },
)
const key = fc.constantFrom('k1', 'k2', '__proto__')

type GeneratedFact = readonly [Fact, Partial<RoomEventMetadata>]
const checkMetadata: Partial<RoomEventMetadata> = {
  source: 'reconciliation',
  timeSource: 'observed',
  actor: { kind: 'system', id: 'room-ledger' },
}

const callbackFact: fc.Arbitrary<GeneratedFact> = fc
  .oneof(
    { weight: 3, arbitrary: fc.tuple(account, info).map(([owner, attributes]) => created(owner, attributes)) },
    info.map((attributes): Fact => ({ type: 'RoomCreated', data: { roomId: 'r', info: attributes } })),
    { weight: 3, arbitrary: info.map((attributes) => updated(attributes)) },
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
        .map(([cause, owner, attributes]): Fact => ({
          type: 'RoomDestroyed',
          data: {
            roomId: 'r',
            cause,
            ...((owner || attributes) && { lastInfo: { ...attributes, ...(owner && { owner }), viewCount: 3 } }),
          },
        })),
    },
    fc.dictionary(key, fc.constantFrom('1', '2'), { maxKeys: 2 }).map((entries) => metadataSet(entries)),
    fc.array(key, { maxLength: 2 }).map((keys) => metadataDeleted(...keys)),
    fc
      .tuple(fc.constantFrom('add' as const, 'delete' as const), fc.uniqueArray(account, { maxLength: 2 }))
      .map(([change, admins]) => adminsChanged(change, ...admins)),
  )
  .map((event) => [event, {}] as const)

/** The facts that a reconciliation check records: the changes it found, and what it observed. */
const checkFact: fc.Arbitrary<GeneratedFact> = fc
  .oneof(
    fc.tuple(account, info).map(([owner, attributes]) => observed(true, owner, attributes)),
    fc.constant(observed(false)),
    fc.tuple(fc.option(account, { freq: 8, nil: undefined }), account).map(([from, to]) => ownerChanged(from, to)),
    info.map((attributes) => updated(attributes)),
    fc.constant<Fact>({ type: 'RoomDestroyed', data: { roomId: 'r', cause: null } }),
  )
  .map((event) => [event, checkMetadata] as const)

/** Event times that are mostly packed into a few seconds. This produces simultaneous events and many re-created rooms. */
const eventTimeMs = fc.oneof(
  fc.integer({ min: 0, max: 4 }).map((s) => s * 1000),
  fc.integer({ min: 0, max: 4500 }),
  fc.constantFrom(300, 301, 1300, 62_000, 180_000),
)
/** Recording starts this many milliseconds after the earliest event time. */
const recordingStartMs = 200_000
/** Implausible times: seconds read as milliseconds, just before 2015, an hour ahead, and the year 9999. The last value is borderline. */
const implausibleTime = fc.constantFrom(
  '1970-01-21T18:51:46.202Z',
  '2014-12-31T23:59:59.999Z',
  at(3_600_000),
  '9999-12-31T23:59:59.999Z',
  at(recordingStartMs + 60_100),
)

/** Times around the 60 s threshold after which a second destroy callback proves that a create callback was lost. */
const spreadEventTimeMs = fc.oneof(
  fc.constantFrom(0, 1000, 60_000, 60_001, 61_000, 61_001, 120_001, 121_002, 182_000),
  fc.integer({ min: 0, max: 190_000 }),
)
const anyFact = fc.oneof({ weight: 4, arbitrary: callbackFact }, { weight: 1, arbitrary: checkFact })
const mostlyWithoutCreates = fc.oneof(
  { weight: 6, arbitrary: anyFact.filter(([{ type }]) => type !== 'RoomCreated') },
  { weight: 2, arbitrary: callbackFact.filter(([{ type }]) => type === 'RoomDestroyed') },
  { weight: 1, arbitrary: anyFact },
)
const arbitraryFactSpecs = (facts: fc.Arbitrary<GeneratedFact>, times: fc.Arbitrary<number>) =>
  fc.array(fc.tuple(facts, times, fc.nat(19), fc.nat(9), implausibleTime), { minLength: 1, maxLength: 20 })

/**
 * Generates the events of up to eight broadcasts, in recording order. They include reconciliation checks and lost, late, simultaneous, and
 * future-dated callbacks.
 */
export const arbitraryLedgers: fc.Arbitrary<RecordedFact[]> = fc
  .oneof(
    { weight: 2, arbitrary: arbitraryFactSpecs(anyFact, eventTimeMs) },
    { weight: 1, arbitrary: arbitraryFactSpecs(mostlyWithoutCreates, spreadEventTimeMs) },
  )
  .map((generated) =>
    generated.map(([[event, metadata], ms, kind, tieBreaker, implausibleAt], revision) => {
      const usesCreateTime = kind < 10 && event.type === 'RoomCreated'
      // The vendor documents the creation time in seconds, but milliseconds are accepted too.
      const isWholeSecond = usesCreateTime && kind < 8
      const timeMetadata: Partial<RoomEventMetadata> = {
        recordedAt: at(recordingStartMs + 10 * revision),
        ...(usesCreateTime ? { timeSource: 'createTime' } : kind === 10 ? { timeSource: 'received' } : {}),
        ...((kind === 19 || (usesCreateTime && tieBreaker === 9)) && { occurredAt: implausibleAt }),
        ...metadata,
        // An earlier check found no change.
        ...(metadata.source === 'reconciliation' && tieBreaker % 2 === 0 && { occurredAfter: at(ms - 100 * tieBreaker) }),
      }
      // A check that finds a later `CreateTime` ends the open life just before it.
      const precedesCreateTime = kind < 15 && event.type === 'RoomDestroyed' && metadata.source === 'reconciliation'
      const second = Math.floor(ms / 1000) * 1000
      return fact(event, isWholeSecond ? second : precedesCreateTime ? second + 999 : ms, timeMetadata, {
        revision,
        id: `${tieBreaker}-${String(revision).padStart(2, '0')}`,
      })
    }),
  )

/** Adds unique statistics to most destroy callbacks. */
export const withStatistics = (original: RecordedFact): RecordedFact => {
  if (original.type !== 'RoomDestroyed' || original.data.cause === null || original.revision % 4 === 0) {
    return original
  }
  const n = original.revision + 1
  const statistics = {
    totalViewers: n,
    totalGiftsSent: 2 ** n,
    totalGiftCoins: 3 * n,
    totalUniqueGiftSenders: 5 * n,
    totalLikesReceived: 7 * n,
  }
  return { ...original, data: { ...original.data, statistics } }
}

/** Returns the interesting times to query: the time of each fact, and one millisecond before and after it. */
export const getQueryTimes = (facts: readonly RecordedFact[]): string[] =>
  facts.flatMap(({ metadata }) => {
    const ms = Date.parse(metadata.occurredAt)
    return [ms - 1, ms, ms + 1].map((time) => new Date(Math.min(Math.max(time, 0), Date.parse('9999-12-31T23:59:59.999Z'))).toISOString())
  })
