import { toRoomStreamName } from '#room'
import type { RecordedEvent } from '#store/event'

/** Selects the events of an export; absent = all. */
export interface ExportFilter {
  /** The events of this room alone: the stream `room-{roomId}`. */
  readonly roomId?: string
  /** Events that name this account: as owner (past, requested or last), from, to, administrator or actor. */
  readonly account?: string
  /** Happened at or after this time, by `occurredAt`: RFC 3339 UTC with milliseconds. */
  readonly from?: string
  /** Happened before this time. */
  readonly to?: string
  /** Types of event, such as `OwnerChanged`. */
  readonly types?: readonly string[]
}

type Content = Pick<RecordedEvent, 'stream' | 'type' | 'data' | 'metadata'>

export const hasExportFilter = (filter: ExportFilter): boolean => Object.values(filter).some((value) => value !== undefined)

/** One room without any other filter: then a hole in the revisions of its stream is a hole in the export. */
export const selectsWholeRoom = ({ roomId, ...others }: ExportFilter): boolean => roomId !== undefined && !hasExportFilter(others)

/** Tests an event against the filter. An event without a time is in no export that asks for a time. */
export const matchesExportFilter = (
  { roomId, account, from, to, types }: ExportFilter,
  { stream, type, data, metadata }: Content,
): boolean => {
  if (roomId !== undefined && stream !== toRoomStreamName(roomId)) {
    return false
  }
  if (types && !types.includes(type)) {
    return false
  }
  const at = metadata['occurredAt']
  if (from !== undefined && !(typeof at === 'string' && at >= from)) {
    return false
  }
  if (to !== undefined && !(typeof at === 'string' && at < to)) {
    return false
  }
  if (account === undefined) {
    return true
  }
  const paths = ['owner', 'from', 'to', 'lastInfo.owner', 'parameters.owner', 'parameters.newOwner']
  const admins = getFieldAtPath(data, 'admins')
  const named = [
    ...paths.map((path) => getFieldAtPath(data, path)),
    getFieldAtPath(metadata, 'actor.id'),
    ...(Array.isArray(admins) ? admins : []),
  ]
  return named.includes(account)
}

/** A field of a JSON value by its path, such as `actor.id`; undefined where there is none. */
export const getFieldAtPath = (value: unknown, path: string): unknown =>
  path.split('.').reduce((inner, name) => (inner as Readonly<Record<string, unknown>> | null | undefined)?.[name], value)

/**
 * The commitments in the record of an erasure (docs/reference/audit-format.md); undefined for any other event. `remains`: base64 of the
 * SHA-256 of what is left of each event.
 */
export const parseErasureRecord = ({ data, metadata }: Pick<Content, 'data' | 'metadata'>) => {
  const [erasureId, remains] = [getFieldAtPath(data, 'erasureId'), getFieldAtPath(metadata, 'remains')]
  return typeof erasureId === 'string' && Array.isArray(remains) ? { erasureId, remains: remains as readonly unknown[] } : undefined
}

/**
 * Chooses the events of an export, given each in recorded order. An export that holds an erased event also holds the records of
 * that erasure that come later, whatever its types, times and account: only they show that nobody emptied the event by hand.
 */
export const createExportSelector = (filter: ExportFilter) => {
  /** Erasures of events that were taken, and whether a record of each was. */
  const erasures = new Map<unknown, boolean>()
  const isNeeded = (event: Content): boolean => {
    const record = parseErasureRecord(event)
    return record !== undefined && erasures.has(record.erasureId) && matchesExportFilter({ roomId: filter.roomId }, event)
  }
  return {
    takes: (event: Content): boolean => {
      const isRecord = isNeeded(event)
      if (!isRecord && !matchesExportFilter(filter, event)) {
        return false
      }
      if (isRecord) {
        erasures.set(getFieldAtPath(event.data, 'erasureId'), true)
      }
      const erasure = getFieldAtPath(event.metadata, 'erasure.id')
      if (typeof erasure === 'string' && !erasures.has(erasure)) {
        erasures.set(erasure, false)
      }
      return true
    },
    /** True if an event records an erasure whose events are in the export. */
    isNeeded,
    hasErased: (): boolean => erasures.size > 0,
    /** True if the export holds events of an erasure, but no record of it. */
    lacksRecordOf: (erasureId: unknown): boolean => erasures.get(erasureId) === false,
  }
}
