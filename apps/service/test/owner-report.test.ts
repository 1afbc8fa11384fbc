import { HtmlValidate } from 'html-validate'
import { describe, expect, it } from 'vitest'
import { foldRoom, type RoomEvent } from '#room'
import { at, recorded } from '../../../libs/room/test/given.js'
import { ReportOwnersHandler, ReportOwners, type ReportQuery } from '../src/audit/report/report.controller.js'
import type { ReportPage } from '../src/audit/report/owner-report.js'
import type { Audit, Rooms } from '../src/parts.js'

const roomId = 'show'
const hour = 3_600_000
const requestedBy = { kind: 'apiKey', id: 'dashboard', onBehalfOf: 'mia' } as const
const operationId = '6a1f3c52-7b0e-5d54-9f5e-0d2f1b7a9c11'
const id = (n: number) => ({ id: `1c9d0f4e-32b7-5a86-b1d4-00000000000${n}` })

/** anna creates the room; ben gets it by a request, and carl from him, which is heard of late; carl destroys it. */
const life: readonly RoomEvent[] = [
  recorded(
    { type: 'RoomCreated', data: { roomId, owner: 'anna', info: { roomName: 'Morning show' } } },
    { occurredAt: at(0), recordedAt: at(412) },
    id(0),
  ),
  recorded(
    {
      type: 'OwnerChangeRequested',
      data: { operationId, roomId, parameters: { newOwner: 'ben' }, reason: 'anna is on leave', requestedBy },
    },
    { occurredAt: at(hour) },
    id(1),
  ),
  recorded(
    { type: 'OwnerChanged', data: { roomId, from: 'anna', to: 'ben' } },
    { occurredAt: at(hour), recordedAt: at(hour + 230), operationId, actor: { kind: 'apiClient', id: 'administrator' } },
    id(2),
  ),
  recorded(
    { type: 'OwnerChanged', data: { roomId, from: 'ben', to: 'carl' } },
    { occurredAt: at(2 * hour), recordedAt: at(5 * hour), actor: { kind: 'account', id: 'ben' } },
    id(3),
  ),
  recorded(
    { type: 'RoomDestroyed', data: { roomId, cause: 'DestroyByOwner' } },
    { occurredAt: at(6 * hour), recordedAt: at(6 * hour + 90), actor: { kind: 'account', id: 'carl' } },
    id(4),
  ),
]

/** A first life with a gap whose end nobody reported, and a second one in which only a look showed the last owner. */
const unclear: readonly RoomEvent[] = [
  recorded({ type: 'OwnerChanged', data: { roomId, from: '2026-99-01T25:00Z', to: 'ben</b><!--' } }, { occurredAt: at(0) }, id(0)),
  recorded({ type: 'OwnerChanged', data: { roomId, from: 'dora', to: 'fay' } }, { occurredAt: at(9_000), timeSource: 'received' }, id(1)),
  recorded({ type: 'RoomCreated', data: { roomId, owner: 'anna', info: {} } }, { occurredAt: at(2 * hour) }, id(2)),
  recorded(
    { type: 'RoomObserved', data: { roomId, exists: true, owner: 'eve' } },
    { occurredAt: at(3 * hour), source: 'reconciliation', timeSource: 'observed', occurredAfter: at(2 * hour) },
    id(3),
  ),
]

const checkpoint = {
  note: `room-ledger.local/1\n48213\nBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc=\n\n— room-ledger.local/1 ${'A'.repeat(92)}\n`,
}
const reportOf = async (events: readonly RoomEvent[], query: Partial<ReportQuery> = {}): Promise<ReportPage> => {
  const rooms = { ledger: { load: async () => foldRoom(events) } } as unknown as Rooms
  const audit = { auditor: { checkpointNow: async () => checkpoint }, log: { indexOf: () => 48_200 } } as unknown as Audit
  const page = await new ReportOwnersHandler(rooms, audit).execute(
    new ReportOwners({ query: { roomId, ...query }, by: { kind: 'apiKey', id: 'auditor' } }),
  )
  if ('refused' in page) throw new Error(page.refused)
  return page
}

/** What a reader of the page reads, on one line. */
const textOf = ({ page }: ReportPage): string =>
  page
    .replace(/<style>.*<\/style>/s, '')
    .replace(/<[^>]+>/g, ' ')
    .replace(/[\s\u00a0]+/g, ' ')
    .replaceAll('&amp;', '&')
const codeIn = (report: ReportPage): string => /Verification code ([\dA-F-]{19})/.exec(textOf(report))![1]!

describe("a room's owner report", () => {
  it('given a life, then it tells each owner and the end, with who, why and how late, and where no reason was given', async () => {
    const text = textOf(await reportOf(life))
    for (const said of [
      'Owners of room Morning show',
      'Name Morning show Status destroyed Last owner carl',
      'The chain of owners is continuous',
      'anna first owner known from: 2026-03-26T17:00:00.000Z until: 2026-03-26T18:00:00.000Z by anna Reason: none given',
      'by administrator (API) requested by dashboard for mia Reason: anna is on leave 2026-03-26T18:00:00.230Z 230 ms later, by callback, event 48201',
      '2026-03-26T22:00:00.000Z late 3 h later',
      'Room destroyed cause: DestroyByOwner 2026-03-26T23:00:00.000Z by carl',
    ])
      expect(text).toContain(said)
  })

  it('given a moment and a time zone, then it shows what held then, in that zone', async () => {
    const text = textOf(await reportOf(life, { at: at(2.5 * hour), knownAt: at(3 * hour), zone: 'Europe/Berlin' }))
    expect(text).toContain('Status active Owner ben State at 2026-03-26 20:30:00.000 +1 As known at 2026-03-26 21:00:00.000 +1')
    expect(text).toContain('until')
    expect(text).not.toMatch(/carl|destroyed cause/)
  })

  it('given what nobody knows, then it says so: gaps, owners that are only named, and moments within bounds', async () => {
    const text = textOf(await reportOf(unclear, { at: at(2.5 * hour) }))
    expect(text).toContain('Owner not certain: anna or eve')
    expect(text).toContain('The chain of owners has 2 gaps')
    expect(text).toContain('dora inferred from: unknown between 2026-03-26T17:00:00.000Z and 2026-03-26T17:00:09.000Z')
    expect(text).toContain(
      'Room destroyed unknown between 2026-03-26T17:00:09.000Z and 2026-03-26T19:00:00.000Z Not reported: the room was created again. Life 2',
    )
  })

  it('given the address on it, when more has happened since, then the same page has the same code, and another page another', async () => {
    const before = await reportOf(life.slice(0, -1))
    const { roomId: _, ...query } = Object.fromEntries(new URLSearchParams(/report\?(\S+Z)/.exec(textOf(before))![1]))
    expect(codeIn(await reportOf(life, query))).toBe(codeIn(before))
    expect(codeIn(await reportOf(life))).not.toBe(codeIn(before))
  })

  it.each([
    ['a plain life', life],
    ['much that is unclear, and names that are none', unclear],
  ])('given %s, then html-validate has nothing to object to', async (_, events) => {
    const { page } = await reportOf(events, { zone: 'Asia/Kolkata' })
    const { results } = await new HtmlValidate({ extends: ['html-validate:recommended', 'html-validate:a11y'] }).validateString(page)
    expect(results.flatMap(({ messages }) => messages)).toEqual([])
  })
})
