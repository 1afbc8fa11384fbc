import { createHash, hash } from 'node:crypto'
import { mapWithoutBlocking } from '#async'
import type { OwnersPage } from '#ledger'
import { toTimeSpan, type DescribedGap } from '#ledger/coverage'
import { formatCredential, describeOwnerGaps, type BroadcastFigures, type PointInTimeFilter } from '#room'
import { type RestoreRecord, toCanonicalJson } from '#audit'
import { createWording, describeBroadcast } from '#audit/export/verify'
import type { PresentedRoom } from '../../../common/room.presenter.js'
import { html, Html } from '../../../common/html.js'
import { describeCoverageGap, describeResolvedGap } from '../coverage-sentence.js'
import { createTimeFormatter, type TimeFormatter } from '../time-formatter.js'
import { renderRoomDestroyedRow, renderOwnerRow, type RoomDestroyedRow, type OwnerRow } from './report-rows.js'
import { buildStylesheet } from './report-style.js'

interface OwnerReport extends Pick<OwnersPage, 'gaps'>, PointInTimeFilter {
  readonly room: PresentedRoom
  /** Set if the report was requested for one broadcast. */
  readonly life: number | undefined
  readonly figures: BroadcastFigures | undefined
  /** A sentence that says who owned the room at the requested time. `GET /v1/audit/owner` returns the same sentence. */
  readonly sentence: string
  /** The IDs of the events that the sentence is based on. */
  readonly evidence: readonly string[]
  /** The retention cutoff, if the report covers time before it. */
  readonly expiredBefore: string | undefined
  /** The coverage gaps to mention since the room's creation. */
  readonly coverageGaps: readonly DescribedGap[]
  /** When coverage was first recorded, if the room may be older. */
  readonly coverageSince: string | undefined
  readonly owners: readonly OwnerRow[]
  readonly ends: readonly RoomDestroyedRow[]
  /** When the last event in the report was recorded. Passing this time as `knownAt` reproduces the report later. */
  readonly lastRecordedAt: string
  /** The time zone in which times are shown. */
  readonly zone: string
  /** The checkpoint in the C2SP signed note format, or undefined if signing is suspended. */
  readonly checkpoint: string | undefined
  readonly restores: readonly RestoreRecord[]
  readonly generatedAt: string
  readonly generatedFor: string
}

export interface ReportPage {
  readonly page: string
  readonly contentSecurityPolicy: string
}

const unhashedOwnerFields = {
  imported: undefined,
  reasonErased: undefined,
  clockOffsetMs: undefined,
  initiator: undefined,
  possible: undefined,
}

/**
 * Computes the report's verification code. It depends only on the recorded events, so the same report always has the same code. Printed
 * codes must stay valid across releases, so the hash covers all of the room's broadcasts and omits `imported`, `reasonErased`, and
 * the `unhashedOwnerFields`.
 */
const computeVerificationCode = async ({ room: { roomId, status, info }, owners, ends, gaps }: OwnerReport): Promise<string> => {
  // This hashes the canonical JSON of all these fields, with sorted keys. The lists can be long, so they are hashed one item at a time.
  const digest = createHash('sha256')
  const addList = async (prefix: string, items: readonly object[]): Promise<void> => {
    digest.update(`${prefix}[`)
    await mapWithoutBlocking(items, (item, index) => digest.update(`${index === 0 ? '' : ','}${toCanonicalJson(item)}`))
    digest.update(']')
  }
  await addList(
    '{"ends":',
    ends.map((row) => ({ ...row, destroyed: row.destroyed && { ...row.destroyed, imported: undefined, reasonErased: undefined } })),
  )
  await addList(',"gaps":', gaps)
  await addList(
    `${info.roomName === undefined ? '' : `,"name":${toCanonicalJson(info.roomName)}`},"owners":`,
    owners.map((row) => ({ ...row, ...unhashedOwnerFields })),
  )
  digest.update(`,"roomId":${toCanonicalJson(roomId)},"status":${toCanonicalJson(status)}}`)
  return digest
    .digest('hex')
    .slice(0, 16)
    .toUpperCase()
    .replace(/(?<=.)(?=(.{4})+$)/g, '-')
}

const glossary = {
  callback: 'The vendor, which hosts the room, reported the change.',
  check: 'The ledger found the change by checking the room with the vendor.',
  late: 'The change was recorded more than a minute after it happened, or later than a newer change.',
  gap: 'At least one owner change before this one was never reported. The number of missing changes is unknown.',
  inferred: 'No event shows this account becoming the owner, but a later event names it as the previous owner.',
  'time of receipt': 'The vendor sent no usable timestamp. The change happened at or before the time shown.',
  event: 'An entry in the ledger, identified by its position in the log and its ID.',
  broadcast: 'One use of a room ID, from creation to destruction. An ID can be reused after its room is destroyed.',
}

const importedTerm = {
  imported: 'The change was read from a file at the time shown, and not received from the vendor. It is only as trustworthy as that file.',
}

/** A report for one moment shows only that broadcast. If the moment lies between two broadcasts, the evidence may add the next one. */
const selectShownRows = ({ at, life: requestedLife, room, evidence, owners, ends, gaps }: OwnerReport) => {
  const lives = new Set([room.life, ...owners.filter(({ eventId }) => evidence.includes(eventId)).map(({ life }) => life)])
  const isShown = ({ life }: { readonly life: number }): boolean =>
    requestedLife === undefined ? at === undefined || lives.has(life) : life === requestedLife
  return { owners: owners.filter(isShown), ends: ends.filter(isShown), gaps: gaps.filter(isShown) }
}

/** A report for one moment mentions the coverage gaps of the broadcast that it shows, and any others up to that moment. */
const selectShownCoverageGaps = ({ at, coverageGaps }: OwnerReport, shownOwners: readonly OwnerRow[]): readonly DescribedGap[] => {
  const [first, last] = [shownOwners[0], shownOwners.at(-1)]
  const shown = toTimeSpan({ from: first?.since ?? first?.sinceWithin?.after, to: last?.until ?? last?.untilWithin?.by })
  return coverageGaps.filter(({ from, to }) => at === undefined || (to > shown.from && from <= Math.max(shown.to, Date.parse(at))))
}

/** Renders a room's owner trail as a printable page. The page has no scripts and loads no other resources. */
export const renderOwnerReport = async (report: OwnerReport): Promise<ReportPage> => {
  const { room, life, figures, sentence, expiredBefore, at, knownAt, lastRecordedAt, zone, checkpoint, generatedAt, generatedFor } = report
  const { owners, ends, gaps } = selectShownRows(report)
  const notes = describeOwnerGaps(owners).map(({ text }) => text.replace(/^Life/, 'Broadcast'))
  const coverageGaps = selectShownCoverageGaps(report, owners)
  const hasImports = owners.some(({ imported }) => imported) || ends.some(({ destroyed }) => destroyed?.imported)
  const { roomId, info, status, owner, uncertain = [] } = room
  const formatTimes = createTimeFormatter(zone)
  const code = await computeVerificationCode(report)
  const style = buildStylesheet(code)
  /** Formats a room field for display. Unless the field is uncertain, null means unknown for the owner, and erased for the name. */
  const describeField = (field: string, value: unknown): string => {
    const nullText = field === 'roomName' ? 'erased' : 'unknown'
    const candidates = uncertain.find((entry) => entry.field === field)?.candidates
    if (candidates) {
      return `uncertain: ${candidates.map((candidate) => candidate ?? nullText).join(' or ')}, or ${field === 'owner' ? 'somebody in between whom' : 'another value in between that'} nobody reported`
    }
    if (value === null) {
      return nullText
    }
    return value === '' ? 'none' : String(value ?? 'unknown')
  }
  const reproduceQuery = new URLSearchParams({
    roomId,
    ...(life !== undefined && { life: String(life) }),
    ...(at !== undefined && { at }),
    knownAt: lastRecordedAt,
  })
  const tableBodies = await renderTableBodies([...owners, ...ends], formatTimes)
  const page = html`<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Owners of room ${roomId}</title>
<style>${new Html(style)}</style>
</head>
<body>
<main>
<header><p>Room Ledger: owner audit trail</p><h1>Owners of room <bdi>${String(info.roomName || roomId)}</bdi></h1></header>
${checkpoint === undefined && uncoveredWarning}
<p class="answer"><bdi>${sentence}</bdi></p>
${renderDefinitions({
  'Room ID': roomId,
  Covers: (life ?? at) === undefined ? 'All recorded broadcasts' : `Broadcast ${life ?? room.life}`,
  Name: describeField('roomName', info.roomName),
  Status: describeField('status', status),
  [status === 'destroyed' ? 'Last owner' : 'Owner']: describeField('owner', owner),
  'State at': formatTimes(at ?? generatedAt),
  'As known at': formatTimes(knownAt ?? generatedAt),
  'Time zone': zone,
  'Generated at': formatTimes(generatedAt),
  'Generated for': generatedFor,
})}
${renderVerdict(owners.length, gaps.length, coverageGaps.filter(({ resolution }) => !resolution).length)}
${coverageGaps.length > 0 && html`<ul>${coverageGaps.map((gap) => renderCoverageGap(gap, formatTimes))}</ul>`}
${report.coverageSince !== undefined && html`<p>The ledger has no record of whether it could receive callbacks before ${formatTimes(report.coverageSince)}.</p>`}
${expiredBefore !== undefined && html`<p>Broadcasts that ended before ${formatTimes(expiredBefore)} may have expired under the retention policy, and are then missing from this report.</p>`}
${report.restores.map((restore) => renderRestore(restore, formatTimes))}
${notes.length > 0 && html`<ul>${notes.map((note) => html`<li><bdi>${formatTimes(note)}</bdi></li>`)}</ul>`}
<table>
<thead><tr><th scope="col">Owner</th><th scope="col">When</th><th scope="col">Changed by, and why</th><th scope="col">Recorded</th></tr></thead>
${tableBodies}</table>
${figures && renderFigures(figures)}
<section><h2>Glossary</h2>${renderDefinitions(hasImports ? { ...glossary, ...importedTerm } : glossary)}</section>
<section>
<h2>How to verify this report</h2>
<p>Verification code <strong>${code}</strong>. Anyone with audit access can reproduce this report, with the same code, at
<code>/v1/audit/report?${reproduceQuery.toString().replaceAll('%3A', ':')}</code>.</p>
${checkpoint !== undefined && renderCheckpoint(roomId, checkpoint)}
</section>
</main>
</body>
</html>
`
  // Allows the report's own stylesheet and nothing else.
  const contentSecurityPolicy = `default-src 'none'; style-src 'sha256-${hash('sha256', style, 'base64')}'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`
  return { page: page.text, contentSecurityPolicy }
}

/** Renders one table body for each life of the room (the period from its creation to its destruction). */
const renderTableBodies = async (rows: readonly (OwnerRow | RoomDestroyedRow)[], formatTimes: TimeFormatter): Promise<readonly Html[]> => {
  const renderedRows = await mapWithoutBlocking(rows, (row) => ({
    life: row.life,
    markup: 'end' in row ? renderRoomDestroyedRow(row, formatTimes) : renderOwnerRow(row, formatTimes),
  }))
  const lives = [...Map.groupBy(renderedRows, ({ life }) => life)].toSorted(([a], [b]) => a - b)
  return mapWithoutBlocking(
    lives,
    ([life, lifeRows]) => html`<tbody>
${lives.length > 1 && html`<tr><th colspan="4" scope="rowgroup">Broadcast ${life}</th></tr>`}
${lifeRows.map(({ markup }) => markup)}</tbody>
`,
  )
}

const renderFigures = (figures: BroadcastFigures): Html =>
  html`<section><h2>Totals and time on air</h2>
<ul>${describeBroadcast(figures, createWording('en')).map((line) => html`<li><bdi>${line}</bdi></li>`)}</ul>
<p>These figures are as known when the report was generated. The verification code does not cover them.</p></section>`

const renderDefinitions = (terms: Readonly<Record<string, string>>): Html =>
  html`<dl>${Object.entries(terms).map(([term, meaning]) => html`<div><dt>${term}</dt><dd><bdi>${meaning}</bdi></dd></div>\n`)}</dl>`

const renderCoverageGap = (gap: DescribedGap, formatTimes: TimeFormatter): Html => {
  const { reason, resolution } = gap
  const declaration = reason !== undefined && html` Reported as: <bdi>${reason}</bdi>`
  if (!resolution) {
    return html`<li>${describeCoverageGap(gap, formatTimes).en}${declaration}</li>`
  }
  const person = resolution.by ? formatCredential(resolution.by) : 'an administrator'
  return html`<li>${describeResolvedGap(gap, formatTimes)}${declaration}<br>
Resolved on ${formatTimes(resolution.at)} by <bdi>${person}</bdi>. Reason: <bdi>${resolution.reason ?? 'not in the access log'}</bdi></li>`
}

const renderVerdict = (ownerCount: number, gapCount: number, coverageGapCount: number): Html => {
  if (ownerCount === 0) {
    return html`<p class="verdict broken">No owner is recorded.</p>`
  }
  if (gapCount === 0 && coverageGapCount > 0) {
    return html`<p class="verdict broken">The recorded owners follow each other directly, but owner changes may be missing from the periods below.</p>`
  }
  if (gapCount === 0) {
    return html`<p class="verdict">The owner trail is continuous: each owner took over directly from the previous one.</p>`
  }
  return html`<p class="verdict broken">The owner trail has ${gapCount} ${gapCount === 1 ? 'gap' : 'gaps'}, where at least one owner change was not reported.</p>`
}

const renderCheckpoint = (
  roomId: string,
  checkpoint: string,
): Html => html`<p>To verify it without the service, download <code>/v1/audit/evidence?roomId=${encodeURIComponent(roomId)}</code> and follow the instructions inside.
Alternatively, download <code>/v1/audit/export?roomId=${encodeURIComponent(roomId)}</code>, <code>/verify.mjs</code>, and the ledger's public key, and run <code>node verify.mjs EXPORT --key KEY</code>. The report is covered by this signed checkpoint:</p>
<pre>${checkpoint
  .trim()
  .split('\n')
  .map((line) => html`${line}<br>`)}</pre>`

const uncoveredWarning = html`<p class="verdict broken">This report is not covered by a checkpoint, because signing is suspended. Either the checkpoint sink cannot be read, or the ledger has lost or changed events, for example because a backup was restored.</p>`

const renderRestore = ({ number, recordedAt, requestedBy, reason }: RestoreRecord, formatTimes: (text: string) => string): Html =>
  html`<p>The ledger may lack events, because it was restored. Restore ${number} was acknowledged by <bdi>${formatCredential(requestedBy)}</bdi> at ${formatTimes(recordedAt)}. Reason: <bdi>${reason ?? 'erased'}</bdi></p>`
