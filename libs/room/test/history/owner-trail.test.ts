import { describe, expect, it } from 'vitest'
import { readOwnerTrail, type OwnerTrail, type RecordedFact } from '../../src/index.js'
import { at, created, destroyed, fact, metadataSet, observed, ownerChanged, trailEntry, updated } from '../support/fixtures.js'

const buildTrail = (...facts: RecordedFact[]): OwnerTrail => readOwnerTrail(facts.map(trailEntry))
const toRows = ({ items }: OwnerTrail) =>
  items.map(({ life, from, to, since, until, link, late }) => [life, from, to, since, until, link, late])
const reconciled = (event: Parameters<typeof fact>[0], ms: number, overrides: object = {}) =>
  fact(event, ms, { source: 'reconciliation', timeSource: 'observed', actor: { kind: 'system', id: 'room-ledger' }, ...overrides })

const annaAt = (ms: number) => created('anna').at(ms)
const annaToBenAt = (ms: number) => ownerChanged('anna', 'ben').at(ms)
const benToCarlaAt = (ms: number) => ownerChanged('ben', 'carla').at(ms)

describe("a room's owner trail", () => {
  it('is empty and has no gaps if there are no events', () => {
    expect(buildTrail()).toEqual({ items: [], continuous: true, gaps: [] })
  })

  it('has no gaps if each change reports the expected previous owner', () => {
    const trail = buildTrail(annaAt(0), annaToBenAt(10), updated({ roomName: 'x' }).at(15), benToCarlaAt(20))
    expect(toRows(trail)).toEqual([
      [1, null, 'anna', at(0), at(10), 'first', false],
      [1, 'anna', 'ben', at(10), at(20), 'continuous', false],
      [1, 'ben', 'carla', at(20), null, 'continuous', false],
    ])
    expect(trail).toMatchObject({ continuous: true, gaps: [] })
  })

  it('has a gap that names both accounts if a change reports an unexpected previous owner', () => {
    const [first, change] = [annaAt(0), benToCarlaAt(20)]
    const trail = buildTrail(first, change)
    expect(toRows(trail)).toEqual([
      [1, null, 'anna', at(0), null, 'first', false],
      [1, null, 'ben', null, at(20), 'inferred', false],
      [1, 'ben', 'carla', at(20), null, 'gap', false],
    ])
    const within = { after: at(0), by: at(20) }
    expect(trail.items).toMatchObject([{ untilWithin: within }, { sinceWithin: within, eventId: change.id, actor: { id: 'unknown' } }, {}])
    expect(trail).toMatchObject({ continuous: false, gaps: [{ life: 1, expected: 'anna', found: 'ben', eventId: change.id }] })
  })

  it('closes a gap when the missing change arrives, and marks that change as late', () => {
    const trail = buildTrail(annaAt(0), benToCarlaAt(20), annaToBenAt(10))
    expect(toRows(trail)).toEqual([
      [1, null, 'anna', at(0), at(10), 'first', false],
      [1, 'anna', 'ben', at(10), at(20), 'continuous', true],
      [1, 'ben', 'carla', at(20), null, 'continuous', false],
    ])
    expect(trail.continuous).toBe(true)
  })

  it('has two gaps if a late owner change is inconsistent with both the preceding and the following change', () => {
    const next = benToCarlaAt(20)
    const late = ownerChanged('dora', 'eva').at(15)
    const { gaps, continuous } = buildTrail(annaAt(0), annaToBenAt(10), next, late)
    expect(continuous).toBe(false)
    expect(gaps).toEqual([
      { life: 1, expected: 'ben', found: 'dora', eventId: late.id },
      { life: 1, expected: 'eva', found: 'ben', eventId: next.id },
    ])
  })

  it('infers the previous owner if the first event is an owner change', () => {
    const trail = buildTrail(annaToBenAt(10))
    expect(toRows(trail)).toEqual([
      [1, null, 'anna', null, at(10), 'inferred', false],
      [1, 'anna', 'ben', at(10), null, 'first', false],
    ])
    expect(trail).toMatchObject({ continuous: true, gaps: [], items: [{ sinceWithin: { after: null, by: at(10) } }, {}] })
  })

  it('has no gap if an owner change omits the previous owner', () => {
    const changeWithoutFrom = fact({ type: 'OwnerChanged', data: { roomId: 'r', to: 'ben' } }, 10)
    expect(toRows(buildTrail(annaAt(0), changeWithoutFrom))[1]).toEqual([1, 'anna', 'ben', at(10), null, 'continuous', false])
  })

  it('includes the actor, operation, and other metadata of each change', () => {
    const change = ownerChanged('anna', 'ben').at(10, {
      operationId: 'op',
      attribution: 'ambiguous',
      actor: { kind: 'account', id: 'administrator' },
    })
    const { items } = buildTrail(annaAt(0), change)
    expect(items.slice(1)).toEqual([
      {
        life: 1,
        from: 'anna',
        to: 'ben',
        initiator: 'command',
        since: at(10),
        until: null,
        timeSource: 'eventTime',
        actor: { kind: 'account', id: 'administrator' },
        source: 'callback',
        operationId: 'op',
        attribution: 'ambiguous',
        eventId: change.id,
        recordedAt: change.metadata.recordedAt,
        revision: change.revision,
        link: 'continuous',
        late: false,
      },
    ])
  })
})

describe('the owner trail of a room that is destroyed and re-created', () => {
  it('ends the last period when the room is destroyed, and ignores later changes', () => {
    const trail = buildTrail(annaAt(0), annaToBenAt(10), destroyed().at(30), benToCarlaAt(40), destroyed().at(50))
    expect(toRows(trail)).toEqual([
      [1, null, 'anna', at(0), at(10), 'first', false],
      [1, 'anna', 'ben', at(10), at(30), 'continuous', false],
    ])
    expect(trail.continuous).toBe(true)
  })

  it('starts a new sequence of owners when the room ID is reused', () => {
    expect(toRows(buildTrail(annaAt(0), destroyed().at(30), created('eva').at(40)))).toEqual([
      [1, null, 'anna', at(0), at(30), 'first', false],
      [2, null, 'eva', at(40), null, 'first', false],
    ])
  })

  it('uses the re-creation time as the latest possible end of a broadcast that has no destroy callback', () => {
    const facts = [annaAt(0), created('eva').at(40)]
    expect(buildTrail(...facts).items[0]).toMatchObject({
      to: 'anna',
      since: at(0),
      until: null,
      untilWithin: { after: at(0), by: at(40) },
    })
    expect(toRows(buildTrail(...facts, destroyed().at(30)))[0]).toEqual([1, null, 'anna', at(0), at(30), 'first', false])
  })

  it('adds a late change to the earlier broadcast and leaves the next one unchanged', () => {
    expect(toRows(buildTrail(annaAt(0), benToCarlaAt(20), destroyed().at(30), created('eva').at(40), annaToBenAt(10)))).toEqual([
      [1, null, 'anna', at(0), at(10), 'first', false],
      [1, 'anna', 'ben', at(10), at(20), 'continuous', true],
      [1, 'ben', 'carla', at(20), at(30), 'continuous', false],
      [2, null, 'eva', at(40), null, 'first', false],
    ])
  })

  it('drops an owner change when a late callback shows that the room was already destroyed', () => {
    expect(toRows(buildTrail(annaAt(0), annaToBenAt(20), destroyed().at(10)))).toEqual([[1, null, 'anna', at(0), at(10), 'first', false]])
  })

  it('is empty if no event reports an owner', () => {
    expect(buildTrail(metadataSet({ k: 'v' }).at(0), destroyed().at(10), reconciled(observed(false), 20)).items).toEqual([])
    expect(buildTrail(reconciled(observed(false), 0)).items).toEqual([])
  })
})

describe('the owner trail, when reconciliation finds an owner', () => {
  it("leaves the first owner's start time unknown for a newly discovered room", () => {
    expect(toRows(buildTrail(reconciled(observed(true, 'anna'), 10), annaToBenAt(20)))).toEqual([
      [1, null, 'anna', null, at(20), 'first', false],
      [1, 'anna', 'ben', at(20), null, 'continuous', false],
    ])
  })

  it('sets the start time when the create callback of a discovered room arrives late', () => {
    expect(toRows(buildTrail(reconciled(observed(true, 'anna'), 10), annaAt(0)))).toEqual([[1, null, 'anna', at(0), null, 'first', false]])
  })

  it("leaves the start time unknown if the room's owner was previously unknown", () => {
    const reconciledChange = reconciled({ type: 'OwnerChanged', data: { roomId: 'r', to: 'ben' } }, 20)
    expect(toRows(buildTrail(updated({ roomName: 'x' }).at(0), reconciledChange))).toEqual([[1, null, 'ben', null, null, 'first', false]])
  })

  it('adds no entry if the owner is unchanged', () => {
    expect(buildTrail(annaAt(0), reconciled(observed(true, 'anna'), 10)).items).toHaveLength(1)
  })

  it('gives an earliest and a latest time for an owner change that had no callback', () => {
    const { items, gaps, continuous } = buildTrail(annaAt(0), reconciled(ownerChanged('anna', 'ben'), 20, { occurredAfter: at(5) }))
    const within = { after: at(5), by: at(20) }
    expect(items[0]).toMatchObject({ to: 'anna', until: null, untilWithin: within })
    expect(items[1]).toMatchObject({
      from: null,
      to: 'ben',
      link: 'gap',
      since: null,
      sinceWithin: within,
      occurredAfter: at(5),
      source: 'reconciliation',
    })
    expect(continuous).toBe(false)
    expect(gaps).toMatchObject([{ expected: 'anna', found: 'ben' }])
  })

  it('replaces the inferred owner change with the reported one when the callback arrives late', () => {
    const { items, continuous } = buildTrail(annaAt(0), reconciled(ownerChanged('anna', 'ben'), 20), annaToBenAt(10))
    expect(items.map(({ to, since, source, late }) => [to, since, source, late])).toEqual([
      ['anna', at(0), 'callback', false],
      ['ben', at(10), 'callback', true],
    ])
    expect(continuous).toBe(true)
  })

  it('lists an owner change only once if clock skew makes its callback appear later than the check', () => {
    const trail = buildTrail(annaAt(0), reconciled(ownerChanged('anna', 'ben'), 20), annaToBenAt(21), benToCarlaAt(30))
    expect(toRows(trail)).toEqual([
      [1, null, 'anna', at(0), at(21), 'first', false],
      [1, 'anna', 'ben', at(21), at(30), 'continuous', false],
      [1, 'ben', 'carla', at(30), null, 'continuous', false],
    ])
  })

  it('still shows a gap if a late callback reports only the first of two missed owner changes', () => {
    const { items, continuous } = buildTrail(annaAt(0), reconciled(ownerChanged('anna', 'carla'), 20), annaToBenAt(10))
    expect(items.map(({ from, to, link }) => [from, to, link])).toEqual([
      [null, 'anna', 'first'],
      ['anna', 'ben', 'continuous'],
      [null, 'carla', 'gap'],
    ])
    expect(continuous).toBe(false)
  })

  it('adds an entry if a former owner owns the room again', () => {
    const trail = buildTrail(annaAt(0), annaToBenAt(10), reconciled(observed(true, 'anna'), 20))
    expect(toRows(trail)[2]).toEqual([1, null, 'anna', null, null, 'gap', false])
    expect(trail.items[2]).toMatchObject({ sinceWithin: { after: at(10), by: at(20) } })
  })
})
