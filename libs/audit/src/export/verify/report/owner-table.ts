import { formatCsvRow, type CsvColumns } from '#formats'
import { formatCredential, formatReasonCell, toStatedReason, type Requester } from '#room'
import { englishMessages } from '../messages.js'
import type { ListedOwnerChange } from '../owner-changes.js'
import type { ListedTakedown } from '../takedowns.js'
import { describeMarks } from './comparison.js'
import type { Wording } from './wording.js'

export interface ReportTable {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

const columnTitles = ['column-time', 'column-room', 'column-from', 'column-to', 'column-by', 'column-remarks'] as const

export const buildOwnerTable = (changes: readonly ListedOwnerChange[], wording: Wording): ReportTable => ({
  columns: columnTitles.map((code) => wording.say(code)),
  rows: changes.map((change) => buildRow(change, wording)),
})

const buildRow = (change: ListedOwnerChange, wording: Wording): readonly string[] => {
  const { at, sinceWithin, roomId, from, lastKnownOwner, to, request, imported, possible, initiator } = change
  const { say, formatTime, formatBounds } = wording
  const remarks = [
    ...describeMarks(change, wording),
    sinceWithin && say(possible ? 'possible-change' : 'unreported'),
    imported && say('imported'),
    request?.reason && say('reason', { reason: request.reason }),
    request?.reason === null && say('reason-erased'),
    initiator === 'other' && say('outside-action'),
  ]
  return [
    sinceWithin ? formatBounds(sinceWithin) : formatTime(at),
    roomId,
    from ?? (lastKnownOwner === undefined ? say('unknown') : say('last-known', { owner: lastKnownOwner })),
    to,
    describeAuthor({ ...change, requestedBy: request?.requestedBy }, wording),
    remarks.filter(Boolean).join(' '),
  ]
}

const takedownColumnTitles = ['column-time', 'column-room', 'column-owner', 'column-ended-by', 'column-remarks'] as const

export const buildTakedownTable = (takedowns: readonly ListedTakedown[], wording: Wording): ReportTable => ({
  columns: takedownColumnTitles.map((code) => wording.say(code)),
  rows: takedowns.map((takedown) => buildTakedownRow(takedown, wording)),
})

const buildTakedownRow = (takedown: ListedTakedown, wording: Wording): readonly string[] => {
  const { at, within, roomId, owner, imported, reason, reasonErased, kind, afterTakeover, isStated } = takedown
  const { say, formatTime, formatBounds } = wording
  const remarks = [
    ...describeMarks(takedown, wording),
    within && say('unreported-end'),
    imported && say('imported'),
    reason && say('reason', { reason }),
    reasonErased && say('reason-erased'),
    say(afterTakeover ? 'ended-after-takeover' : kind === 'command' ? 'ended-by-command' : 'ended-by-other'),
    isStated && say('stated-takedown'),
  ]
  return [
    within ? formatBounds(within) : formatTime(at),
    roomId,
    owner ?? say('unknown'),
    describeAuthor(takedown, wording),
    remarks.filter(Boolean).join(' '),
  ]
}

type Author = Pick<ListedOwnerChange, 'actor' | 'attribution'> & { readonly requestedBy?: Requester | undefined }

const getOperator = ({ actor }: Author): string | undefined => (actor?.kind === 'system' ? undefined : actor?.id)

const describeAuthor = (author: Author, { say }: Wording): string => {
  const { requestedBy, attribution } = author
  if (!requestedBy) {
    return getOperator(author) ?? say('unknown')
  }
  const { onBehalfOf } = requestedBy
  const id = formatCredential(requestedBy)
  const requester = onBehalfOf === undefined ? id : say('on-behalf-of', { id, onBehalfOf })
  return say(attribution === 'ambiguous' ? 'probably-requested-by' : 'requested-by', { requester })
}

/** Except for `remarks`, the names match those of `GET /v1/owner-changes?format=csv`, so that an auditor can compare the two files. */
const csvColumns: CsvColumns<ListedOwnerChange> = {
  at: ({ at }) => at,
  roomId: ({ roomId }) => roomId,
  from: ({ from }) => from,
  to: ({ to }) => to,
  lastKnownOwner: ({ lastKnownOwner }) => lastKnownOwner,
  sinceAfter: ({ sinceWithin }) => sinceWithin?.after,
  sinceBy: ({ sinceWithin }) => sinceWithin?.by,
  actorId: getOperator,
  requestedBy: ({ request }) => request?.requestedBy.id,
  onBehalfOf: ({ request }) => request?.requestedBy.onBehalfOf,
  attribution: ({ attribution }) => attribution,
  reason: ({ request }) => formatReasonCell(toStatedReason(request?.reason)),
  imported: ({ imported }) => imported ?? false,
  eventId: ({ eventId }) => eventId,
  requestedByName: ({ request }) => request?.requestedBy.name,
  remarks: ({ marks }) => marks?.map((mark) => englishMessages[`mark-${mark}`]).join('; '),
  initiator: ({ initiator }) => initiator,
  possible: ({ possible }) => possible ?? false,
}

/** Formats owner changes for a spreadsheet. Times are in UTC. */
export const formatOwnerChangesCsv = (changes: readonly ListedOwnerChange[]): string => {
  const rows = changes.map((change) => Object.values(csvColumns).map((readCell) => readCell(change)))
  return `\uFEFF${[Object.keys(csvColumns), ...rows].map(formatCsvRow).join('')}`
}
