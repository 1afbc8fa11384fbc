import { randomUUID } from 'node:crypto'
import type { Page, PageRequest } from '#index'
import { findRoomIdInPath, isRequester, type Requester } from '#room'
import {
  bisectStream,
  createDeduplicatingAppender,
  decodeListCursor,
  encodeListCursor,
  type EventStore,
  type JsonObject,
  type RecordedEvent,
} from '#store'
import { createApiClientEventMetadata, type EnvelopeContext } from '../common/envelope.js'
import { KeyChangeLog } from './key-change-log.js'
import type { Refusal } from '../common/refusal.js'
import { toParameterName } from '../stored-events/event-fields.js'
import { accessLogStream, accessEventType } from '../common/streams.js'

/**
 * An API request that required an audit or admin scope, a write to a webhook, or a write that was denied.
 * @schemaName Access
 */
export interface AccessRecord extends JsonObject {
  readonly method: string
  /** The route template, such as `/v1/rooms/{roomId}/reconcile`. */
  readonly route: string
  /** The path as it was sent: percent-encoded and without the query string. */
  readonly path: string
  readonly query: { readonly [name: string]: string }
  /** Matches the response's `X-Request-Id` header and the service's log. */
  readonly requestId: string
  readonly requestedBy: Requester & JsonObject
}

/** The data of an `AuditAccessed` event. */
type RecordedAccess = AccessRecord & {
  readonly status?: number
  readonly cut?: boolean
  /** True if a console page made the request automatically when it was opened. */
  readonly automatic?: boolean
}

/** An entry must match every field that is set. */
export interface AccessFilter {
  /** The ID of the credential, or the name beside it. */
  readonly by?: string | undefined
  readonly onBehalfOf?: string | undefined
  /** Matches requests that have this room ID in their path or query. */
  readonly roomId?: string | undefined
  /** Matches entries recorded at or after this time (RFC 3339, UTC, with milliseconds). */
  readonly from?: string | undefined
  /** Matches entries recorded before this time. */
  readonly to?: string | undefined
  /** Includes the requests that console pages make automatically. Default: false. */
  readonly automatic?: boolean | undefined
}

/**
 * An entry of the access log. Some values appear under two field names for backward compatibility.
 * @schemaName Access
 */
export interface AccessLogEntry extends Pick<AccessRecord, 'method' | 'route' | 'query' | 'requestedBy'> {
  readonly recordedAt: string
  readonly at: string
  readonly by: Requester
  /** The method and route template, such as `GET /v1/audit/events/{eventId}`. */
  readonly call: string
  /** The path as it was sent: percent-encoded and without the query string. */
  readonly path: string
  /** The query parameters. */
  readonly filter: { readonly [name: string]: string }
  /**
   * The HTTP status of the response, such as 403 if the credential lacked the scope. It is null for an authorized request that can make
   * changes, because such a request is recorded before it runs.
   */
  readonly status: number | null
  /** Matches the response's `X-Request-Id` header and the service's log. */
  readonly requestId: string
  readonly eventId: string
  /** True if the request was too long and this entry was truncated. */
  readonly cut: boolean
}

/**
 * The maximum amount by which timestamps in the stream can be out of order, because clocks differ between instances and can be adjusted.
 */
const maxClockSkewMs = 3_600_000

/**
 * Reads the access log from newest to oldest. Only the part of the stream that can match the filter's time range is read.
 * @param before Only events below this revision are read. By default, reading starts at the end of the stream.
 * @returns One item for each scanned event. The item has the event's revision and, if the event matches the filter, its log entry.
 */
async function* readAccesses(store: EventStore, filter: AccessFilter, before?: number) {
  const { from, to } = filter
  const earliest = from === undefined ? -Infinity : Date.parse(from) - maxClockSkewMs
  const latest = to === undefined ? undefined : Date.parse(to) + maxClockSkewMs
  const end =
    before ?? (latest === undefined ? undefined : await bisectStream(store, accessLogStream, (event) => recordedAtMsOf(event) < latest))
  if (end === 0) {
    return
  }
  for await (const event of store.readStream(accessLogStream, { direction: 'backwards', ...(end !== undefined && { from: end - 1 }) })) {
    if (recordedAtMsOf(event) < earliest) {
      return
    }
    const isMatch = event.type === accessEventType && matches(event, filter)
    yield { revision: event.revision, access: isMatch ? toEntry(event) : undefined }
  }
}

const recordedAt = ({ metadata }: RecordedEvent): string => String(metadata['recordedAt'])
const recordedAtMsOf = (event: RecordedEvent): number => Date.parse(recordedAt(event))

const matches = (event: RecordedEvent, { by, onBehalfOf, roomId, from, to, automatic = false }: AccessFilter): boolean => {
  const access = event.data as RecordedAccess
  const at = recordedAt(event)
  return (
    (automatic || !access.automatic) &&
    (by === undefined || isRequester(access.requestedBy, by)) &&
    (onBehalfOf === undefined || access.requestedBy.onBehalfOf === onBehalfOf) &&
    (roomId === undefined || hasRoomInQuery(access, roomId) || findRoomIdInPath(access.route, access.path) === roomId) &&
    (from === undefined || at >= from) &&
    (to === undefined || at < to)
  )
}

const hasRoomInQuery = ({ query }: AccessRecord, roomId: string): boolean =>
  Object.entries(query).some(([name, value]) => toParameterName(name) === 'roomId' && value === roomId)

/**
 * This list's `requestedBy` is stored as `by`. Released versions erase a person's name only from that parameter, and their verifiers accept
 * the change only there.
 */
const operationsRoute = '/v1/audit/operations'

const renameSearch = ({ route, query }: AccessRecord, from: string, to: string): AccessRecord['query'] => {
  const { [from]: value, ...others } = query
  return route === operationsRoute && value !== undefined ? { ...others, [to]: value } : query
}

const toEntry = (event: RecordedEvent): AccessLogEntry => {
  const access = event.data as RecordedAccess
  const { method, route, path, requestId, requestedBy, status = null, cut = false } = access
  const query = renameSearch(access, 'by', 'requestedBy')
  return {
    at: recordedAt(event),
    by: requestedBy,
    call: `${method} ${route}`,
    path,
    filter: query,
    status,
    requestId,
    eventId: event.id,
    cut,
    recordedAt: recordedAt(event),
    requestedBy,
    method,
    route,
    query,
  }
}

export type AccessPage = Page<AccessLogEntry>

/** The maximum number of events that are scanned for one page. */
const maxScannedPerPage = 20_000

/** Records audit reads, administrator actions, writes to webhooks, and denied writes in a dedicated stream. */
export const createAccessLog = (store: EventStore, { sdkAppId, now }: EnvelopeContext) => {
  const refreshers = new Map<string, () => Promise<JsonObject>>()
  const append = createDeduplicatingAppender(store, {
    repeats: false,
    refresh: async (event) => ({ ...event, data: (await refreshers.get(event.id)?.()) ?? event.data }),
  })
  return {
    /**
     * Resolves when the entry is durable.
     * @param status the HTTP status of the response, if it is already known
     * @param recheck Returns the entry as it should be written now. It runs again whenever another instance's entry comes first.
     * @throws StoreUnavailableError
     */
    record: async (access: AccessRecord, status?: number, recheck?: () => Promise<AccessRecord>): Promise<void> => {
      const metadata = { ...createApiClientEventMetadata(access.requestedBy.id, now), sdkAppId }
      const toData = (entry: AccessRecord) => ({
        ...entry,
        query: renameSearch(entry, 'requestedBy', 'by'),
        ...(status !== undefined && { status }),
      })
      // The event ID is random, because a repeated request is a separate access.
      const id = randomUUID()
      if (recheck) {
        refreshers.set(id, async () => toData(await recheck()))
      }
      await append(accessLogStream, [{ id, type: accessEventType, data: toData(access), metadata }]).finally(() => refreshers.delete(id))
    },

    keyChanges: new KeyChangeLog(store, { sdkAppId, now }),

    /** Lists entries, newest first. With a selective filter, a page can be short or empty and still have a `nextCursor`. */
    list: async ({ limit, cursor, ...filter }: AccessFilter & PageRequest): Promise<AccessPage | Refusal> => {
      const [before] = cursor === undefined ? [undefined] : (decodeListCursor(cursor, ['count']) ?? [-1])
      if (before === -1) {
        return { refused: 'bad-cursor' }
      }
      const items: AccessLogEntry[] = []
      let scanned = 0
      let lastRevision = 0
      for await (const { revision, access } of readAccesses(store, filter, before)) {
        if (scanned === maxScannedPerPage || (access && items.length === limit)) {
          return { items, nextCursor: encodeListCursor(lastRevision) }
        }
        if (access) {
          items.push(access)
        }
        scanned += 1
        lastRevision = revision
      }
      return { items, nextCursor: null }
    },

    /** Yields all matching entries, newest first. */
    async *listAll(filter: AccessFilter): AsyncGenerator<AccessLogEntry> {
      for await (const { access } of readAccesses(store, filter)) {
        if (access) {
          yield access
        }
      }
    },
  }
}
export type AccessLog = ReturnType<typeof createAccessLog>
