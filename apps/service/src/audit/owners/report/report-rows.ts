import type { OwnersPage } from '#ledger'
import { describeTimeBounds, defaultLateCallbackMs, formatCredential, isOkFinding, type RoomEventMetadata, type TimeBounds } from '#room'
import { html, type Html } from '../../../common/html.js'
import type { TimeFormatter } from '../time-formatter.js'

type OwnersItem = OwnersPage['items'][number]

/** The event that a report row is based on. The event shows either who owned the room or that the room was destroyed. */
type Evidence = Pick<OwnersItem, 'eventId' | 'requestedBy' | 'reason' | 'reasonErased' | 'imported'> &
  Pick<RoomEventMetadata, 'actor' | 'source' | 'timeSource' | 'claimedAt' | 'recordedAt' | 'clockOffsetMs' | 'attribution'> & {
    readonly late?: boolean
    /** The zero-based index of the event in the log, or undefined if the event is not in the Merkle tree. */
    readonly index: number | undefined
  }

export type OwnerRow = OwnersItem & Evidence

/** A report row that shows when the room was destroyed. A report has several of these rows if the room ID was reused. */
export interface RoomDestroyedRow {
  readonly life: number
  readonly end: { readonly until: string } | { readonly untilWithin: TimeBounds }
  /** The event that reported the destruction. Undefined if the destruction was only inferred from the room being created again. */
  readonly destroyed: (Evidence & { readonly cause: string | null }) | undefined
}

export const renderOwnerRow = (item: OwnerRow, formatTimes: TimeFormatter): Html => {
  const { to, from, link, since, sinceWithin, until, untilWithin, possible } = item
  const isInferred = link === 'inferred'
  const startText = since ?? (sinceWithin ? describeTimeBounds(sinceWithin) : 'unknown')
  const endText = until ?? (untilWithin && describeTimeBounds(untilWithin))
  return html`<tr>
<th scope="row"><bdi>${to}</bdi>
${(from !== null || link === 'first') && html`<small>${from === null ? 'first known owner' : html`after <bdi>${from}</bdi>`}</small>`}
${(link === 'gap' || isInferred) && html`<mark>${link}</mark>`}${possible && html` <mark>only possible: probably not applied</mark>`}</th>
<td>from: ${markUpTimes(formatTimes(startText))}<br>${endText === undefined ? 'still owner' : html`until: ${markUpTimes(formatTimes(endText))}`}</td>
<td>${isInferred ? 'Not reported. A later event names this account as the previous owner.' : renderAttribution(item)}</td>
<td>${renderEvidence(item, since, formatTimes)}</td>
</tr>
`
}

export const renderRoomDestroyedRow = ({ end, destroyed }: RoomDestroyedRow, formatTimes: TimeFormatter): Html => {
  const occurredAt = 'until' in end ? end.until : null
  return html`<tr>
<th scope="row">Room destroyed${destroyed && html` <small>cause: ${destroyed.cause ?? 'unknown'}</small>`}</th>
<td>${markUpTimes(formatTimes('until' in end ? end.until : describeTimeBounds(end.untilWithin)))}</td>
<td>${destroyed ? renderAttribution(destroyed) : 'Not reported. The room was created again later.'}</td>
<td>${destroyed && renderEvidence(destroyed, occurredAt, formatTimes)}</td>
</tr>
`
}

/** Wraps each UTC timestamp in `<time>`, which the stylesheet keeps on one line. */
const markUpTimes = (text: string): readonly Html[] =>
  text.split(/(\S+Z)/).map((part, index) => (index % 2 === 0 ? html`${part}` : html`<time>${part}</time>`))

const renderAttribution = (evidence: Evidence): Html => {
  const { requestedBy, attribution } = evidence
  return html`${renderActor(evidence)}
${requestedBy && html`<br>${attribution === 'ambiguous' && 'probably '}requested by <bdi>${formatCredential(requestedBy)}</bdi>`}
${requestedBy?.onBehalfOf !== undefined && html`for <bdi>${requestedBy.onBehalfOf}</bdi>`}
<small>Reason: ${renderReason(evidence)}</small>`
}

const renderReason = ({ reason, reasonErased }: Evidence): Html | string => {
  if (reasonErased) {
    return 'erased'
  }
  return reason === undefined ? 'none given' : html`<q>${reason}</q>`
}

const renderActor = ({ actor: { kind, id }, source, timeSource }: Evidence): Html | string => {
  if (kind !== 'system') {
    return html`by <bdi>${id}</bdi>${kind === 'apiClient' && ' (API)'}`
  }
  if (source !== 'callback') {
    return isOkFinding({ source, timeSource }) ? 'accepted by the vendor, but not reported' : 'found by a check'
  }
  return id === 'unknown' ? 'by an unknown actor' : 'by the vendor'
}

const durationUnits: readonly (readonly [name: string, ms: number])[] = [
  ['days', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
  ['ms', 1],
]

/** Formats a duration of at least 1 ms in the largest unit that fits, such as `8.2 s` or `3.5 h`. */
const formatDuration = (ms: number): string => {
  const [unit, unitMs] = durationUnits.find(([, length]) => ms >= length)!
  return `${Number((ms / unitMs).toFixed(1))}\u00a0${unit}`
}

/**
 * Renders the details of the event that a row is based on.
 * @param occurredAt When the event occurred, or null if the exact time is not known.
 */
const renderEvidence = (evidence: Evidence, occurredAt: string | null, formatTimes: TimeFormatter): Html => {
  const { source, imported, timeSource, claimedAt, recordedAt, clockOffsetMs = 0, late, eventId, index } = evidence
  // The time of an import says nothing about when the callback was delivered, and a check does not store the offset of the clocks.
  const isDelayKnown = occurredAt !== null && source === 'callback' && !imported
  const delayMs = isDelayKnown ? Date.parse(recordedAt) + clockOffsetMs - Date.parse(occurredAt) : 0
  const isLate = late || delayMs > defaultLateCallbackMs
  const channel = source === 'callback' ? 'by callback' : 'by check'
  return html`${formatTimes(recordedAt)}${imported && html` <mark>imported</mark>`}${isLate && html` <mark>late</mark>`}${timeSource === 'received' && source === 'callback' && html` <mark>time of receipt</mark>`}
<small>${delayMs > 0 && `${formatDuration(delayMs)} later, `}${imported ? 'from a file' : channel}${index !== undefined && `, event ${index + 1}`}</small>
${claimedAt !== undefined && html`<small>The vendor's timestamp, ${formatTimes(claimedAt)}, is implausible.</small>`}
<small><code>${eventId}</code></small>`
}
