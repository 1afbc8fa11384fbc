import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { foldRoom, readOwnerTrail, type OwnerTrail, type RecordedFact } from '../src/index.js'
import { arbitraryFacts } from './arbitraries.js'
import { at, created, fact, ownerChanged, trailEntry } from './fixtures.js'
import { casesOf } from '../../../test/support/random-cases.js'

/** Deliberately injected bugs took up to 170 runs to find, or were caught by the reference comparison. */
const runs = { numRuns: casesOf(500) }
const trailOf = (all: readonly RecordedFact[]): OwnerTrail => readOwnerTrail(all.map(trailEntry))

/** Generates facts as the service records them: every observation and some owner changes come from reconciliation. */
const trailFacts = fc.tuple(arbitraryFacts(), fc.infiniteStream(fc.boolean())).map(([all, found]) =>
  all.map((one): RecordedFact => {
    const isFromCheck = one.type === 'RoomObserved' || (one.type === 'OwnerChanged' && found.next().value)
    return isFromCheck ? { ...one, metadata: { ...one.metadata, source: 'reconciliation', timeSource: 'observed' } } : one
  }),
)
const inAnyOrder = trailFacts.chain((all) =>
  fc.shuffledSubarray(all, { minLength: all.length, maxLength: all.length }).map((order) => ({
    all,
    again: order.map((one, revision) => ({ ...one, revision })),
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
  it('has the same items in any recording order, apart from the `revision` and `late` fields', () => {
    fc.assert(
      fc.property(inAnyOrder, ({ all, again }) => {
        const bare = ({ items, ...rest }: OwnerTrail) => ({
          ...rest,
          items: items.map(({ revision: _revision, late: _late, ...item }) => item),
        })
        expect(bare(trailOf(again))).toEqual(bare(trailOf(all)))
      }),
      runs,
    )
  })

  it('ends with the current owner, whose period stays open until the room is destroyed', () => {
    fc.assert(
      fc.property(trailFacts, (all) => {
        const { life } = foldRoom(all)
        const last = trailOf(all).items.findLast((item) => item.life === life?.life)
        expect(last?.to ?? null).toBe(life?.owner ?? null)
        const ended = last?.until ?? last?.untilWithin?.by ?? null
        expect(ended).toBe(last ? life!.destroyedAt : null)
      }),
      runs,
    )
  })

  it('ends each ownership period where the next one in the same broadcast begins', () => {
    fc.assert(
      fc.property(trailFacts, (all) => {
        const { items } = trailOf(all)
        const newest = foldRoom(all).life?.life
        const beginnings = items.map(({ since, sinceWithin }) => [since, sinceWithin])
        const ends = items.map(({ until, untilWithin }) => [until, untilWithin])
        const expected = items.map(({ life }, i) => (items[i + 1]?.life === life ? beginnings[i + 1] : ends[i]))
        expect(ends).toEqual(expected)
        const still = items.filter(({ until, untilWithin }) => until === null && untilWithin === undefined)
        expect(still.filter(({ life }) => life !== newest)).toEqual([])
        expect(items.filter(({ since, sinceWithin }) => (since === null) !== (sinceWithin !== undefined))).toEqual([])
        expect(items.map(({ life }) => life)).toEqual(items.map(({ life }) => life).toSorted((a, b) => a - b))
      }),
      runs,
    )
  })

  it('has a gap wherever an owner change was not reported', () => {
    fc.assert(
      fc.property(trailFacts, (all) => {
        const { items, gaps, continuous } = trailOf(all)
        const isSeen = ({ link, source }: (typeof items)[number]): boolean => link === 'gap' && source === 'reconciliation'
        const expected = items.flatMap((item, i) => {
          const { life, to, link, eventId } = item
          const before = items[i - 1]
          return (link === 'inferred' || isSeen(item)) && before?.life === life ? [{ life, expected: before.to, found: to, eventId }] : []
        })
        expect(gaps).toEqual(expected)
        expect(continuous).toBe(gaps.length === 0)
        const followed = items.filter((item) => (item.link === 'gap' || item.link === 'continuous') && !isSeen(item))
        expect(followed.map(({ from }) => from)).toEqual(followed.map((item) => items[items.indexOf(item) - 1]!.to))
        const behindGaps = followed.filter(({ link }) => link === 'gap').map((item) => [item.eventId, items[items.indexOf(item) - 1]!])
        expect(behindGaps).toMatchObject(behindGaps.map(([eventId]) => [eventId, { link: 'inferred', eventId }]))
      }),
      runs,
    )
  })

  it('has one gap while an owner-change callback is missing, and none after the callback arrives', () => {
    fc.assert(
      fc.property(chain, fc.nat(), (all, pick) => {
        fc.pre(all.length > 2)
        const lost = 1 + (pick % (all.length - 2))
        const known = all.toSpliced(lost, 1)
        expect(trailOf(known).gaps).toMatchObject([{ eventId: `e${lost + 1}` }])
        const { items, continuous } = trailOf([...known, { ...all[lost]!, revision: all.length }])
        expect(continuous).toBe(true)
        expect(items.filter(({ late }) => late).map(({ eventId }) => eventId)).toEqual([`e${lost}`])
      }),
      runs,
    )
  })

  it('marks a change as late if and only if it was recorded after a newer change', () => {
    fc.assert(
      fc.property(
        chain.chain((all) => fc.shuffledSubarray(all, { minLength: all.length, maxLength: all.length })),
        (order) => {
          const entries = order.map((one, revision) => ({ ...one, revision }))
          const expected = entries.filter(({ id, revision }) => entries.some((other) => other.id > id && other.revision < revision))
          const { items } = trailOf(entries)
          expect(items.filter(({ late }) => late).map(({ eventId }) => eventId)).toEqual(expected.map(({ id }) => id).toSorted())
          expect(items.at(-1)).toMatchObject({ until: null, since: at(10 * (order.length - 1)) })
        },
      ),
      runs,
    )
  })
})
