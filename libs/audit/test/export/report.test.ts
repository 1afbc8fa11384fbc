import { parse } from 'csv-parse/sync'
import { describe, expect, it } from 'vitest'
import { buildReport, formatOwnerChangesCsv, messageCatalogs, type ExportFilter, type LedgerStatement } from '../../src/export/index.js'
import { buildRestoreNotes } from '../../src/export/verify/restores.js'
import { buildNumberedEvent, createFakeLedger, listReportLines } from './support/export-fixture.js'

const ledger = createFakeLedger([
  buildNumberedEvent(0, 'room-r', 0, { type: 'RoomCreated', data: { roomId: 'r', owner: 'anna', info: {} } }),
  buildNumberedEvent(1, 'room-r', 1, { data: { roomId: 'r', from: '=ben', to: '0042' } }),
])
const at = (minute: number): string => new Date(Date.UTC(2026, 5, 30, 17, minute)).toISOString()
const verify = async (filter: ExportFilter, statement?: LedgerStatement) => ledger.verify(await ledger.export(filter, { statement }))
const covered = { coverageSince: at(0), unreportedChanges: [], zone: 'Asia/Jakarta' }
const listCaveats = async (statement: LedgerStatement) =>
  buildReport(await verify({ from: at(0), to: at(60) }, { ...covered, ...statement }), 'en').sections.find(
    ({ kind }) => kind === 'caveats',
  )!.items

describe('what may be missing', () => {
  it('is empty for a covered period', async () => {
    expect(await listCaveats({})).toEqual([])
  })

  it.each<[LedgerStatement, string]>([
    [{ expiredBefore: at(5) }, 'before 2026-07-01 00:05:00 +07:00 may have expired'],
    [{ coverageSince: at(1) }, 'since 2026-07-01 00:01:00 +07:00'],
    [{ coverageSince: undefined }, 'unknown whether the period is complete'],
    [{ createdAt: at(59) }, 'had not ended'],
    [{ gaps: [{ from: at(1), to: at(3), cause: 'not-running' }] }, '00:03:00 +07:00: the ledger was not running'],
    [{ gaps: [{ from: at(1), to: at(1), cause: 'not-running', cleanStop: true }] }, 'under a minute'],
    [{ gaps: [{ from: at(1), to: at(1), cause: 'restored' }] }, 'a restore'],
    [{ gaps: [{ from: at(1), to: at(3), cause: 'not-arriving' }] }, 'callbacks did not reach the ledger'],
    [{ gaps: [{ from: at(1), to: null, cause: 'new-cause' }] }, 'until the time of the export: new-cause'],
  ])('reports %j', async (statement, words) => {
    expect(await listCaveats(statement)).toEqual([expect.stringContaining(words)])
  })

  it.each([
    ['was acknowledged before the broadcast', 5, [], 'details'],
    ['lost only a later time', 40, [{ from: at(30), to: at(39), cause: 'restored' }], 'details'],
    ['lost a part of the broadcast', 40, [{ from: at(15), to: at(39), cause: 'restored' }], 'caveats'],
    ['does not say what it lost', 40, [], 'caveats'],
  ])('places a restore that %s', async (_, minute, gaps, kind) => {
    const verdict = await verify({ roomId: 'r', from: at(0) }, { ...covered, gaps, owners: { items: [], from: at(10), to: at(20) } })
    const restore = { number: 1, requestedBy: { id: 'operator' }, recordedAt: at(minute), missingEvents: [], omittedRanges: 0 }

    const { sections } = buildReport({ ...verdict, notes: buildRestoreNotes([restore], undefined) }, 'en')

    expect(sections.filter((section) => JSON.stringify(section).includes('The ledger was restored'))).toMatchObject([{ kind }])
  })

  it('cannot be removed from the file, or claimed without a seal', async () => {
    const statement = { ...covered, expiredBefore: at(5) }
    const text = await ledger.export({}, { statement })
    expect((await ledger.verify(text.replace(/"Records may[^"]+",/, ''))).ok).toBe(false)
    const unsealed = await ledger.verify(await ledger.export({}, { statement, sealed: false }), { allowUnsealed: true })
    expect(listReportLines(unsealed).join()).toContain('no signed statement')
  })
})

it.each([
  ['Asia/Jakarta', '2026-07-01 00:00:00 +07:00'],
  ['America/St_Johns', '2026-06-30 14:30:00 -02:30'],
  ['Not/Known', at(0)],
])('shows the period in the zone %s', async (zone, time) => {
  expect(listReportLines(await verify({ from: at(0) }, { zone })).join()).toContain(`Period: from ${time} until`)
})

it('says who owned a room that did not change hands in the period', async () => {
  const lines = listReportLines(await verify({ roomId: 'r', to: '2023-11-14T22:13:21.000Z' }))
  expect(lines).toContain('anna, from 2023-11-14T22:13:20.000Z. This file shows no later change.')
})

it('writes the owner changes as CSV that is safe in a spreadsheet', async () => {
  const csv = formatOwnerChangesCsv((await verify({})).ownerChanges!.changes!)
  expect(parse(csv, { columns: true, bom: true })).toMatchObject([
    { from: '', lastKnownOwner: 'anna', to: "'=ben", actorId: '' },
    { from: "'=ben", to: '="0042"', actorId: 'account-1' },
  ])
})

it('uses only placeholders in Chinese that the English message also has', () => {
  const unknownPlaceholders = Object.entries(messageCatalogs.zh).flatMap(([code, text]) =>
    (text.match(/\{\w+\}/g) ?? []).filter((placeholder) => !messageCatalogs.en[code].includes(placeholder)),
  )
  expect(unknownPlaceholders).toEqual([])
})
