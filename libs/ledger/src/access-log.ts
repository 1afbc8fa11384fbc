import { randomUUID } from 'node:crypto'
import { unescape } from 'node:querystring'
import type { Page, PageRequest } from '#index'
import type { Requester } from '#room'
import {
  bisectStream,
  createAppendOnce,
  decodeListCursor,
  encodeListCursor,
  type EventStore,
  type JsonObject,
  type RecordedEvent,
} from '#store'
import { createActionMetadata, type EnvelopeContext } from './envelope.js'
import type { Refusal } from './refusal.js'
import { accessStream, accessEventType } from './streams.js'

/**
 * A call that needed a scope of the audit or of administrators.
 * @schemaName Access
 */
export interface AccessRecord extends JsonObject {
  readonly method: string
  /** The address as documented, e.g. `/v1/rooms/{roomId}/reconcile`. */
  readonly route: string
  /** As sent, percent-encoded, without the query. */
  readonly path: string
  readonly query: { readonly [name: string]: string }
  /** As in the answer's `X-Request-Id` and in the log. */
  readonly requestId: string
  readonly requestedBy: Requester & JsonObject
}

/** The data of its event. */
type RecordedAccess = AccessRecord & {
  readonly status?: number
  readonly cut?: boolean
  /** A page of the console read it by itself when it was opened. */
  readonly automatic?: boolean
}

/** An access must match every given field. */
export interface AccessFilter {
  /** Id of the credential. */
  readonly by?: string | undefined
  readonly onBehalfOf?: string | undefined
  /** Calls about this room: it stands in their path or in their filter. */
  readonly roomId?: string | undefined
  /** RFC 3339 in UTC with milliseconds; recorded then or later. */
  readonly from?: string | undefined
  /** Recorded before. */
  readonly to?: string | undefined
  /** Includes the calls that pages of the console make by themselves. Default: no. */
  readonly automatic?: boolean | undefined
}

/**
 * An access as it is shown; also by the names that release 9db1f1e gave to what it holds.
 * @schemaName Access
 */
export interface AccessLogEntry extends Pick<AccessRecord, 'method' | 'route' | 'query' | 'requestedBy'> {
  readonly recordedAt: string
  readonly at: string
  readonly by: Requester
  /** Method and address as documented, e.g. `GET /v1/audit/events/{eventId}`. */
  readonly call: string
  /** As sent, percent-encoded, without the query. */
  readonly path: string
  /** The query: names and values. */
  readonly filter: { readonly [name: string]: string }
  /** Of the answer: 403 where the credential lacked the scope. Null where the call could change something: it was recorded before it was carried out. */
  readonly status: number | null
  /** As in the answer's `X-Request-Id` and in the log. */
  readonly requestId: string
  readonly eventId: string
  /** The call said more than is kept. */
  readonly cut: boolean
}

/** Milliseconds by which times in the stream may be out of order: clocks differ, and are set. */
const maxClockSkewMs = 3_600_000

/**
 * Reads the newest first, and only as far as `from` and `to` need it.
 * @param before revision; default: from the end on
 * @returns every event that it looks at, with the access if it matches the filter
 */
async function* readAccesses(store: EventStore, filter: AccessFilter, before?: number) {
  const { from, to } = filter
  const earliest = from === undefined ? -Infinity : Date.parse(from) - maxClockSkewMs
  const latest = to === undefined ? undefined : Date.parse(to) + maxClockSkewMs
  const end =
    before ?? (latest === undefined ? undefined : await bisectStream(store, accessStream, (event) => millisecondsOf(event) < latest))
  if (end === 0) {
    return
  }
  for await (const event of store.readStream(accessStream, { direction: 'backwards', ...(end !== undefined && { from: end - 1 }) })) {
    if (millisecondsOf(event) < earliest) {
      return
    }
    const isWanted = event.type === accessEventType && matches(event, filter)
    yield { revision: event.revision, access: isWanted ? present(event) : undefined }
  }
}

const recordedAt = ({ metadata }: RecordedEvent): string => String(metadata['recordedAt'])
const millisecondsOf = (event: RecordedEvent): number => Date.parse(recordedAt(event))

const matches = (event: RecordedEvent, { by, onBehalfOf, roomId, from, to, automatic = false }: AccessFilter): boolean => {
  const access = event.data as RecordedAccess
  const at = recordedAt(event)
  return (
    (automatic || !access.automatic) &&
    (by === undefined || access.requestedBy.id === by) &&
    (onBehalfOf === undefined || access.requestedBy.onBehalfOf === onBehalfOf) &&
    (roomId === undefined || access.query['roomId'] === roomId || roomInPath(access) === roomId) &&
    (from === undefined || at >= from) &&
    (to === undefined || at < to)
  )
}

const roomInPath = ({ route, path }: AccessRecord): string | undefined => {
  const part = path.split('/')[route.split('/').indexOf('{roomId}')]
  return part === undefined ? undefined : unescape(part)
}

const present = (event: RecordedEvent): AccessLogEntry => {
  const { method, route, path, query, requestId, requestedBy, status = null, cut = false } = event.data as RecordedAccess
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

/** Accesses that one answer looks at, at the most. */
const maxLookedAt = 20_000

/** Records reads of the audit and actions of administrators, in a stream of their own. */
export const createAccessLog = (store: EventStore, { sdkAppId, now }: EnvelopeContext) => {
  const append = createAppendOnce(store, { repeats: false })
  return {
    /**
     * Resolves when it is durable.
     * @param status of the answer, where it is known already
     * @throws StoreUnavailable
     */
    record: async (access: AccessRecord, status?: number): Promise<void> => {
      const metadata = { ...createActionMetadata(access.requestedBy.id, now), sdkAppId }
      // A random id: the same call again is another access.
      const data = status === undefined ? access : { ...access, status }
      await append(accessStream, [{ id: randomUUID(), type: accessEventType, data, metadata }])
    },

    /** The newest first. A filter that leaves much out gives few items, or none, and still a `nextCursor`. */
    list: async ({ limit, cursor, ...filter }: AccessFilter & PageRequest): Promise<AccessPage | Refusal> => {
      const [before] = cursor === undefined ? [undefined] : (decodeListCursor(cursor, ['count']) ?? [-1])
      if (before === -1) {
        return { refused: 'bad-cursor' }
      }
      const items: AccessLogEntry[] = []
      let [looked, last] = [0, 0]
      for await (const { revision, access } of readAccesses(store, filter, before)) {
        if (looked === maxLookedAt || (access && items.length === limit)) {
          return { items, nextCursor: encodeListCursor(last) }
        }
        if (access) {
          items.push(access)
        }
        looked += 1
        last = revision
      }
      return { items, nextCursor: null }
    },

    /** All matching accesses, the newest first. */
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
