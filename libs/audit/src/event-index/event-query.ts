import { listErasedCallbackTimes } from '#room'
import type { RecordedEvent } from '#store'
import { getField, listFilterAccounts, matchesExportFilter, parseErasureRecord, type ExportFilter } from '../event-filter.js'
import { restoresStream } from '../restore-record.js'

/** The conditions that the index resolves by key. A query can have at most one of them. */
type KeyCondition =
  | Pick<ExportFilter, 'account'>
  /** Matches the records that document these erasures. */
  | { readonly erasureIds: readonly string[] }
  /** Matches the callbacks with these times that an erasure has rewritten. See `listErasedCallbackTimes`. */
  | { readonly erasedCallbackTimes: readonly string[] }
  | { readonly isRestore: true }

/** Selects events of the audited streams. An event must meet every condition. */
export type EventQuery = KeyCondition &
  Pick<ExportFilter, 'types' | 'from' | 'to'> & {
    readonly eventIds?: readonly string[]
    /** Has no index of its own, so combine it with a selective condition. */
    readonly streams?: readonly string[]
  }

const restoreKey = 'restore'
const toAccountKey = (account: string): string => `a:${account}`
const toErasureKey = (erasureId: string): string => `e:${erasureId}`
const toErasedCallbackKey = (time: string): string => `t:${time}`

/** Returns the keys under which the index lists an event. */
export const listEventKeys = (event: RecordedEvent): readonly string[] => {
  const keys = [...listFilterAccounts(event).map(toAccountKey), ...listErasedCallbackTimes(event).map(toErasedCallbackKey)]
  const erasureRecord = parseErasureRecord(event)
  if (erasureRecord) {
    keys.push(toErasureKey(erasureRecord.erasureId))
  }
  if (event.stream === restoresStream) {
    keys.push(restoreKey)
  }
  return keys
}

/** Returns the keys of which a matching event has at least one, or undefined if the query needs no key. */
export const listQueryKeys = (query: EventQuery): readonly string[] | undefined => {
  if ('erasureIds' in query) {
    return query.erasureIds.map(toErasureKey)
  }
  if ('erasedCallbackTimes' in query) {
    return query.erasedCallbackTimes.map(toErasedCallbackKey)
  }
  if ('isRestore' in query) {
    return [restoreKey]
  }
  return query.account === undefined ? undefined : [toAccountKey(query.account)]
}

export const getOccurredAt = ({ metadata }: RecordedEvent): string | null => {
  const occurredAt = getField(metadata, 'occurredAt')
  return typeof occurredAt === 'string' ? occurredAt : null
}

export const createEventMatcher = (query: EventQuery): ((event: RecordedEvent) => boolean) => {
  const { types, from, to, streams } = query
  const eventIds = query.eventIds && new Set(query.eventIds)
  const keys = listQueryKeys(query)
  return (event) =>
    (!eventIds || eventIds.has(event.id)) &&
    (!streams || streams.includes(event.stream)) &&
    matchesExportFilter({ types, from, to }, event) &&
    (!keys || listEventKeys(event).some((key) => keys.includes(key)))
}
