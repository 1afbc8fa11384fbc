// Says what the fields of an event hold, as far as that decides what an erasure may do to them.
import { findEventRules, type FieldRule, type StringKind } from '#room'
import { getField } from '../../../event-filter.js'
import type { ExportRow } from '../../format.js'

export type EventContent = ExportRow['content']
/** The keys and array indexes that lead from an event to a value, such as `['data', 'seats', '0', 'account']`. */
export type FieldPath = readonly string[]
/** `logged` is a part of a request in the access log, which can hold an account, a room ID, an event ID, or a cursor. */
export type FieldKind = StringKind | 'logged' | 'reference' | 'cursor'

/** No field that an erasure changes is deeper, and another program's event can be nested without limit. */
export const maxFieldDepth = 16

/** For the ledger's own records, such as legal holds, and for the fields that `#room` calls impersonal. */
const kindsByField = new Map<string, FieldKind>([
  ['data.account', 'account'],
  ['data.roomId', 'room'],
  ['data.reason', 'free-text'],
  ['data.requestedBy.name', 'requester-name'],
  ['data.requestedBy.onBehalfOf', 'account'],
  ['data.requestId', 'text'],
  ['data.eventId', 'reference'],
  ['metadata.$causationId', 'reference'],
  ['metadata.$correlationId', 'reference'],
])

const findRule = (type: string, [part, ...keys]: FieldPath): FieldRule | undefined => {
  let rule = part === 'data' ? findEventRules(type)?.[keys[0]!] : undefined
  for (const key of keys.slice(1)) {
    // The items of a list or a dictionary share its rule.
    rule = rule?.fields && !/^\d+$/.test(key) ? rule.fields[key] : rule
  }
  return rule
}

export const getFieldKind = ({ type, metadata }: EventContent, path: FieldPath): FieldKind => {
  const [field, parent] = [path.join('.'), path.slice(0, 2).join('.')]
  if (field === 'metadata.actor.id') {
    // Outside a callback, an API client is one of the ledger's credentials.
    const kind = getField(metadata['actor'], 'kind')
    return kind === 'account' || (kind === 'apiClient' && metadata['source'] === 'callback') ? 'account' : 'other'
  }
  if (type === 'AuditAccessed' && (parent === 'data.query' || parent === 'data.path')) {
    return 'logged'
  }
  return parent === 'data.cursors' ? 'cursor' : (kindsByField.get(field) ?? findRule(type, path)?.kind ?? 'other')
}

/** Lists the accounts in an event's data, and its actor if that is an account. */
export const listAccounts = (event: EventContent): readonly string[] => {
  const collect = (path: FieldPath, value: unknown): readonly string[] => {
    if (typeof value === 'string') {
      return getFieldKind(event, path) === 'account' ? [value] : []
    }
    const isNested = typeof value === 'object' && value !== null && path.length < maxFieldDepth
    return isNested ? Object.entries(value).flatMap(([key, inner]) => collect([...path, key], inner)) : []
  }
  return [...new Set(collect([], { data: event.data, metadata: { actor: event.metadata['actor'] } }))]
}
