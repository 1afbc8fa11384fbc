import type { OwnersPage } from '#ledger'
import { inWords, usualLateMs, type RoomEventMetadata, type Within } from '#room'
import { html, type Html } from '../../http/html.js'
import type { ShowTimes } from './report-times.js'

type OwnersItem = OwnersPage['items'][number]

/** A fact that reports an owner, or the end of a room. `index`: its place in the log; undefined if it is not under the tree. */
type Evidence = Pick<OwnersItem, 'eventId' | 'requestedBy' | 'reason'> &
  Pick<RoomEventMetadata, 'actor' | 'source' | 'timeSource' | 'claimedAt' | 'recordedAt' | 'attribution'> & {
    readonly late?: boolean
    readonly index: number | undefined
  }

export type OwnerRow = OwnersItem & Evidence

/** The end of one of the room's lives. `destroyed`: the fact that reports it; undefined where only the next life shows it. */
export interface EndRow {
  readonly life: number
  readonly end: { readonly until: string } | { readonly untilWithin: Within }
  readonly destroyed: (Evidence & { readonly cause: string | null }) | undefined
}

export const ownerRow = (item: OwnerRow, times: ShowTimes): Html => {
  const { to, from, link, since, sinceWithin, until, untilWithin } = item
  const isInferred = link === 'inferred'
  const began = since ?? (sinceWithin ? inWords(sinceWithin) : 'unknown')
  const ended = until ?? (untilWithin && inWords(untilWithin))
  return html`<tr>
<th scope="row"><bdi>${to}</bdi>
${(from !== null || link === 'first') && html`<small>${from === null ? 'first owner known' : html`after <bdi>${from}</bdi>`}</small>`}
${(link === 'gap' || isInferred) && html`<mark>${link}</mark>`}</th>
<td>from: ${unbroken(times(began))}<br>${ended === undefined ? 'still owner' : html`until: ${unbroken(times(ended))}`}</td>
<td>${isInferred ? 'Not reported: a later event names this owner.' : who(item)}</td>
<td>${evidence(item, since, times)}</td>
</tr>
`
}

export const endRow = ({ end, destroyed }: EndRow, times: ShowTimes): Html => {
  const at = 'until' in end ? end.until : null
  return html`<tr>
<th scope="row">Room destroyed${destroyed && html` <small>cause: ${destroyed.cause ?? 'not known'}</small>`}</th>
<td>${unbroken(times('until' in end ? end.until : inWords(end.untilWithin)))}</td>
<td>${destroyed ? who(destroyed) : 'Not reported: the room was created again.'}</td>
<td>${destroyed && evidence(destroyed, at, times)}</td>
</tr>
`
}

/** No line of the page ends within a time. */
const unbroken = (text: string): readonly Html[] =>
  text.split(/(\S+Z)/).map((part, index) => (index % 2 === 0 ? html`${part}` : html`<time>${part}</time>`))

const who = (reported: Evidence): Html => {
  const { requestedBy, reason, attribution } = reported
  return html`${actorOf(reported)}
${requestedBy && html`<br>${attribution === 'ambiguous' && 'probably '}requested by <bdi>${requestedBy.id}</bdi>`}
${requestedBy?.onBehalfOf !== undefined && html`for <bdi>${requestedBy.onBehalfOf}</bdi>`}
<small>Reason: ${reason === undefined ? 'none given' : html`<q>${reason}</q>`}</small>`
}

const actorOf = ({ actor: { kind, id }, source }: Evidence): Html | string => {
  if (kind !== 'system') return html`by <bdi>${id}</bdi>${kind === 'apiClient' && ' (API)'}`
  if (source !== 'callback') return 'found by a check'
  return id === 'unknown' ? 'by whom is not known' : 'by the platform'
}

const units: readonly (readonly [string, number])[] = [
  ['days', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
  ['ms', 1],
]

/** A duration in its largest unit: `8.2 s`, `3.5 h`. @param ms at least 1 */
const duration = (ms: number): string => {
  const [unit, size] = units.find(([, size]) => ms >= size)!
  return `${Number((ms / size).toFixed(1))}\u00a0${unit}`
}

/** @param at when it happened; `null` where that is not known */
const evidence = (reported: Evidence, at: string | null, times: ShowTimes): Html => {
  const { source, timeSource, claimedAt, recordedAt, late, eventId, index } = reported
  const delay = at === null ? 0 : Date.parse(recordedAt) - Date.parse(at)
  const isLate = late || delay > usualLateMs
  return html`${times(recordedAt)}${isLate && html` <mark>late</mark>`}${timeSource === 'received' && html` <mark>time of receipt</mark>`}
<small>${delay > 0 && `${duration(delay)} later, `}by ${source === 'callback' ? 'callback' : 'check'}${index !== undefined && `, event ${index + 1}`}</small>
${claimedAt !== undefined && html`<small>The platform's time, ${times(claimedAt)}, cannot be true.</small>`}
<small><code>${eventId}</code></small>`
}
