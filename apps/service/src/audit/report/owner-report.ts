import { hash } from 'node:crypto'
import type { OwnersPage } from '#ledger'
import type { Standpoint } from '#room'
import { canonicalJson } from '#audit'
import type { PresentedRoom } from '../../rooms/present.js'
import { html, Html } from '../../http/html.js'
import { endRow, ownerRow, type EndRow, type OwnerRow } from './report-rows.js'
import { reportStyle } from './report-style.js'
import { timesIn } from './report-times.js'

interface OwnerReport extends Pick<OwnersPage, 'gaps' | 'notes'>, Standpoint {
  readonly room: PresentedRoom
  /** The answer to who owned the room then, which `GET /v1/audit/owner` gives too. */
  readonly sentence: string
  readonly owners: readonly OwnerRow[]
  readonly ends: readonly EndRow[]
  /** When the newest fact was recorded of those that are known here: as known then, the report is the same at any time. */
  readonly newestAt: string
  /** The time zone in which times are shown, by its IANA name. */
  readonly zone: string
  readonly checkpoint: string
  readonly madeAt: string
  readonly madeFor: string
}

export interface ReportPage {
  readonly page: string
  readonly policy: string
}

/** The same for everybody who asks for the same report, unless the record says something else. */
const codeOf = ({ room: { roomId, status, info }, owners, ends, gaps }: OwnerReport): string =>
  hash('sha256', canonicalJson({ roomId, status, name: info.roomName, owners, ends, gaps }))
    .slice(0, 16)
    .toUpperCase()
    .replace(/(?<=.)(?=(.{4})+$)/g, '-')

const words = {
  callback: 'The streaming platform reported it by itself.',
  check: 'The ledger asked the platform, and found it so.',
  late: 'Recorded more than a minute after it happened, or after a newer change.',
  gap: 'At least one change of owner before this one was never reported. Nobody knows how many there were.',
  inferred: 'No event made this account the owner; a later one names it as the owner before.',
  'time of receipt': 'The platform gave no usable time: it had happened by then.',
  event: 'An entry of the ledger: its place in the log, and its id.',
  life: 'A room id can be used again after the room was destroyed. Each use is a life.',
}

/** One room's owners as a page to be printed and filed. No script, nothing from elsewhere. */
export const ownerReport = (report: OwnerReport): ReportPage => {
  const { room, sentence, owners, ends, gaps, notes = [], at, knownAt, newestAt, zone, checkpoint, madeAt, madeFor } = report
  const { roomId, info, status, owner, uncertain = [] } = room
  const times = timesIn(zone)
  const code = codeOf(report)
  const style = reportStyle(code)
  /** @param value `null` where it is not known */
  const known = (field: string, value: unknown): string => {
    const candidates = uncertain.find((one) => one.field === field)?.candidates
    if (candidates) return `not certain: ${candidates.join(' or ')}, or another in between that nobody reported`
    return value === '' ? 'none' : String(value ?? 'not known')
  }
  const query = new URLSearchParams({ roomId, ...(at !== undefined && { at }), knownAt: newestAt })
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
${list({
  'Room id': roomId,
  Name: known('roomName', info.roomName),
  Status: known('status', status),
  [status === 'destroyed' ? 'Last owner' : 'Owner']: known('owner', owner),
  'State at': times(at ?? madeAt),
  'As known at': times(knownAt ?? madeAt),
  'Time zone': zone,
  'Made at': times(madeAt),
  'Made for': madeFor,
})}
${verdict(owners.length, gaps.length)}
${notes.length > 0 && html`<ul>${notes.map((note) => html`<li><bdi>${times(note)}</bdi></li>`)}</ul>`}
<table>
<thead><tr><th scope="col">Owner</th><th scope="col">When</th><th scope="col">Who, and why</th><th scope="col">Recorded</th></tr></thead>
${lives.map(
  ([life, rows]) => html`<tbody>
${lives.length > 1 && html`<tr><th colspan="4" scope="rowgroup">Life ${life}</th></tr>`}
${rows.map((row) => ('end' in row ? endRow(row, times) : ownerRow(row, times)))}</tbody>
`,
)}</table>
<section><h2>What the words mean</h2>${list(words)}</section>
<section>
<h2>How to check this page</h2>
<p>Verification code <strong>${code}</strong>. Anyone who may read the audit gets this page again, with the same code, at
<code>/v1/audit/report?${query.toString().replaceAll('%3A', ':')}</code>.</p>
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
  // Lets a browser show the report in its own style, and nothing else.
  const policy = `default-src 'none'; style-src 'sha256-${hash('sha256', style, 'base64')}'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`
  return { page: page.text, policy }
}

const list = (terms: Readonly<Record<string, string>>): Html =>
  html`<dl>${Object.entries(terms).map(([term, meaning]) => html`<div><dt>${term}</dt><dd><bdi>${meaning}</bdi></dd></div>\n`)}</dl>`

const verdict = (owners: number, gaps: number): Html => {
  if (owners === 0) return html`<p class="verdict broken">No owner is recorded.</p>`
  if (gaps === 0) return html`<p class="verdict">The chain of owners is continuous: each owner took over from the one before.</p>`
  return html`<p class="verdict broken">The chain of owners has ${gaps} ${gaps === 1 ? 'gap' : 'gaps'}: at least one change of owner was not reported ${gaps === 1 ? 'there' : 'at each'}.</p>`
}
