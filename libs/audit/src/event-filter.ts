import { restoresStream } from '#audit/proofs'
import { isOnAirEventType, toOnAirStreamName, toRoomStreamName, listAccountsOfFact } from '#room'
import type { RecordedEvent } from '#store/event'

/** Selects the events in an export. An omitted field matches every event. */
export interface ExportFilter {
  /**
   * Matches only this room's events, which are in the stream `room-{roomId}`. The room's on-air events match only if `types` includes their
   * type.
   */
  readonly roomId?: string
  /** Matches events that name this account as an owner (previous, new, requested, or last known), an administrator, or the actor. */
  readonly account?: string
  /**
   * Selects the events that would change if this account were erased. `matchesExportFilter` ignores this field, because a match cannot be
   * determined from a single event. The service selects these events itself.
   */
  readonly subject?: string
  /** Selects the broadcasts that this account owned, with their commands. Like `subject`, the service selects these events itself. */
  readonly owner?: string
  /** Selects one broadcast of `roomId`, with its commands. The service selects these events too. */
  readonly life?: number
  /** Matches events whose `occurredAt` is at or after this time: an RFC 3339 UTC timestamp with milliseconds. */
  readonly from?: string
  /** Matches events whose `occurredAt` is before this time. */
  readonly to?: string
  /** Event types, such as `OwnerChanged`. */
  readonly types?: readonly string[]
}

/** In `types`, it matches every event, also on-air events. The list still names the known types, because older verifiers go by them. */
export const anyType = '*'

/** Returns the types that a filter is limited to, or undefined if it is not. */
export const getTypeLimit = ({ types }: ExportFilter): readonly string[] | undefined => (types?.includes(anyType) ? undefined : types)

type EventContent = Pick<RecordedEvent, 'stream' | 'type' | 'data' | 'metadata'>

export const hasExportFilter = (filter: ExportFilter): boolean => Object.values(filter).some((value) => value !== undefined)

/** Returns true if `roomId` is the only filter. In that case, the export must contain the room's revisions without gaps. */
export const isRoomOnlyFilter = ({ roomId, ...others }: ExportFilter): boolean =>
  roomId !== undefined && !hasExportFilter({ ...others, types: getTypeLimit(others) })

/** Tests an event against the filter. An event without `occurredAt` never matches a filter that has a time range. */
export const matchesExportFilter = (
  { roomId, account, from, to, types }: ExportFilter,
  { stream, type, data, metadata }: EventContent,
): boolean => {
  const toStreamName = types !== undefined && isOnAirEventType(type) ? toOnAirStreamName : toRoomStreamName
  if (roomId !== undefined && stream !== toStreamName(roomId)) {
    return false
  }
  if (getTypeLimit({ types })?.includes(type) === false) {
    return false
  }
  const occurredAt = getField(metadata, 'occurredAt')
  if (from !== undefined && !(typeof occurredAt === 'string' && occurredAt >= from)) {
    return false
  }
  if (to !== undefined && !(typeof occurredAt === 'string' && occurredAt < to)) {
    return false
  }
  return account === undefined || listFilterAccounts({ type, data, metadata }).includes(account)
}

/** Returns the accounts that `ExportFilter.account` matches. */
export const listFilterAccounts = ({ type, data, metadata }: Pick<EventContent, 'type' | 'data' | 'metadata'>): readonly string[] => {
  const parameters = getField(data, 'parameters')
  const admins = getField(data, 'admins')
  const accounts: readonly unknown[] = [
    getField(data, 'owner'),
    getField(data, 'from'),
    getField(data, 'to'),
    getField(getField(data, 'lastInfo'), 'owner'),
    getField(parameters, 'owner'),
    getField(parameters, 'newOwner'),
    getField(getField(metadata, 'actor'), 'id'),
    ...(Array.isArray(admins) ? admins : []),
    // The fields above match in events of any type. This adds the accounts that a fact has under other names.
    ...listAccountsOfFact({ type, data }),
  ]
  return [...new Set(accounts.filter((account) => typeof account === 'string'))]
}

/** Reads a field of a value that another program may have written, and that therefore may not be an object. */
export const getField = (value: unknown, name: string): unknown => (value as Readonly<Record<string, unknown>> | null | undefined)?.[name]

/** Reads a nested field by a dotted path, such as `actor.id`. Returns undefined if the field does not exist. */
export const getFieldAtPath = (value: unknown, path: string): unknown => path.split('.').reduce(getField, value)

/**
 * Parses the record that documents an erasure (see docs/reference/audit-format.md). Returns undefined for any other event. In the result,
 * `remains` has one base64 SHA-256 hash per erased event, computed from the content that was left after the erasure.
 */
export const parseErasureRecord = ({ data, metadata }: Pick<EventContent, 'data' | 'metadata'>) => {
  const [erasureId, remains] = [getField(data, 'erasureId'), getField(metadata, 'remains')]
  return typeof erasureId === 'string' && Array.isArray(remains) ? { erasureId, remains: remains as readonly unknown[] } : undefined
}

/**
 * Selects the events for an export. Pass each event to `select` in recording order. If an erased event is selected, the records of that
 * erasure are selected too, regardless of the type, time, and account filters. These records prove that the change was an erasure and not
 * tampering. Restore records are always selected.
 */
export const createExportSelector = (filter: ExportFilter) => {
  /** The IDs of the erasures that affected a selected event. The value is true once the record of that erasure has been selected too. */
  const hasRecordByErasureId = new Map<unknown, boolean>()
  const erasuresOfRestores = new Set<unknown>()
  const isRequiredErasureRecord = (event: EventContent): boolean => {
    const record = parseErasureRecord(event)
    if (!record || !hasRecordByErasureId.has(record.erasureId)) {
      return false
    }
    // Restore records do not belong to a room. If an erasure changed a restore record, that erasure is documented in the `erasures`
    // stream.
    const isForRestore = event.stream === 'erasures' && erasuresOfRestores.has(record.erasureId)
    return isForRestore || matchesExportFilter({ roomId: filter.roomId }, event)
  }
  return {
    select: (event: EventContent): boolean => {
      const isRecord = isRequiredErasureRecord(event)
      const isRestore = event.stream === restoresStream
      if (!isRecord && !isRestore && !matchesExportFilter(filter, event)) {
        return false
      }
      if (isRecord) {
        hasRecordByErasureId.set(getFieldAtPath(event.data, 'erasureId'), true)
      }
      const erasure = getFieldAtPath(event.metadata, 'erasure.id')
      if (isRestore) {
        erasuresOfRestores.add(erasure)
      }
      if (typeof erasure === 'string' && !hasRecordByErasureId.has(erasure)) {
        hasRecordByErasureId.set(erasure, false)
      }
      return true
    },
    /** Returns true if the event is an erasure record that is needed to verify an erased event in the export. */
    isRequiredErasureRecord,
    /** Returns the number of erasures that affected the events selected so far. */
    countErasures: (): number => hasRecordByErasureId.size,
    listErasureIds: (): readonly string[] => [...hasRecordByErasureId.keys()].map(String),
    /** Returns true if the export contains events affected by this erasure, but no record of the erasure. */
    lacksRecordOf: (erasureId: unknown): boolean => hasRecordByErasureId.get(erasureId) === false,
  }
}
export type ExportSelector = ReturnType<typeof createExportSelector>
