import { describe, expect, it } from 'vitest'
import { signRotationStatement } from '#audit'
import { buildReport, verifyEvidence } from '../../src/export/index.js'
import { append, appendBroadcast, appendChange, readReport, rewrite, timeAt, verifySince } from './support/changed-past.js'
import {
  createFakeLedger,
  createSigner,
  generateKey,
  getVerifierString,
  listReportLines,
  origin,
  toChunks,
} from './support/export-fixture.js'
import { compareEvents, compareTexts, defaultSigner, toExport } from './support/whole-export.js'

const seat = (account) => ({ roomId: 'solo', seats: [{ index: 0, account }] })
/** Events 0 to 5 are a broadcast with transfers. Events 6 to 8 are a create, a seat, and a destroy. */
const audited = [
  ['room-solo', 'RoomCreated', { roomId: 'solo', owner: 'emil', info: { roomName: 'Solo' } }],
  ['onAir-solo', 'SeatsChanged', seat('emil')],
  ['room-solo', 'RoomDestroyed', { roomId: 'solo', cause: null, statistics: { totalGiftCoins: 900 } }],
].reduce((events, event) => append(events, ...event), appendBroadcast([], 'show'))
const erased = rewrite(rewrite(audited, 1, { data: { to: 'erased:1' } }), 2, { data: { from: 'erased:1' } })

const toText = (verdict): string => listReportLines(verdict).join('\n')
const compare = async (earlier, current) => toText(await compareEvents(earlier, current))
const empty = (events, index) => {
  const omit = (fields, kept = []) =>
    Object.fromEntries(Object.keys(fields).flatMap((key) => (kept.includes(key) ? [] : [[key, undefined]])))
  const { data, metadata } = events[index]
  return rewrite(events, index, { type: 'Emptied', data: omit(data), metadata: omit(metadata, ['schema', 'recordedAt']) })
}

describe('a forgery beside a real erasure', () => {
  it.each([
    ['an owner', 6, { data: { owner: 'zora' } }, 'Room solo, line 8: data.owner was "emil" and is now "zora".'],
    ['a seat', 7, { data: seat(null) }, 'Room solo, line 9: data.seats.0.account was "emil" and is now null.'],
    ['coins', 8, { data: { statistics: { totalGiftCoins: 9 } } }, 'totalGiftCoins was 900 and is now 9.'],
    ['a time', 8, { metadata: { occurredAt: timeAt(7) } }, `occurredAt was "${timeAt(8)}" and is now "${timeAt(7)}".`],
    ['a second account', 6, { data: { owner: 'erased:1' } }, /Room solo.*"emil".*one account.*Room show.*"ben"/],
    ['a second account, seen first', 0, { data: { owner: 'erased:1' } }, /"ben".*one account.*data.owner was "anna"/],
    ['a second account in text', 3, { data: { reason: 'Ticket erased:1' } }, /"Ticket 7".*one account.*"ben"/],
    ['a part of a word', 3, { data: { reason: 'Tickerased:2 7' } }, 'data.reason was "Ticket 7"'],
    ['the reason of an event that names nobody erased', 3, { data: { reason: null } }, 'data.reason was "Ticket 7" and is now null.'],
    ['a credential', 3, { data: { requestedBy: { kind: 'apiKey', id: 'erased:2' } } }, 'data.requestedBy.id was "desk"'],
    ['the type to Emptied, but keeps content', 6, { type: 'Emptied' }, 'type was "RoomCreated" and is now "Emptied".'],
  ])('fails if it changes %s', async (_, index, changes, message) => {
    const text = await compare(audited, rewrite(erased, index, changes))
    expect(text).toMatch(/^NOT VERIFIED/)
    expect(text).toMatch(message)
    expect(text).not.toContain('newer verifier')
  })

  it.each([
    ['an attribute', 'RoomUpdated', (topic) => ({ data: { info: { topic } } })],
    ['a parameter', 'RoomUpdateRequested', (topic) => ({ data: { parameters: { topic } } })],
    ['a field of a fact', 'OwnerChanged', (topic) => ({ data: { topic } })],
    ['a field of a seat', 'SeatsChanged', (topic) => ({ data: { seats: [{ index: 0, account: null, topic }] } })],
    ['a field of a new type', 'TopicSet', (topic) => ({ data: { topic } })],
    ['a field of a record', 'LegalHoldPlaced', (topic) => ({ data: { topic } })],
    ['a field of the metadata', 'RoomUpdated', (topic) => ({ metadata: { topic } })],
    ['a detail of the callback', 'RoomUpdated', (topic) => ({ metadata: { callback: { topic } } })],
  ])('fails, and suggests a newer verifier, if it removes %s that the verifier does not know', async (_, type, build) => {
    const { data, metadata } = build('Tea with ben')
    const earlier = append(audited, 'room-solo', type, { roomId: 'solo', ...data }, metadata)
    const current = rewrite(earlier, 9, build(null))

    const text = await compare(earlier, current)
    expect(text).toMatch(/^NOT VERIFIED[^]*topic was "Tea with ben" and is now null.*A newer verifier may explain/)
    expect(text).not.toMatch(/Neither an erasure|its past was changed/)
    expect(await compare(earlier, rewrite(current, 6, { data: { owner: 'zora' } }))).toMatch(/Neither an erasure[^]*its past was changed/)
  })

  it.each([
    ['%\\u00341ben', '%\\u00341erased:1'],
    ['\\u00311ben', '\\u00311erased:1'],
    ['%\\u00311reuben', '%\\u00311reuerased:1'],
    ['%\\u00311bench', '%\\u00311erased:1ch'],
    ['%\\u00311emil', '%\\u00311erased:1'],
    ['%\\u00311ben', '%11erased:1'],
  ])('fails if it changes %j to %j, which is not a replacement of the whole account', async (before, after) => {
    const earlier = append(audited, 'room-solo', 'RoomUpdated', { roomId: 'solo', info: { notice: before } })
    const current = rewrite(rewrite(earlier, 1, { data: { to: 'erased:1' } }), 2, { data: { from: 'erased:1' } })

    expect(await compare(earlier, rewrite(current, 9, { data: { info: { notice: after } } }))).toMatch(/^NOT VERIFIED[^]*notice was/)
  })

  it('fails if it uses the placeholder of an erasure from before the earlier export', async () => {
    expect(await compare(erased, rewrite(erased, 6, { data: { owner: 'erased:1' } }))).toMatch(/^NOT[^]*"emil".*already has erased:1/)
  })

  it('fails if it undoes an erasure', async () => {
    expect(await compare(erased, erased.with(1, audited[1]))).toMatch(/^NOT[^]*was "erased:1" and is now "ben"/)
  })

  it('fails if it empties the access log', async () => {
    const logged = append(audited, 'auditAccess', 'AuditAccessed', { path: '/v1/audit/export' })
    expect(await compare(logged, empty(logged, 9))).toMatch(/^NOT[^]*Stream auditAccess/)
  })

  it.each([
    ['keeps the order', '4', /^Verified/],
    ['reorders simultaneous facts', '8', /^NOT[^]*The new ID/],
    ['repeats the ID of another fact', '1', /^NOT[^]*The new ID/],
  ])('judges a new event ID that %s', async (_, digit, expected) => {
    const toId = (first) => `${first}0000000-0000-5000-8000-000000000000`
    const tied = appendChange(audited.slice(0, 2), 'show', 'ben', 'cleo', { occurredAt: timeAt(1) })
    const events = tied.map((event, index) => ({ ...event, id: toId('136'[index]) }))
    expect(await compare(events, rewrite(events, 1, { id: toId(digit), data: { from: 'erased:1' } }))).toMatch(expected)
  })

  it('shows the room if it removes only text in the name of a real erasure', async () => {
    expect(await compare(audited, rewrite(erased, 6, { data: { info: { roomName: null } } }))).toMatch(/ben.*also removed text.*: solo$/m)
  })
})

describe('the report of a comparison', () => {
  it('has one line for each erasure and one for retention, and says that it names erased people', async () => {
    const verdict = await compareEvents(audited, empty(empty(rewrite(erased, 0, { data: { owner: 'erased:2' } }), 6), 8))
    expect(readReport(verdict).summary).toEqual([
      '4 events were left unchanged.',
      'Erasure: erased:1 replaced ben, which changed 2 events.',
      'Erasure: erased:2 replaced anna, which changed 1 event.',
      expect.stringMatching(`^2 events were emptied.*${timeAt(8)}`),
      '5 events were added after the checkpoint.',
    ])
    expect(toText(verdict)).toMatch(/^Verified.*changes to review[^]*names erased people[^]*^3 events were erased on/m)
  })

  it('has nothing to review after ordinary activity', async () => {
    const verdict = await compareEvents(erased, appendBroadcast(erased, 'show'))
    expect(buildReport(verdict, 'en').outcome).toBe('verified')
    expect(toText(verdict)).not.toMatch(/review|Erasure|erased people|backdated|not compared/i)
  })

  it('lists backdated facts and seats, and says so if the list is shortened', async () => {
    const late = { occurredAt: timeAt(7.5), actor: { kind: 'system', id: 'vendor' } }
    const events = append(appendChange(audited, 'solo', 'emil', 'ida', late), 'onAir-solo', 'SeatsChanged', seat('jon'), late)
    const verdict = await compareEvents(audited, events)
    expect(buildReport(verdict, 'en').sections[1].table.rows).toEqual([
      [timeAt(7.5), 'solo', 'OwnerChanged', 'emil, ida'],
      [timeAt(7.5), 'solo', 'SeatsChanged', 'jon'],
    ])
    expect(buildReport(verdict, 'en', 1).sections[1].paragraphs[0]).toContain('and 1 more')
  })

  it('lists the marked ownerships of the whole record if there is only a checkpoint', async () => {
    const rooms = audited.slice(0, 7)
    const verdict = await verifySince(rooms, rewrite(rooms, 6, { data: { owner: 'zora' } }))
    expect(readReport(verdict).owners).toEqual([expect.stringMatching(/^Room solo: zora.*Rewritten since your checkpoint/)])
    expect(buildReport(verdict, 'en').outcome).toBe('to-review')
  })
})

describe('the two files', () => {
  const [earlier, current] = [toExport(audited), toExport(erased)]

  it.each([
    ['are swapped', current, earlier, 'seem to be swapped'],
    ['have different origins', toExport(audited, createSigner(generateKey(), 'other')), current, 'belongs to another ledger: other'],
    ['have unrelated keys', toExport(audited, createSigner(generateKey())), current, /different keys.*another ledger/],
    ['include a truncated earlier one', earlier.slice(0, 2000), current, /earlier export does not verify.*cut off/],
    ['include an empty earlier one', '', current, /earlier export does not verify.*cut off/],
    ['include a truncated new one', earlier, current.slice(0, 2000), /^The last line is missing/m],
    ['include an edited earlier one', earlier.replace('"emil"', '"zora"'), current, /earlier export does not verify.*was altered/],
  ])('get the cause, and no accusation, if they %s', async (_, first, second, message) => {
    const verdict = await compareTexts(first, second)
    expect(verdict.ok).toBe(false)
    expect(toText(verdict)).toMatch(message)
    expect(verdict.findings.map(({ kind }) => kind)).not.toContain('forged')
  })

  it('are compared where their filters overlap', async () => {
    const rooms = audited.slice(0, 7)
    const [before, after] = [rooms, rewrite(rooms, 6, { data: { owner: 'zora' } })].map((events) => createFakeLedger(events, defaultSigner))
    const compareFiltered = async (first, second, options = { consistentWith: 7 }) =>
      toText(await compareTexts(await before.export(first), await after.export(second, options)))

    expect(await compareFiltered({}, { roomId: 'show' })).toMatch(/^Verified.*review[^]*1 event was not compared[^]*different filters/)
    expect(await compareFiltered({ roomId: 'show' }, {})).toMatch(/^Verified[^]*1 event was rewritten.*solo[^]*Room solo: zora/)
    expect(await compareFiltered({}, { roomId: 'solo' })).toMatch(/^NOT[^]*"emil" and is now "zora"/)
    expect(await compareFiltered({}, { roomId: 'show' }, {})).toMatch(/^NOT[^]*consistentWith=7[^]*different filters/)
  })

  it('may be signed by a key and its successor, but not by a key that only came with the new file', async () => {
    const successor = createSigner(generateKey())
    const [from, to] = [defaultSigner, successor].map(getVerifierString)
    const statement = signRotationStatement({ origin, from, to, at: timeAt(9) }, defaultSigner)
    const rotations = JSON.stringify({ items: [{ vkey: from }, { vkey: to, statement }] })
    const toFiles = (text, files) => ({ exportFile: { name: 'export', size: text.length, read: () => toChunks(text) }, ...files })
    const verify = async (kept, enclosed) =>
      (await verifyEvidence(toFiles(toExport(erased, successor), enclosed), { earlier: toFiles(earlier, kept) }, () => {})).ok

    expect(await verify({ key: from }, { key: to, rotations })).toBe(true)
    expect(await verify({}, { key: to, rotations })).toBe(true)
    expect(await verify({ key: from }, { key: to })).toBe(false)
  })

  it('cannot be checked if the earlier one is not an export', async () => {
    await expect(compareTexts('at,roomId\n', current)).rejects.toThrow('The earlier file is not an NDJSON export')
  })
})
