import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { getOwnerTrailItems, findRoomEventDefect, isFact, sortAndDeduplicate } from '#room'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { append, appendBroadcast, readReport, rewrite, timeAt, verifySince } from './support/changed-past.js'
import { listReportLines } from './support/export-fixture.js'

const roomIds = ['show', 'other']
const anyRoom = fc.constantFrom(...roomIds)
const anyAccount = fc.constantFrom('anna', 'ben', 'cleo', 'dana', 'zora', 'erased:9')
const factTypes = ['RoomCreated', 'OwnerChanged', 'RoomDestroyed', 'RoomObserved', 'RoomUpdated']
const anyTime = fc.integer({ min: -4, max: 40 }).map((halves) => timeAt(halves / 2))
const oneField = (fields) => fc.oneof(...Object.entries(fields).map(([name, value]) => fc.record({ [name]: value })))

/** Both rooms have broadcasts, and some events were erased before the audit. */
const anyAuditedLedger = fc
  .tuple(fc.array(anyRoom, { maxLength: 2 }), fc.array(fc.nat(11), { maxLength: 4 }))
  .map(([rooms, erased]) =>
    erased.reduce(
      (events, index) => rewrite(events, index, { metadata: { actor: { kind: 'account', id: 'erased:1' } } }),
      [...roomIds, ...rooms].reduce(appendBroadcast, []),
    ),
  )

const anyChanges = fc.oneof(
  oneField({
    id: fc.uuid(),
    revision: fc.nat(8),
    type: fc.constantFrom(...factTypes, 'Emptied', 'SubjectErased', 'Unknown'),
    stream: fc.constantFrom('room-show', 'room-other', 'auditAccess'),
  }),
  fc.record({
    data: oneField({ roomId: anyRoom, owner: anyAccount, from: anyAccount, to: anyAccount, reason: fc.string(), operationId: fc.uuid() }),
  }),
  fc.record({
    metadata: oneField({
      occurredAt: anyTime,
      recordedAt: anyTime,
      source: fc.constant('reconciliation'),
      schema: fc.nat(2),
      operationId: fc.uuid(),
      actor: fc.record({ kind: fc.constant('account'), id: anyAccount }),
    }),
  }),
  fc.constant({ type: 'Emptied' }),
  fc.record({
    stream: fc.constantFrom('room-new', 'auditAccess'),
    revision: fc.constant(0),
    type: fc.constantFrom('Emptied', 'OwnerChanged'),
  }),
)
const anyRewrite = fc.record({ index: fc.nat(), changes: anyChanges, recordType: fc.constantFrom('SubjectErased', 'LivesEmptied') })
const anyOldFact = fc.record({ index: fc.nat(), roomId: anyRoom, type: fc.constantFrom(...factTypes), from: anyAccount, to: anyAccount })
const anyEdits = (edit) => fc.array(edit, { minLength: 1, maxLength: 3 })

const applyEdits = (audited, edits) =>
  edits.reduce((events, { index, changes, recordType, roomId, type, from, to }) => {
    if (changes) {
      return rewrite(events, index % audited.length, changes, recordType)
    }
    const facts = audited.filter((event) => event.stream === `room-${roomId}` && isFact(event))
    const occurredAt = timeAt(Number(facts[index % facts.length].position) - 0.5)
    const data = type === 'OwnerChanged' ? { from, to } : { owner: to, info: {}, cause: null, exists: true }
    return append(events, `room-${roomId}`, type, { roomId, ...data }, { occurredAt })
  }, audited)

/** The owners that the domain derives from the stored events, without the verifier. */
const describeOwners = (events, roomId): string => {
  const facts = events.filter((event) => event.stream === `room-${roomId}` && isFact(event) && !findRoomEventDefect(roomId, event))
  const trail = getOwnerTrailItems({ facts: sortAndDeduplicate(facts) })
  return JSON.stringify(trail.map(({ to, since, sinceWithin, until, untilWithin }) => [to, since, sinceWithin, until, untilWithin]))
}

const options = { numRuns: scaleCaseCount(1500) }

describe.each([
  ['the whole record', {}, roomIds],
  ["one room's evidence", { roomId: 'show' }, ['show']],
])('%s, after its past was edited', (_, filter, rooms) => {
  it('fails verification or shows a change, if the owners differ', async () => {
    const property = fc.property(anyAuditedLedger, anyEdits(fc.oneof(anyRewrite, anyRewrite, anyOldFact)), async (audited, edits) => {
      const events = applyEdits(audited, edits)
      fc.pre(rooms.some((roomId) => describeOwners(audited, roomId) !== describeOwners(events, roomId)))
      const verdict = await verifySince(audited, events, filter)

      // A room's evidence cannot show that the room's last events have left it, and says so.
      const last = audited.findLastIndex(({ stream }) => stream === 'room-show')
      const hasLostLastEvent = verdict.filtered && events[last].stream !== 'room-show'
      const warning = hasLostLastEvent ? /moved out of this selection/ : /(was|were) (rewritten|emptied) since your checkpoint|backdated/
      expect(listReportLines(verdict).join()).toMatch(verdict.ok ? warning : /^NOT VERIFIED/)
    })
    await fc.assert(property, options)
  })

  it('has a remark on every row that names a forged owner, and none in an untouched room', async () => {
    const zora = fc.constant('zora')
    const anyForgery = fc.oneof(
      fc.record({ index: fc.nat(5), changes: fc.record({ data: oneField({ owner: zora, from: zora, to: zora }) }) }),
      anyOldFact.map((edit) => ({ ...edit, roomId: 'show', to: 'zora' })),
    )
    const property = fc.property(anyAuditedLedger, anyEdits(anyForgery), async (audited, edits) => {
      const verdict = await verifySince(audited, applyEdits(audited, edits), filter)
      const { owners, changes } = readReport(verdict)

      expect(verdict.ok).toBe(true)
      expect([...owners, ...changes].filter((row) => row.includes('zora') && !row.includes('since your checkpoint'))).toEqual([])
      expect(changes.filter((row) => row.includes('|other|') && row.includes('since your checkpoint'))).toEqual([])
    })
    await fc.assert(property, options)
  })
})
