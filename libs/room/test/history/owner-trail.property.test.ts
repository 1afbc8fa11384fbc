import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { foldRoom, readOwnerTrail, type OwnerTrail, type RecordedFact } from '../../src/index.js'
import { arbitraryFacts } from '../support/arbitraries.js'
import { at, created, fact, ownerChanged, trailEntry } from '../support/fixtures.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

/** Deliberately injected bugs took up to 170 runs to find, or were caught by the reference comparison. */
const runs = { numRuns: scaleCaseCount(500) }
const buildTrail = (facts: readonly RecordedFact[]): OwnerTrail => readOwnerTrail(facts.map(trailEntry))

/** Generates facts as the service records them: every observation and some owner changes come from reconciliation. */
const trailFacts = fc.tuple(arbitraryFacts(), fc.iterator(fc.boolean(), { minLength: Infinity })).map(([facts, coinFlips]) =>
  facts.map((event): RecordedFact => {
    const isFromCheck = event.type === 'RoomObserved' || (event.type === 'OwnerChanged' && coinFlips.next().value)
    return isFromCheck ? { ...event, metadata: { ...event.metadata, source: 'reconciliation', timeSource: 'observed' } } : event
  }),
)
const reorderedFacts = trailFacts.chain((all) =>
  fc.shuffledSubarray(all, { minLength: all.length, maxLength: all.length }).map((shuffled) => ({
    all,
    again: shuffled.map((event, revision) => ({ ...event, revision })),
  })),
)

/** Generates a chain of owner changes without gaps, ten milliseconds apart. */
const chain = fc.uniqueArray(fc.stringMatching(/^[a-z]{1,3}$/), { minLength: 2, maxLength: 9 }).map((owners) =>
  owners.map((owner, i) => {
    const before = owners[i - 1]
    return fact(before === undefined ? created(owner) : ownerChanged(before, owner), 10 * i, {}, { revision: i, id: `e${i}` })
  }),
)

describe('the owner trail for any sequence of events', () => {
  it('has the same items in any recording order, apart from the `revision` and `late` fields', async () => {
    await fc.assert(
      fc.property(reorderedFacts, ({ all, again }) => {
        const omitOrderFields = ({ items, ...rest }: OwnerTrail) => ({
          ...rest,
          items: items.map(({ revision: _revision, late: _late, ...item }) => item),
        })
        expect(omitOrderFields(buildTrail(again))).toEqual(omitOrderFields(buildTrail(all)))
      }),
      runs,
    )
  })

  it('ends with the current owner, whose period stays open until the room is destroyed', async () => {
    await fc.assert(
      fc.property(trailFacts, (facts) => {
        const { life } = foldRoom(facts)
        const last = buildTrail(facts).items.findLast((item) => item.life === life?.life)
        expect(last?.to ?? null).toBe(life?.owner ?? null)
        const endedAt = last?.until ?? last?.untilWithin?.by ?? null
        expect(endedAt).toBe(last ? life!.destroyedAt : null)
      }),
      runs,
    )
  })

  it('ends each ownership period where the next one in the same broadcast begins', async () => {
    await fc.assert(
      fc.property(trailFacts, (facts) => {
        const { items } = buildTrail(facts)
        const currentLife = foldRoom(facts).life?.life
        const starts = items.map(({ since, sinceWithin }) => [since, sinceWithin])
        const ends = items.map(({ until, untilWithin }) => [until, untilWithin])
        const expected = items.map(({ life }, i) => (items[i + 1]?.life === life ? starts[i + 1] : ends[i]))
        expect(ends).toEqual(expected)
        const openItems = items.filter(({ until, untilWithin }) => until === null && untilWithin === undefined)
        expect(openItems.filter(({ life }) => life !== currentLife)).toEqual([])
        expect(items.filter(({ since, sinceWithin }) => (since === null) !== (sinceWithin !== undefined))).toEqual([])
        expect(items.map(({ life }) => life)).toEqual(items.map(({ life }) => life).toSorted((a, b) => a - b))
      }),
      runs,
    )
  })

  it('has a gap wherever an owner change was not reported', async () => {
    await fc.assert(
      fc.property(trailFacts, (facts) => {
        const { items, gaps, continuous } = buildTrail(facts)
        const isObservedGap = ({ link, source }: (typeof items)[number]): boolean => link === 'gap' && source === 'reconciliation'
        const expected = items.flatMap((item, i) => {
          const { life, to, link, eventId } = item
          const before = items[i - 1]
          return (link === 'inferred' || isObservedGap(item)) && before?.life === life
            ? [{ life, expected: before.to, found: to, eventId }]
            : []
        })
        expect(gaps).toEqual(expected)
        expect(continuous).toBe(gaps.length === 0)
        const reportedChanges = items.filter((item) => (item.link === 'gap' || item.link === 'continuous') && !isObservedGap(item))
        expect(reportedChanges.map(({ from }) => from)).toEqual(reportedChanges.map((item) => items[items.indexOf(item) - 1]!.to))
        const itemsBeforeGaps = reportedChanges
          .filter(({ link }) => link === 'gap')
          .map((item) => [item.eventId, items[items.indexOf(item) - 1]!])
        expect(itemsBeforeGaps).toMatchObject(itemsBeforeGaps.map(([eventId]) => [eventId, { link: 'inferred', eventId }]))
      }),
      runs,
    )
  })

  it('has one gap while an owner-change callback is missing, and none after the callback arrives', async () => {
    await fc.assert(
      fc.property(chain, fc.nat(), (facts, pick) => {
        fc.pre(facts.length > 2)
        const lostIndex = 1 + (pick % (facts.length - 2))
        const knownFacts = facts.toSpliced(lostIndex, 1)
        expect(buildTrail(knownFacts).gaps).toMatchObject([{ eventId: `e${lostIndex + 1}` }])
        const { items, continuous } = buildTrail([...knownFacts, { ...facts[lostIndex]!, revision: facts.length }])
        expect(continuous).toBe(true)
        expect(items.filter(({ late }) => late).map(({ eventId }) => eventId)).toEqual([`e${lostIndex}`])
      }),
      runs,
    )
  })

  it('marks a change as late if and only if it was recorded after a newer change', async () => {
    await fc.assert(
      fc.property(
        chain.chain((facts) => fc.shuffledSubarray(facts, { minLength: facts.length, maxLength: facts.length })),
        (shuffled) => {
          const entries = shuffled.map((event, revision) => ({ ...event, revision }))
          const expected = entries.filter(({ id, revision }) => entries.some((other) => other.id > id && other.revision < revision))
          const { items } = buildTrail(entries)
          expect(items.filter(({ late }) => late).map(({ eventId }) => eventId)).toEqual(expected.map(({ id }) => id).toSorted())
          expect(items.at(-1)).toMatchObject({ until: null, since: at(10 * (shuffled.length - 1)) })
        },
      ),
      runs,
    )
  })
})
