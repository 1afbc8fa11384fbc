import { describe, expect, it } from 'vitest'
import type { ExportFooter, ExportHeader, ExportRow } from '../../src/export/index.js'
import { buildEvents, createFakeLedger } from './support/export-fixture.js'

const ledger = createFakeLedger(buildEvents(30))
const bySize = async (size: number) => ledger.export({ roomId: 'r1' }, { size })
const room = await bySize(30)
const earlier = await bySize(20)
const named = await ledger.export({ account: 'account-5' })

interface Parts {
  head: ExportHeader
  rows: ExportRow[]
  end: ExportFooter
}
const partsOf = (text: string): Parts => {
  const [head, ...rows] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
  return { head, end: rows.pop(), rows }
}
const textOf = ({ head, rows, end }: Parts): string => [head, ...rows, end].map((part) => `${JSON.stringify(part)}\n`).join('')
const alter = (text: string, change: (parts: Parts) => void): string => {
  const parts = partsOf(text)
  change(parts)
  return textOf(parts)
}

/** Removes every trace of the seal, and corrects the number of events. */
const tidy = ({ head, rows, end }: Parts): void => {
  delete (head as { sealed?: boolean }).sealed
  delete (end as { seal?: string }).seal
  delete (end as { leaves?: string }).leaves
  ;(end as { events: number }).events = rows.length
}

/** The attacker has only the file, and wants to hide or replace events while every remaining inclusion proof stays valid. */
describe('a signed, filtered export that was tampered with', () => {
  it.each<[string, (parts: Parts) => void]>([
    ['no events', tidy],
    ['all events', (parts) => (parts.rows.splice(0), tidy(parts))],
    ['the last event', (parts) => (parts.rows.pop(), tidy(parts))],
    ['the first event', (parts) => (parts.rows.shift(), tidy(parts))],
    ['an event in the middle', (parts) => (parts.rows.splice(4, 1), tidy(parts))],
  ])('fails verification when its signature is stripped and events are removed (%s)', async (_, change) => {
    for (const text of [room, named]) {
      expect((await ledger.verify(alter(text, change))).ok).toBe(false)
    }
  })

  it.each<[string, (parts: Parts) => void]>([
    ['the last events are removed and the count is lowered', ({ rows, end }) => void (rows.splice(5), Object.assign(end, { events: 5 }))],
    ['the seal comes from another export', ({ end }) => void Object.assign(end, { seal: partsOf(named).end.seal })],
    ['the seal comes from an earlier export of the same room', ({ end }) => void Object.assign(end, { seal: partsOf(earlier).end.seal })],
    ['the checkpoint is replaced with an older one', ({ end }) => void Object.assign(end, { checkpoint: ledger.checkpoint(20) })],
    [
      'both the checkpoint and the size are replaced with older ones',
      ({ head, end }) => void (Object.assign(head, { size: 20 }), Object.assign(end, { checkpoint: ledger.checkpoint(20) })),
    ],
    ['the events come from another export', (parts) => void (parts.rows = partsOf(named).rows)],
    ['the filter is widened', ({ head }) => void Object.assign(head, { filter: { from: '2000-01-01T00:00:00.000Z' } })],
    ['two events are swapped', ({ rows }) => void rows.splice(3, 2, rows[4]!, rows[3]!)],
    ['an event is duplicated', ({ rows }) => void rows.splice(3, 0, rows[3]!)],
    ['the seal is empty', ({ end }) => void Object.assign(end, { seal: '' })],
    ['the seal is replaced with the checkpoint', ({ end }) => void Object.assign(end, { seal: end.checkpoint })],
  ])('fails verification if %s, even when unsigned exports are allowed', async (_, change) => {
    for (const allowUnsealed of [false, true]) {
      expect((await ledger.verify(alter(room, change), { allowUnsealed })).ok).toBe(false)
    }
  })

  it('fails verification if it is concatenated or spliced with another export', async () => {
    for (const text of [`${earlier}${room}`, `${room}${earlier}`, `${room}${room}`]) {
      expect((await ledger.verify(text)).ok).toBe(false)
    }
    const [a, b] = [partsOf(earlier), partsOf(room)]
    for (const parts of [
      { ...a, end: b.end },
      { ...b, end: a.end },
      { ...b, rows: a.rows },
      { ...b, head: a.head },
    ]) {
      expect((await ledger.verify(textOf(parts), { allowUnsealed: true })).ok).toBe(false)
    }
  })

  it('passes with a warning when unsigned exports are allowed, even though its signature and newest events were removed', async () => {
    const bare = alter(room, (parts) => (parts.rows.splice(5), tidy(parts)))
    const { ok, events, notes } = await ledger.verify(bare, { allowUnsealed: true })
    expect([ok, events, notes[0]]).toEqual([true, 5, { code: 'unsealed-filtered' }])
    // In a single-room export, a gap in the revisions is still detected.
    const holed = alter(room, (parts) => (parts.rows.splice(4, 1), tidy(parts)))
    expect((await ledger.verify(holed, { allowUnsealed: true })).findings).toMatchObject([{ kind: 'revision' }])
    const none = alter(room, (parts) => (parts.rows.splice(0), tidy(parts)))
    expect((await ledger.verify(none, { allowUnsealed: true })).notes).not.toContainEqual(expect.objectContaining({ code: 'whole-room' }))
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
    const lines = room.split('\n')
    for (const text of ['', '{"ro', lines[0]!, `x\n${lines[1]}\n`, room.slice(0, 50), `x${room}`]) {
      expect(await ledger.verify(text)).toMatchObject({ ok: false, isExport: true })
    }
  })
})
