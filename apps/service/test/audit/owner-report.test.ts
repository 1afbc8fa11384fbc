import { HtmlValidate } from 'html-validate'
import { describe, expect, it } from 'vitest'
import type { AuditLog } from '#audit'
import { createRoomLedger } from '#ledger'
import type { Coverage } from '#ledger/coverage'
import { toRoomStreamName, type RoomEvent } from '#room'
import type { EventToAppend } from '#store'
import { at, recorded } from '../../../../libs/room/test/support/fixtures.js'
import { createMemoryStore } from '../../../../libs/store/test/support/memory-store.js'
import type { CheckpointsService } from '../../src/audit/proofs/checkpoints.service.js'
import type { OwnerLookupDto } from '../../src/audit/owners/owner-lookup.dto.js'
import { GetOwnerReportHandler, GetOwnerReportQuery } from '../../src/audit/owners/report/get-owner-report.handler.js'
import type { ReportPage } from '../../src/audit/owners/report/owner-report.js'
import { Clock } from '../../src/infrastructure/clock.js'

const roomId = 'show'
const hour = 3_600_000
const requestedBy = { kind: 'apiKey', id: 'dashboard', onBehalfOf: 'mia' } as const
const operationId = '6a1f3c52-7b0e-5d54-9f5e-0d2f1b7a9c11'
const withEventId = (n: number) => ({ id: `1c9d0f4e-32b7-5a86-b1d4-00000000000${n}` })

/** Anna creates the room, and a request transfers it to Ben. Ben transfers it to Carl, which is reported late. Carl destroys it. */
const completeLife: readonly RoomEvent[] = [
  recorded(
    { type: 'RoomCreated', data: { roomId, owner: 'anna', info: { roomName: 'Morning show' } } },
    { occurredAt: at(0), recordedAt: at(412) },
    withEventId(0),
  ),
  recorded(
    {
      type: 'OwnerChangeRequested',
      data: { operationId, roomId, parameters: { newOwner: 'ben' }, reason: 'anna is on leave', requestedBy },
    },
    { occurredAt: at(hour) },
    withEventId(1),
  ),
  recorded(
    { type: 'OwnerChanged', data: { roomId, from: 'anna', to: 'ben' } },
    { occurredAt: at(hour), recordedAt: at(hour + 230), operationId, actor: { kind: 'apiClient', id: 'administrator' } },
    withEventId(2),
  ),
  recorded(
    { type: 'OwnerChanged', data: { roomId, from: 'ben', to: 'carl' } },
    { occurredAt: at(2 * hour), recordedAt: at(5 * hour), actor: { kind: 'account', id: 'ben' } },
    withEventId(3),
  ),
  recorded(
    { type: 'RoomDestroyed', data: { roomId, cause: 'DestroyByOwner' } },
    { occurredAt: at(6 * hour), recordedAt: at(6 * hour + 90), actor: { kind: 'account', id: 'carl' } },
    withEventId(4),
  ),
]

/** The first broadcast has an unreported owner change and end. In the second, only a reconciliation check found the last owner. */
const livesWithGaps: readonly RoomEvent[] = [
  recorded({ type: 'OwnerChanged', data: { roomId, from: '2026-99-01T25:00Z', to: 'ben</b><!--' } }, { occurredAt: at(0) }, withEventId(0)),
  recorded(
    { type: 'OwnerChanged', data: { roomId, from: 'dora', to: 'fay' } },
    { occurredAt: at(9_000), timeSource: 'received' },
    withEventId(1),
  ),
  recorded({ type: 'RoomCreated', data: { roomId, owner: 'anna', info: {} } }, { occurredAt: at(2 * hour) }, withEventId(2)),
  recorded(
    { type: 'RoomObserved', data: { roomId, exists: true, owner: 'eve' } },
    { occurredAt: at(3 * hour), source: 'reconciliation', timeSource: 'observed', occurredAfter: at(2 * hour) },
    withEventId(3),
  ),
]

const checkpoint = {
  note: `room-ledger.local/1\n48213\nBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc=\n\n— room-ledger.local/1 ${'A'.repeat(92)}\n`,
}
const getReport = async (events: readonly RoomEvent[], query: Partial<OwnerLookupDto> = {}): Promise<ReportPage> => {
  const store = createMemoryStore()
  await store.append(toRoomStreamName(roomId), events as unknown as readonly EventToAppend[], 'noStream')
  const ledger = createRoomLedger(store, { sdkAppId: 1, now: () => new Date().toISOString() })
  const auditLog = { indexOf: () => 48_200 } as unknown as AuditLog
  const checkpoints = { signNow: async () => checkpoint } as unknown as CheckpointsService
  const coverage = { since: null, findGaps: () => [], describeGaps: async (gaps) => gaps } as unknown as Coverage
  const handler = new GetOwnerReportHandler(ledger, auditLog, store, checkpoints, coverage, new Clock())
  const page = await handler.execute(new GetOwnerReportQuery({ roomId, ...query }, { kind: 'apiKey', id: 'auditor' }))
  if ('refused' in page) {
    throw new Error(page.refused)
  }
  return page
}

/** Returns the visible text of the page, on one line. */
const extractText = ({ page }: ReportPage): string =>
  page
    .replace(/<style>.*<\/style>/s, '')
    .replace(/<[^>]+>/g, ' ')
    .replace(/[\s\u00a0]+/g, ' ')
    .replaceAll('&amp;', '&')
const extractCode = (report: ReportPage): string => /Verification code ([\dA-F-]{19})/.exec(extractText(report))![1]!

describe('the owner report', () => {
  it("lists each owner and the room's destruction, with the actor, reason, and reporting delay", async () => {
    const text = extractText(await getReport(completeLife))
    for (const expected of [
      'Owners of room Morning show',
      'Name Morning show Status destroyed Last owner carl',
      'The owner trail is continuous',
      'anna first known owner from: 2026-03-26T17:00:00.000Z until: 2026-03-26T18:00:00.000Z by anna Reason: none given',
      'by administrator (API) requested by dashboard for mia Reason: anna is on leave 2026-03-26T18:00:00.230Z 230 ms later, by callback, event 48201',
      '2026-03-26T22:00:00.000Z late 3 h later',
      'Room destroyed cause: DestroyByOwner 2026-03-26T23:00:00.000Z by carl',
    ]) {
      expect(text).toContain(expected)
    }
  })

  it('shows the state at the requested time, in the requested time zone', async () => {
    const text = extractText(await getReport(completeLife, { at: at(2.5 * hour), knownAt: at(3 * hour), zone: 'Europe/Berlin' }))
    expect(text).toContain('Status active Owner ben State at 2026-03-26 20:30:00.000 +1 As known at 2026-03-26 21:00:00.000 +1')
    expect(text).toContain('until')
    expect(text).not.toMatch(/carl|destroyed cause/)
  })

  it('marks gaps in the owner trail, inferred owners, and inexact times', async () => {
    const momentText = extractText(await getReport(livesWithGaps, { at: at(2.5 * hour) }))
    expect(momentText).toContain('Owner uncertain: anna or eve')
    expect(momentText).toContain('The owner trail has 1 gap')
    const text = extractText(await getReport(livesWithGaps))
    expect(text).toContain('The owner trail has 2 gaps')
    expect(text).toContain('dora inferred from: unknown between 2026-03-26T17:00:00.000Z and 2026-03-26T17:00:09.000Z')
    expect(text).toContain(
      'Room destroyed unknown between 2026-03-26T17:00:09.000Z and 2026-03-26T19:00:00.000Z Not reported. The room was created again later. Broadcast 2',
    )
  })

  it('keeps the verification code of a printed report stable when new events arrive', async () => {
    const before = await getReport(completeLife.slice(0, -1))
    const { roomId: _, ...query } = Object.fromEntries(new URLSearchParams(/report\?(\S+Z)/.exec(extractText(before))![1]))
    expect(extractCode(await getReport(completeLife, query))).toBe(extractCode(before))
    expect(extractCode(await getReport(completeLife))).not.toBe(extractCode(before))
  })

  it.each([
    ['a room from creation to destruction', completeLife],
    ['a room with missing events and account names that look like HTML or timestamps', livesWithGaps],
  ])('renders valid, accessible HTML for %s', async (_, events) => {
    const { page } = await getReport(events, { zone: 'Asia/Kolkata' })
    const { results } = await new HtmlValidate({ extends: ['html-validate:recommended', 'html-validate:a11y'] }).validateString(page)
    expect(results.flatMap(({ messages }) => messages)).toEqual([])
  })
})
