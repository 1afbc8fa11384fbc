import { describeMissingRanges, parseRestoreRecord, type RestoreRecord } from '#audit'
import { formatCsvLine, formatCsvRow, type CsvIdStyle } from '#formats'
import { getRoomIdOfStream } from '#room'
import { getFieldAtPath } from '../../event-filter.js'
import { readEventsForExport, type EventSelection, type ExportSource } from './select-leaves.js'

/**
 * Maps each CSV column to a list of event field paths. The first path that exists supplies the value. See docs/reference/export-format.md
 * for the meaning of each column.
 */
const columns: Readonly<Record<string, readonly string[]>> = {
  index: ['index'],
  eventId: ['event.id'],
  stream: ['event.stream'],
  revision: ['event.revision'],
  roomId: ['roomId', 'event.data.roomId'],
  type: ['event.type'],
  occurredAt: ['event.metadata.occurredAt'],
  timeSource: ['event.metadata.timeSource'],
  recordedAt: ['event.metadata.recordedAt'],
  source: ['event.metadata.source'],
  actorKind: ['event.metadata.actor.kind'],
  actorId: ['event.metadata.actor.id'],
  operationId: ['event.metadata.operationId', 'event.data.operationId'],
  requestedBy: ['event.data.requestedBy.id'],
  onBehalfOf: ['event.data.requestedBy.onBehalfOf'],
  reason: ['event.data.reason'],
  owner: ['event.data.owner'],
  from: ['event.data.from'],
  to: ['event.data.to'],
  note: ['note'],
  data: ['event.data'],
  leafHash: ['leafHash'],
  imported: ['imported'],
  requestedByName: ['event.data.requestedBy.name'],
  attribution: ['event.metadata.attribution'],
  occurredAfter: ['event.metadata.occurredAfter'],
}
export const csvColumns: readonly string[] = Object.keys(columns)

/**
 * Writes an export as CSV, one line at a time. CSV exports cannot be verified, so they do not require a signed checkpoint. If there is no
 * checkpoint, every row contains a note that says so.
 * @param bom Adds a byte order mark, for programs that otherwise do not recognize UTF-8.
 */
export async function* writeCsv(source: ExportSource, request: EventSelection, bom = false, ids?: CsvIdStyle): AsyncGenerator<string> {
  yield `${bom ? '\uFEFF' : ''}${formatCsvRow(csvColumns)}`
  const notes = Map.groupBy(request.notes ?? [], ({ eventId }) => eventId)
  const missingEvents = request.missingEvents?.length ? ` Events are missing: ${describeMissingRanges(request.missingEvents)}.` : ''
  const uncoveredNotice = `This export is not covered by a checkpoint, because signing is suspended.${missingEvents}`
  let rowCount = 0
  for await (const { index, event, leaf, leafHash } of readEventsForExport(source, request, false)) {
    const texts = notes.get(event.id)?.map(({ text }) => text) ?? []
    if (leaf.erasure !== undefined) {
      texts.push(`Personal data was removed by erasure ${leaf.erasure}.`)
    }
    const restore = parseRestoreRecord(event)
    if (restore) {
      texts.push(describeRestore(restore))
    }
    if (request.checkpoint.note === undefined) {
      texts.push(uncoveredNotice)
    }
    const roomId = getRoomIdOfStream(event.stream)
    const imported = getFieldAtPath(event, 'metadata.callback.receivedFrom') === 'import'
    const fields = { index, event, leafHash: leafHash.toString('base64'), note: texts.join(' ') || undefined, roomId, imported }
    yield formatCsvLine(
      Object.values(columns).map((paths) => paths.map((path) => getFieldAtPath(fields, path)).find((value) => value !== undefined)),
      ids,
    )
    rowCount += 1
  }
  if (rowCount === 0 && request.checkpoint.note === undefined) {
    yield formatCsvRow(csvColumns.map((column) => (column === 'note' ? uncoveredNotice : undefined)))
  }
}

const describeRestore = ({ number, checkpoint, missingEvents }: RestoreRecord): string => {
  const lostCheckpoint = checkpoint ? ` The log is no longer consistent with its signed checkpoint of ${checkpoint.size} events.` : ''
  const lostEvents = missingEvents.length > 0 ? ` Events are permanently missing: ${describeMissingRanges(missingEvents)}.` : ''
  return `Restore ${number} was acknowledged.${lostCheckpoint}${lostEvents}`
}
