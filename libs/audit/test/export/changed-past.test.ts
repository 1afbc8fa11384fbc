import { parse } from 'csv-parse/sync'
import { describe, expect, it } from 'vitest'
import { buildReport, formatOwnerChangesCsv } from '../../src/export/index.js'
import {
  append,
  appendBroadcast,
  appendChange,
  appendRequest,
  disguise,
  hashContent,
  readReport,
  rewrite,
  timeAt,
  verifySince,
} from './support/changed-past.js'
import { createFakeLedger, listReportLines } from './support/export-fixture.js'

const audited = appendBroadcast(appendBroadcast([], 'show'), 'other')
const replaceBen = (events, account) => rewrite(rewrite(events, 1, { data: { to: account } }), 2, { data: { from: account } })
const readSummary = async (before, after) => readReport(await verifySince(before, after)).summary

describe('the section after the verdict', () => {
  it('counts each kind of event, with its rooms or times', async () => {
    const emptied = rewrite(rewrite(replaceBen(audited, 'zora'), 7, { type: 'Emptied' }), 6, { type: 'Emptied' })
    expect(await readSummary(audited, appendChange(emptied, 'late', 'ida', 'jon', { occurredAt: timeAt(3) }))).toEqual([
      '8 events were left unchanged.',
      expect.stringMatching(/^2 events were rewritten since your checkpoint.* Rooms: show$/),
      expect.stringMatching(`^2 events were emptied since your checkpoint.*${timeAt(7)}`),
      expect.stringMatching(`^5 events were added.*${timeAt(3)}`),
      expect.stringMatching(`^Added facts that are backdated: 1.*${timeAt(11)}.* Rooms: late$`),
    ])
  })

  it('mentions no change for ordinary activity, or for an erasure that the checkpoint covers', async () => {
    const erased = replaceBen(audited, 'erased:1')
    const events = rewrite(appendBroadcast(erased, 'show'), erased.length + 1, { data: { to: 'erased:2' } })
    const verdict = await verifySince(erased, appendChange(events, 'new', 'ida', 'jon', { occurredAt: timeAt(11) }))
    expect(readReport(verdict).summary[0]).toBe('14 events were left unchanged.')
    expect(JSON.stringify(buildReport(verdict, 'en'))).not.toMatch(/since your checkpoint|rewritten|emptied|backdated|forgery|as new as/i)
  })

  it('does not trust a covered record that was itself rewritten', async () => {
    const erased = rewrite(audited, 7, { data: { to: 'erased:1' } })
    const forged = disguise(erased[1], { data: { to: 'zora' } })
    const events = rewrite(erased.with(1, forged), 12, { metadata: { remains: [erased[7], forged].map(hashContent) } })
    expect(await readSummary(erased, events)).toContainEqual(expect.stringMatching(/^3 events were rewritten.* Rooms: show, other$/))
  })

  it.each([
    ['an implausible time and an old recording time', { occurredAt: '2999-01-01T00:00:00.000Z', recordedAt: timeAt(1.5) }],
    ['a later time that sorts earlier', { occurredAt: timeAt(1.5).replace('Z', '-05:00') }],
  ])('counts a fact with %s as backdated', async (_, metadata) => {
    expect((await readSummary(audited, appendChange(audited, 'show', 'ben', 'zora', metadata))).at(-1)).toMatch(/backdated.*show$/)
  })

  describe('a check that is dated before the checkpoint', () => {
    const created = append([], 'room-live', 'RoomCreated', { roomId: 'live', owner: 'anna', info: { roomName: 'a' } })
    const before = appendBroadcast(appendChange(appendBroadcast(created, 'show'), 'live', 'anna', 'ben'), 'other')
    const readLastLine = async (roomId, data, second) => {
      const metadata = { source: 'reconciliation', timeSource: 'observed', occurredAt: timeAt(second) }
      return (await readSummary(before, append(before, `room-${roomId}`, 'RoomObserved', { roomId, exists: true, ...data }, metadata))).at(
        -1,
      )
    }

    it.each([
      ['adds an unknown value', { info: { notice: 'n' } }, 3],
      ['repeats the known values', { owner: 'ben', info: { roomName: 'a' } }, 9],
    ])('is not backdated if it only %s', async (_, data, second) => {
      expect(await readLastLine('live', data, second)).toMatch(/^1 event was added/)
    })

    it.each([
      ['has another title', 'live', { info: { roomName: 'b' } }, 9],
      ['has another owner', 'live', { owner: 'zora' }, 9],
      ["has today's owner at an earlier time", 'live', { owner: 'ben' }, 3],
      ['precedes the room', 'live', { info: { notice: 'n' } }, -1],
      ['finds no room', 'live', { exists: false }, 9],
      ['reopens a room', 'show', { info: { notice: 'n' } }, 9],
    ])('is backdated if it %s', async (_, roomId, data, second) => {
      expect(await readLastLine(roomId, data, second)).toMatch(/^Added facts that are backdated: 1/)
    })
  })

  it("warns of the export's own checkpoint, and says what a report without a checkpoint shows", async () => {
    const ledger = createFakeLedger(audited)
    expect((await readSummary(audited, audited))[0]).toContain('as new as the export')
    expect(listReportLines(await ledger.verify(await ledger.export())).join()).toContain('shows only what the ledger signs today')
  })
})

describe('the remarks', () => {
  it.each([
    ['an owner is replaced', replaceBen(audited, 'zora'), 'Rewritten', 'anna zora cleo', 'zora cleo'],
    ['only the first owner is replaced', rewrite(audited, 0, { data: { owner: 'zora' } }), 'Rewritten', 'zora anna', 'anna'],
    ['the end is moved', rewrite(audited, 5, { metadata: { occurredAt: timeAt(4.5) } }), 'Rewritten', 'dana', ''],
    ['a reason is replaced', rewrite(audited, 3, { data: { reason: 'Other' } }), 'Rewritten', 'dana', 'dana'],
    ['a request is detached', rewrite(audited, 3, { data: { operationId: 'other' } }), 'Rewritten', 'dana', 'dana'],
    [
      'a request is emptied and added again',
      appendRequest(rewrite(audited, 3, { type: 'Emptied' }), 'show', 'operation-0', 'Other'),
      'Added',
      'dana',
      'dana',
    ],
    ['a change is backdated', appendChange(audited, 'show', 'dana', 'zora', { occurredAt: timeAt(4.5) }), 'Added', 'dana zora', 'zora'],
    [
      'an update is backdated',
      append(audited, 'room-show', 'RoomUpdated', { roomId: 'show', info: {} }, { occurredAt: timeAt(2) }),
      'Added',
      '',
      '',
    ],
  ])('are on exactly the affected rows if %s', async (_, events, kind, markedOwners, markedChanges) => {
    const verdict = await verifySince(audited, events, { roomId: 'show' })
    const { owners, changes } = readReport(verdict)
    const remark = `${kind} since your checkpoint`
    const listMarked = (rows, readOwner) =>
      rows
        .filter((row) => JSON.stringify(row).includes(remark))
        .map(readOwner)
        .join(' ')
    const csvRows = parse(formatOwnerChangesCsv(verdict.ownerChanges!.changes!), { columns: true, bom: true })

    expect(listMarked(owners, (row) => row.split(',')[0])).toBe(markedOwners)
    expect(listMarked(changes, (row) => row.split('|')[3])).toBe(markedChanges)
    expect(listMarked(csvRows, (row) => row.to)).toBe(markedChanges)
    expect([...owners, ...changes].join().replaceAll(remark, '')).not.toContain('checkpoint')
  })

  it('are on an owner whom the ledger only states', async () => {
    const owners = { items: [{ account: 'zora', since: timeAt(1), until: timeAt(2), eventId: audited[1].id }] }
    const verdict = await verifySince(audited, replaceBen(audited, 'zora'), { roomId: 'show', types: ['OwnerChanged'] }, { owners })
    expect(readReport(verdict).owners).toEqual([expect.stringMatching(/^zora.*Rewritten since your checkpoint/)])
  })

  it('are counted if a shortened list omits their rows', async () => {
    const events = rewrite(replaceBen(audited, 'zora'), 11, {})
    const shorten = async (filter) => JSON.stringify(buildReport(await verifySince(audited, events, filter), 'en', 1))
    expect(await shorten({ roomId: 'show' })).toMatch(/3 more, including 2 marked.*2 more, including 1 marked/)
    expect(await shorten({})).toContain('Rooms: show, and 1 more')
  })
})

it('keeps the reason of an owner change if a second request for its operation is appended', async () => {
  const { changes } = readReport(await verifySince(audited, appendRequest(audited, 'show', 'operation-0', 'Other')))
  expect(changes[2]).toMatch(/\|Reason: "Ticket 7"$/)
})
