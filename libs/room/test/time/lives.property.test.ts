import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { foldRoom, getReportedOwners, buildRoomTimeline, readOwnerTrail, type RecordedFact } from '../../src/index.js'
import { arbitraryFacts } from '../support/arbitraries.js'
import {
  at,
  created,
  destroyed,
  fact,
  metadataSet,
  summarizeFact,
  observed,
  ownerChanged,
  trailEntry,
  updated,
} from '../support/fixtures.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

/** Deliberately injected bugs took up to 25 runs to find, or were caught by the reference comparison. */
const runs = { numRuns: scaleCaseCount(300) }
/** A time later than every fact that `arbitraryFacts` generates. */
const laterMs = 10_000
const withRevision = (revision: number) => ({ revision, id: `~${revision}` })

const destroyedAt = (ms: number, revision = 500) => destroyed().at(ms, {}, withRevision(revision))
/** Events that cannot start a new broadcast in a known room. */
const factsThatBeginNoLife = fc.oneof(
  fc.constantFrom('x', 'y').map((roomName) => updated({ roomName })),
  fc.constant(ownerChanged('x', 'y')),
  fc.constant(metadataSet({ late: '1' })),
  fc.constant(observed(false)),
  fc.constant(destroyed('DestroyBySystem')),
)

describe('creating, destroying, and re-creating a room', () => {
  it('produces consecutively numbered broadcasts that start exactly once and never overlap', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), (facts) => {
        const timeline = buildRoomTimeline(facts, summarizeFact)
        expect(timeline).toHaveLength(facts.length)
        const lives = timeline.map(({ life }) => life)
        expect(lives).toEqual(lives.toSorted((a, b) => a - b))
        const startedLives = timeline.filter(({ beginsLife }) => beginsLife).map(({ life }) => life)
        expect(startedLives).toEqual(startedLives.map((_, i) => i + 1))
        expect(foldRoom(facts).life?.life ?? 0).toBe(lives.at(-1) ?? 0)
      }),
      runs,
    )
  })

  it('ignores changes to a destroyed room', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), fc.array(factsThatBeginNoLife, { minLength: 1, maxLength: 4 }), (facts, laterFacts) => {
        const destroyedRoomFacts = [...facts, updated({}).at(laterMs - 2, {}, withRevision(499)), destroyedAt(laterMs)]
        const before = foldRoom(destroyedRoomFacts).life!
        const { destroyedBy: _, ...actual } = foldRoom([
          ...destroyedRoomFacts,
          ...laterFacts.map((event, i) => fact(event, laterMs + 10 + i, {}, withRevision(600 + i))),
        ]).life!
        const { destroyedBy: __, ...expected } = before
        expect(actual).toEqual(expected)
        expect(actual.status).toBe('destroyed')
      }),
      runs,
    )
  })

  it('starts a new broadcast with the observed values when reconciliation finds that a destroyed room exists', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), fc.boolean(), (facts, isImmediate) => {
        const destroyedRoomFacts = [...facts, updated({}).at(laterMs - 2, {}, withRevision(499)), destroyedAt(laterMs)]
        const observation = observed(true, 'dora', { roomName: 'z' }).at(laterMs + (isImmediate ? 1 : 5000), {}, withRevision(501))
        const { life } = foldRoom([...destroyedRoomFacts, observation])
        expect(life).toMatchObject({ owner: 'dora', info: { roomName: 'z' }, origin: 'observed', status: 'active', createdAt: null })
        expect(life!.life).toBe(foldRoom(destroyedRoomFacts).life!.life + 1)
      }),
      runs,
    )
  })

  it('starts a new broadcast on every RoomCreated event, even without a preceding RoomDestroyed', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), (facts) => {
        const newLife = foldRoom([...facts, created('new', { roomName: 'n' }).at(laterMs, {}, withRevision(500))]).life!
        expect(newLife).toMatchObject({
          owner: 'new',
          info: { roomName: 'n' },
          metadata: {},
          admins: [],
          createdAt: at(laterMs),
          status: 'active',
        })
        expect(newLife.life).toBe((foldRoom(facts).life?.life ?? 0) + 1)
      }),
      runs,
    )
  })

  it('applies a late destroy callback to the earlier broadcast and leaves the next one unchanged', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), fc.integer({ min: 1, max: 999 }), (facts, ms) => {
        const first = created('first').at(laterMs, {}, withRevision(500))
        const next = created('next').at(laterMs + 1000, {}, withRevision(501))
        const lateDestroy = destroyedAt(laterMs + ms, 502)
        const findFirstOwner = (events: RecordedFact[]) => readOwnerTrail(events.map(trailEntry)).items.find(({ to }) => to === 'first')!
        const within = { after: at(laterMs), by: at(laterMs + 1000) }
        expect(findFirstOwner([...facts, first, next])).toMatchObject({ until: null, untilWithin: within })
        expect(findFirstOwner([...facts, first, next, lateDestroy])).toMatchObject({ until: at(laterMs + ms), untilWithin: undefined })
        expect(foldRoom([...facts, first, next, lateDestroy]).life).toEqual(foldRoom([...facts, first, next]).life)
      }),
      runs,
    )
  })

  it('uses the newest value of each field and leaves omitted fields unchanged', async () => {
    await fc.assert(
      fc.property(arbitraryFacts(), (facts) => {
        const { life } = foldRoom(facts)
        fc.pre(life !== undefined)
        const lifeFacts = buildRoomTimeline(facts, summarizeFact).filter((entry) => entry.life === life!.life && !entry.afterDestroy)
        for (const field of ['roomName', 'category', 'activityStatus', 'isPublicVisible'] as const) {
          const values = lifeFacts.flatMap(({ fact: { data } }) => {
            const info = 'info' in data ? data.info : 'lastInfo' in data ? data.lastInfo : undefined
            return info?.[field] === undefined ? [] : [info[field]]
          })
          expect(life!.info[field]).toEqual(values.at(-1))
        }
        const owners = lifeFacts.flatMap(({ fact: lifeFact }) => getReportedOwners(lifeFact).to ?? [])
        expect(life!.owner).toBe(owners.at(-1) ?? null)
      }),
      runs,
    )
  })

  it('counts each reuse of a room ID within the same second as a separate broadcast', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.integer({ min: 1, max: 150 }),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (reuseCount, stepMs, sortKeys) => {
          const reuseFacts = Array.from({ length: reuseCount }, (_, i) => [
            destroyedAt(5000 + (i + 1) * stepMs, 10 + 2 * i),
            created(`owner-${i}`).at(5000, { timeSource: 'createTime' }, { revision: 11 + 2 * i, id: `a${i}` }),
          ]).flat()
          const facts = [created('first').at(1000, {}, { revision: 1, id: 'a' }), ...reuseFacts]
          const shuffled = facts.map((one) => ({ one, by: sortKeys.next().value! })).toSorted((a, b) => a.by - b.by)
          const { life } = foldRoom(shuffled.map(({ one: event }) => event))
          expect(life).toMatchObject({ life: 1 + reuseCount, status: 'active', origin: 'created', owner: `owner-${reuseCount - 1}` })
        },
      ),
      runs,
    )
  })
})
