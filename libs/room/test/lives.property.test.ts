import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { foldRoom, getReportedOwners, buildRoomTimeline, readOwnerTrail, type RecordedFact } from '../src/index.js'
import { arbitraryFacts } from './arbitraries.js'
import { at, created, destroyed, fact, metadataSet, summarizeFact, observed, ownerChanged, trailEntry, updated } from './fixtures.js'
import { casesOf } from '../../../test/support/random-cases.js'

/** Deliberately injected bugs took up to 25 runs to find, or were caught by the reference comparison. */
const runs = { numRuns: casesOf(300) }
/** A time later than every fact that `arbitraryFacts` generates. */
const late = 10_000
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
  it('produces consecutively numbered broadcasts that start exactly once and never overlap', () => {
    fc.assert(
      fc.property(arbitraryFacts(), (all) => {
        const placed = buildRoomTimeline(all, summarizeFact)
        expect(placed).toHaveLength(all.length)
        const lives = placed.map(({ life }) => life)
        expect(lives).toEqual(lives.toSorted((a, b) => a - b))
        const begun = placed.filter(({ beginsLife }) => beginsLife).map(({ life }) => life)
        expect(begun).toEqual(begun.map((_, i) => i + 1))
        expect(foldRoom(all).life?.life ?? 0).toBe(lives.at(-1) ?? 0)
      }),
      runs,
    )
  })

  it('ignores changes to a destroyed room', () => {
    fc.assert(
      fc.property(arbitraryFacts(), fc.array(factsThatBeginNoLife, { minLength: 1, maxLength: 4 }), (all, after) => {
        const gone = [...all, updated({}).at(late - 2, {}, withRevision(499)), destroyedAt(late)]
        const before = foldRoom(gone).life!
        const { destroyedBy: _, ...now } = foldRoom([
          ...gone,
          ...after.map((event, i) => fact(event, late + 10 + i, {}, withRevision(600 + i))),
        ]).life!
        const { destroyedBy: __, ...then } = before
        expect(now).toEqual(then)
        expect(now.status).toBe('destroyed')
      }),
      runs,
    )
  })

  it('starts a new broadcast with the observed values when reconciliation finds that a destroyed room exists', () => {
    fc.assert(
      fc.property(arbitraryFacts(), fc.boolean(), (all, sameMoment) => {
        const gone = [...all, updated({}).at(late - 2, {}, withRevision(499)), destroyedAt(late)]
        const seen = observed(true, 'dora', { roomName: 'z' }).at(late + (sameMoment ? 1 : 5000), {}, withRevision(501))
        const { life } = foldRoom([...gone, seen])
        expect(life).toMatchObject({ owner: 'dora', info: { roomName: 'z' }, origin: 'observed', status: 'active', createdAt: null })
        expect(life!.life).toBe(foldRoom(gone).life!.life + 1)
      }),
      runs,
    )
  })

  it('starts a new broadcast on every RoomCreated event, even without a preceding RoomDestroyed', () => {
    fc.assert(
      fc.property(arbitraryFacts(), (all) => {
        const again = foldRoom([...all, created('new', { roomName: 'n' }).at(late, {}, withRevision(500))]).life!
        expect(again).toMatchObject({
          owner: 'new',
          info: { roomName: 'n' },
          metadata: {},
          admins: [],
          createdAt: at(late),
          status: 'active',
        })
        expect(again.life).toBe((foldRoom(all).life?.life ?? 0) + 1)
      }),
      runs,
    )
  })

  it('applies a late destroy callback to the earlier broadcast and leaves the next one unchanged', () => {
    fc.assert(
      fc.property(arbitraryFacts(), fc.integer({ min: 1, max: 999 }), (all, ms) => {
        const first = created('first').at(late, {}, withRevision(500))
        const next = created('next').at(late + 1000, {}, withRevision(501))
        const lost = destroyedAt(late + ms, 502)
        const firstOwner = (events: RecordedFact[]) => readOwnerTrail(events.map(trailEntry)).items.find(({ to }) => to === 'first')!
        const within = { after: at(late), by: at(late + 1000) }
        expect(firstOwner([...all, first, next])).toMatchObject({ until: null, untilWithin: within })
        expect(firstOwner([...all, first, next, lost])).toMatchObject({ until: at(late + ms), untilWithin: undefined })
        expect(foldRoom([...all, first, next, lost]).life).toEqual(foldRoom([...all, first, next]).life)
      }),
      runs,
    )
  })

  it('uses the newest value of each field and leaves omitted fields unchanged', () => {
    fc.assert(
      fc.property(arbitraryFacts(), (all) => {
        const { life } = foldRoom(all)
        fc.pre(life !== undefined)
        const lifeFacts = buildRoomTimeline(all, summarizeFact).filter((placed) => placed.life === life!.life && !placed.afterDestroy)
        for (const field of ['roomName', 'category', 'activityStatus', 'isPublicVisible'] as const) {
          const values = lifeFacts.flatMap(({ fact: { data } }) => {
            const info = 'info' in data ? data.info : 'lastInfo' in data ? data.lastInfo : undefined
            return info?.[field] === undefined ? [] : [info[field]]
          })
          expect(life!.info[field]).toEqual(values.at(-1))
        }
        const owners = lifeFacts.flatMap(({ fact: one }) => getReportedOwners(one).to ?? [])
        expect(life!.owner).toBe(owners.at(-1) ?? null)
      }),
      runs,
    )
  })

  it('counts each reuse of a room ID within the same second as a separate broadcast', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 150 }), fc.infiniteStream(fc.nat()), (uses, step, order) => {
        const again = Array.from({ length: uses }, (_, i) => [
          destroyedAt(5000 + (i + 1) * step, 10 + 2 * i),
          created(`owner-${i}`).at(5000, { timeSource: 'createTime' }, { revision: 11 + 2 * i, id: `a${i}` }),
        ]).flat()
        const all = [created('first').at(1000, {}, { revision: 1, id: 'a' }), ...again]
        const shuffledOnce = all.map((one) => ({ one, by: order.next().value! })).toSorted((a, b) => a.by - b.by)
        const { life } = foldRoom(shuffledOnce.map(({ one }) => one))
        expect(life).toMatchObject({ life: 1 + uses, status: 'active', origin: 'created', owner: `owner-${uses - 1}` })
      }),
      runs,
    )
  })
})
