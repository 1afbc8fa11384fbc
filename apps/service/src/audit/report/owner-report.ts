import { hash } from 'node:crypto'
import type { OwnersPage } from '#ledger'
import type { AsOf } from '#room'
import { toCanonicalJson } from '#audit'
import type { PresentedRoom } from '../../common/room.presenter.js'
import { html, Html } from '../../common/html.js'
import { createTimeFormatter } from '../time-formatter.js'
import { renderEndRow, renderOwnerRow, type EndRow, type OwnerRow } from './report-rows.js'
import { buildStylesheet } from './report-style.js'

interface OwnerReport extends Pick<OwnersPage, 'gaps' | 'notes'>, AsOf {
  readonly room: PresentedRoom
  /** States who owned the room at `at`, in the same words as `GET /v1/audit/owner`. */
  readonly sentence: string
  readonly owners: readonly OwnerRow[]
  readonly ends: readonly EndRow[]
  /** When the last fact in the report was recorded. Passing this time as `knownAt` reproduces the report later. */
  readonly lastRecordedAt: string
  /** The time zone in which times are shown. */
  readonly zone: string
  /** The signed note. */
  readonly checkpoint: string
  readonly generatedAt: string
  readonly generatedFor: string
}

export interface ReportPage {
  readonly page: string
  readonly contentSecurityPolicy: string
}

/** The code depends only on the recorded facts, so everyone who requests the same report gets the same code. */
const computeVerificationCode = ({ room: { roomId, status, info }, owners, ends, gaps }: OwnerReport): string =>
  hash('sha256', toCanonicalJson({ roomId, status, name: info.roomName, owners, ends, gaps }))
    .slice(0, 16)
    .toUpperCase()
    .replace(/(?<=.)(?=(.{4})+$)/g, '-')

const glossary = {
  callback: 'The streaming platform reported it by itself.',
  check: 'The ledger asked the platform, and found it so.',
  late: 'Recorded more than a minute after it happened, or after a newer change.',
  gap: 'At least one change of owner before this one was never reported. Nobody knows how many there were.',
  inferred: 'No event made this account the owner; a later one names it as the owner before.',
  'time of receipt': 'The platform gave no usable time: it had happened by then.',
  event: 'An entry of the ledger: its place in the log, and its id.',
  life: 'A room id can be used again after the room was destroyed. Each use is a life.',
}

/** Renders a room's owner trail as a printable page. The page has no scripts and loads no other resources. */
export const renderOwnerReport = (report: OwnerReport): ReportPage => {
  const {
    room,
    sentence,
    owners,
    ends,
    gaps,
    notes = [],
    at,
    knownAt,
    lastRecordedAt,
    zone,
    checkpoint,
    generatedAt,
    generatedFor,
  } = report
  const { roomId, info, status, owner, uncertain = [] } = room
  const formatTimes = createTimeFormatter(zone)
  const code = computeVerificationCode(report)
  const style = buildStylesheet(code)
  /** @param value Null if the value is not known. */
  const describeField = (field: string, value: unknown): string => {
    const candidates = uncertain.find((entry) => entry.field === field)?.candidates
    if (candidates) {
      return `not certain: ${candidates.join(' or ')}, or another in between that nobody reported`
    }
    return value === '' ? 'none' : String(value ?? 'not known')
  }
  const reproduceQuery = new URLSearchParams({ roomId, ...(at !== undefined && { at }), knownAt: lastRecordedAt })
  const lives = [...Map.groupBy([...owners, ...ends], ({ life }) => life)].toSorted(([a], [b]) => a - b)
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
<p class="answer"><bdi>${sentence}</bdi></p>
${renderDefinitions({
  'Room id': roomId,
  Name: describeField('roomName', info.roomName),
  Status: describeField('status', status),
  [status === 'destroyed' ? 'Last owner' : 'Owner']: describeField('owner', owner),
  'State at': formatTimes(at ?? generatedAt),
  'As known at': formatTimes(knownAt ?? generatedAt),
  'Time zone': zone,
  'Made at': formatTimes(generatedAt),
  'Made for': generatedFor,
})}
${renderVerdict(owners.length, gaps.length)}
${notes.length > 0 && html`<ul>${notes.map((note) => html`<li><bdi>${formatTimes(note)}</bdi></li>`)}</ul>`}
<table>
<thead><tr><th scope="col">Owner</th><th scope="col">When</th><th scope="col">Who, and why</th><th scope="col">Recorded</th></tr></thead>
${lives.map(
  ([life, rows]) => html`<tbody>
${lives.length > 1 && html`<tr><th colspan="4" scope="rowgroup">Life ${life}</th></tr>`}
${rows.map((row) => ('end' in row ? renderEndRow(row, formatTimes) : renderOwnerRow(row, formatTimes)))}</tbody>
`,
)}</table>
<section><h2>What the words mean</h2>${renderDefinitions(glossary)}</section>
<section>
<h2>How to check this page</h2>
<p>Verification code <strong>${code}</strong>. Anyone who may read the audit gets this page again, with the same code, at
<code>/v1/audit/report?${reproduceQuery.toString().replaceAll('%3A', ':')}</code>.</p>
<p>To prove it without the service, take the export <code>/v1/audit/export?roomId=${encodeURIComponent(roomId)}</code>, the program
<code>/verify.mjs</code> and the ledger's public key: <code>node verify.mjs EXPORT --key KEY</code>. The page was made at this signed checkpoint:</p>
<pre>${checkpoint
    .trim()
    .split('\n')
    .map((line) => html`${line}<br>`)}</pre>
</section>
</main>
</body>
</html>
`
  // Allows the report's own stylesheet and nothing else.
  const contentSecurityPolicy = `default-src 'none'; style-src 'sha256-${hash('sha256', style, 'base64')}'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`
  return { page: page.text, contentSecurityPolicy }
}

const renderDefinitions = (terms: Readonly<Record<string, string>>): Html =>
  html`<dl>${Object.entries(terms).map(([term, meaning]) => html`<div><dt>${term}</dt><dd><bdi>${meaning}</bdi></dd></div>\n`)}</dl>`

const renderVerdict = (ownerCount: number, gapCount: number): Html => {
  if (ownerCount === 0) {
    return html`<p class="verdict broken">No owner is recorded.</p>`
  }
  if (gapCount === 0) {
    return html`<p class="verdict">The chain of owners is continuous: each owner took over from the one before.</p>`
  }
  return html`<p class="verdict broken">The chain of owners has ${gapCount} ${gapCount === 1 ? 'gap' : 'gaps'}: at least one change of owner was not reported ${gapCount === 1 ? 'there' : 'at each'}.</p>`
}
