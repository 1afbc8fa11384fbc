import { describe, expect, it } from 'vitest'
import type { ExportFooter, ExportHeader, ExportRow } from '../../src/export/index.js'
import { buildEvents, createFakeLedger } from './support/export-fixture.js'

const ledger = createFakeLedger(buildEvents(30))
const exportRoomAtSize = async (size: number) => ledger.export({ roomId: 'r1' }, { size })
const roomExport = await exportRoomAtSize(30)
const earlierExport = await exportRoomAtSize(20)
const accountExport = await ledger.export({ account: 'account-5' })

interface ExportParts {
  header: ExportHeader
  rows: ExportRow[]
  footer: ExportFooter
}
const parseExport = (text: string): ExportParts => {
  const [header, ...rows] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
  return { header, footer: rows.pop(), rows }
}
const serializeExport = ({ header, rows, footer }: ExportParts): string =>
  [header, ...rows, footer].map((part) => `${JSON.stringify(part)}\n`).join('')
const alterExport = (text: string, change: (parts: ExportParts) => void): string => {
  const parts = parseExport(text)
  change(parts)
  return serializeExport(parts)
}

/** Removes every trace of the seal, and corrects the number of events. */
const stripSeal = ({ header, rows, footer }: ExportParts): void => {
  delete (header as { sealed?: boolean }).sealed
  delete (footer as { seal?: string }).seal
  delete (footer as { leaves?: string }).leaves
  ;(footer as { events: number }).events = rows.length
}

/** The attacker has only the file, and wants to hide or replace events while every remaining inclusion proof stays valid. */
describe('a signed, filtered export that was tampered with', () => {
  it.each<[string, (parts: ExportParts) => void]>([
    ['no events', stripSeal],
    ['all events', (parts) => (parts.rows.splice(0), stripSeal(parts))],
    ['the last event', (parts) => (parts.rows.pop(), stripSeal(parts))],
    ['the first event', (parts) => (parts.rows.shift(), stripSeal(parts))],
    ['an event in the middle', (parts) => (parts.rows.splice(4, 1), stripSeal(parts))],
  ])('fails verification when its signature is stripped and events are removed (%s)', async (_, change) => {
    for (const text of [roomExport, accountExport]) {
      expect((await ledger.verify(alterExport(text, change))).ok).toBe(false)
    }
  })

  it.each<[string, (parts: ExportParts) => void]>([
    [
      'the last events are removed and the count is lowered',
      ({ rows, footer }) => void (rows.splice(5), Object.assign(footer, { events: 5 })),
    ],
    ['the seal comes from another export', ({ footer }) => void Object.assign(footer, { seal: parseExport(accountExport).footer.seal })],
    [
      'the seal comes from an earlier export of the same room',
      ({ footer }) => void Object.assign(footer, { seal: parseExport(earlierExport).footer.seal }),
    ],
    ['the checkpoint is replaced with an older one', ({ footer }) => void Object.assign(footer, { checkpoint: ledger.checkpoint(20) })],
    [
      'both the checkpoint and the size are replaced with older ones',
      ({ header, footer }) => void (Object.assign(header, { size: 20 }), Object.assign(footer, { checkpoint: ledger.checkpoint(20) })),
    ],
    ['the events come from another export', (parts) => void (parts.rows = parseExport(accountExport).rows)],
    ['the filter is widened', ({ header }) => void Object.assign(header, { filter: { from: '2000-01-01T00:00:00.000Z' } })],
    ['two events are swapped', ({ rows }) => void rows.splice(3, 2, rows[4]!, rows[3]!)],
    ['an event is duplicated', ({ rows }) => void rows.splice(3, 0, rows[3]!)],
    ['the seal is empty', ({ footer }) => void Object.assign(footer, { seal: '' })],
    ['the seal is replaced with the checkpoint', ({ footer }) => void Object.assign(footer, { seal: footer.checkpoint })],
  ])('fails verification if %s, even when unsigned exports are allowed', async (_, change) => {
    for (const allowUnsealed of [false, true]) {
      expect((await ledger.verify(alterExport(roomExport, change), { allowUnsealed })).ok).toBe(false)
    }
  })

  it('fails verification if it is concatenated or spliced with another export', async () => {
    for (const text of [`${earlierExport}${roomExport}`, `${roomExport}${earlierExport}`, `${roomExport}${roomExport}`]) {
      expect((await ledger.verify(text)).ok).toBe(false)
    }
    const [a, b] = [parseExport(earlierExport), parseExport(roomExport)]
    for (const parts of [
      { ...a, footer: b.footer },
      { ...b, footer: a.footer },
      { ...b, rows: a.rows },
      { ...b, header: a.header },
    ]) {
      expect((await ledger.verify(serializeExport(parts), { allowUnsealed: true })).ok).toBe(false)
    }
  })

  it('passes with a warning when unsigned exports are allowed, even though its signature and newest events were removed', async () => {
    const unsealedExport = alterExport(roomExport, (parts) => (parts.rows.splice(5), stripSeal(parts)))
    const { ok, events, notes } = await ledger.verify(unsealedExport, { allowUnsealed: true })
    expect([ok, events, notes[0]]).toEqual([true, 5, { code: 'unsealed-filtered' }])
    // In a single-room export, a gap in the revisions is still detected.
    const exportWithGap = alterExport(roomExport, (parts) => (parts.rows.splice(4, 1), stripSeal(parts)))
    expect((await ledger.verify(exportWithGap, { allowUnsealed: true })).findings).toMatchObject([{ kind: 'revision' }])
    const emptyExport = alterExport(roomExport, (parts) => (parts.rows.splice(0), stripSeal(parts)))
    expect((await ledger.verify(emptyExport, { allowUnsealed: true })).notes).not.toContainEqual(
      expect.objectContaining({ code: 'whole-room' }),
    )
  })
})

describe('export detection', () => {
  it.each([
    'index,eventId,stream\r\n0,a,room-x\r\n',
    '%PDF-1.7\n',
    '{"items":[]}\n',
    '[]',
    '\n',
    'ledger.example/1\n30\nAAAA\n\n— ledger.example/1 AAAA\n',
  ])('reports that the input %j is not an export', async (text) => {
    expect(await ledger.verify(text)).toMatchObject({ ok: false, isExport: false })
  })
  it('recognizes a fragment of an export file', async () => {
    const lines = roomExport.split('\n')
    for (const text of ['', '{"ro', lines[0]!, `x\n${lines[1]}\n`, roomExport.slice(0, 50), `x${roomExport}`]) {
      expect(await ledger.verify(text)).toMatchObject({ ok: false, isExport: true })
    }
  })
})
