/** Describes what each field of a stored event contains, so that an erasure treats accounts, room IDs, and free text differently. */
import { unescape } from 'node:querystring'
import { findEventRules, roomInfoRules, type FieldRule, type StringKind } from '#room'
import type { Json, JsonObject, RecordedEvent } from '#store'
import { accessEventType } from '../common/streams.js'

/**
 * The kinds of a room's strings, and two more:
 * - `stream`: a stream name, which may contain a room ID.
 * - `credential-filter`: a search term for a credential ID. A user may have entered an account ID there instead.
 */
export type FieldKind = StringKind | 'stream' | 'credential-filter'

/** Returns the new value of a field. It must not return null for an object key or a URL path segment. */
export type FieldMapper = (value: string, kind: FieldKind, field: string) => string | null

type EventContent = Pick<RecordedEvent, 'type' | 'data' | 'metadata'>

const toKindMap = (fieldsByKind: Partial<Record<FieldKind, readonly string[]>>): ReadonlyMap<string, FieldKind> =>
  new Map(Object.entries(fieldsByKind).flatMap(([kind, fields]) => fields.map((field) => [field, kind as FieldKind] as const)))

/** The kinds of the fields that have no rule in `#room`: those of the ledger's own records, such as holds and webhooks. */
const recordFieldKinds = new Map<string, FieldKind | undefined>([
  ...Object.entries(roomInfoRules).map(([name, { kind }]) => [name, kind] as const),
  ...toKindMap({
    account: ['owner', 'newOwner', 'admins', 'account', 'accounts', 'onBehalfOf'],
    room: ['roomId', 'roomIds'],
    'free-text': ['reason', 'note'],
    text: ['errorInfo', 'keys'],
  }),
])

const parameterKinds = toKindMap({
  account: ['account', 'subject', 'person', 'owner', 'onBehalfOf'],
  room: ['roomId'],
  'credential-filter': ['by'],
  other: `requestedBy name eventId erasureId operationId cursor after minPosition limit size consistentWith from to at knownAt since zone
    format bom types kind reviewed routine lateMs holdId active automatic dryRun status sort order count ids checkpoint
    minSeconds wholeSeconds recordedSince include scopes mayActFor rotated retried
    ending endedFrom endedTo cause content script life takedown coHosted initiator until briefRestarts`.split(/\s+/),
})

/** The access log numbers the further values of a repeated parameter, as in `owner[1]`. */
export const toParameterName = (loggedName: string): string => loggedName.replace(/\[\d+\]$/, '')

/** In the list of owner changes, `by` also selects vendor accounts. In the summary, it is a fixed word such as `day`. */
const byKindsByRoute = toKindMap({ account: ['/v1/audit/owner-changes'], other: ['/v1/broadcasts/summary'] })

/** Returns the kind of a path or query parameter in the access log. An unknown parameter can contain any text. */
export const getParameterKind = (name: string, route = ''): FieldKind =>
  (name === 'by' ? byKindsByRoute.get(route) : undefined) ?? parameterKinds.get(toParameterName(name)) ?? 'text'

const mapEntries = (object: Json | undefined, map: (key: string, value: Json) => readonly [string, Json]): JsonObject =>
  Object.fromEntries(Object.entries(object as JsonObject).map(([key, value]) => map(key, value as Json)))

const mapJson = (value: Json, field: string, rule: FieldRule | undefined, map: FieldMapper): Json => {
  if (typeof value === 'string') {
    return map(value, rule?.kind ?? recordFieldKinds.get(field) ?? 'other', field === 'keys' ? `metadata.${value}` : field)
  }
  if (typeof value !== 'object' || value === null) {
    return value
  }
  if (Array.isArray(value)) {
    return value.map((item: Json) => mapJson(item, field, rule, map))
  }
  const isDictionary = rule ? rule.kind !== undefined : field === 'entries'
  if (isDictionary) {
    return mapEntries(value, (key, text) => [
      map(key, 'text', `metadata.${key}`)!,
      typeof text === 'string' ? map(text, 'free-text', `metadata.${key}`) : text,
    ])
  }
  // `lanes` is keyed by the names of the streams whose deliveries are delayed. These names can contain room IDs.
  return mapEntries(value, (key, inner) => [
    field === 'lanes' ? map(key, 'stream', field)! : key,
    mapJson(inner, key, rule?.fields?.[key], map),
  ])
}

const mapAccessPath = (path: string, route: string, map: FieldMapper): string => {
  const routeSegments = route.split('/')
  const segments = path.split('/').map((segment, index) => {
    const name = /^\{(\w+)\}$/.exec(routeSegments[index] ?? '')?.[1]
    if (name === undefined) {
      return segment
    }
    const value = unescape(segment)
    const mapped = map(value, getParameterKind(name), 'path')!
    return mapped === value ? segment : encodeURIComponent(mapped)
  })
  return segments.join('/')
}

const mapAccessRecord = (data: JsonObject, map: FieldMapper): JsonObject =>
  mapEntries(data, (field, value) => {
    if (field === 'path') {
      return [field, mapAccessPath(String(value), String(data['route']), map)]
    }
    // A client can choose its request's ID.
    if (field === 'requestId' && typeof value === 'string') {
      return [field, map(value, 'text', field)]
    }
    if (field !== 'query') {
      return [field, mapJson(value, field, undefined, map)]
    }
    const query = mapEntries(value, (name, text) => [
      parameterKinds.has(toParameterName(name)) ? name : map(name, 'text', `query.${name}`)!,
      map(String(text), getParameterKind(name, String(data['route'])), `query.${name}`),
    ])
    return [field, query]
  })

/**
 * Returns true if the actor's ID is a vendor account. In a callback, an `apiClient` actor is the account that called the vendor's API. In
 * other events, an `apiClient` actor is one of this service's credentials.
 */
const hasAccountAsActor = ({ actor, source }: JsonObject): boolean => {
  const kind = (actor as JsonObject | undefined)?.['kind']
  return kind === 'account' || (kind === 'apiClient' && source === 'callback')
}

const mapMetadata = (metadata: JsonObject, map: FieldMapper): JsonObject =>
  mapEntries(metadata, (field, value) => {
    if (field === 'actor' && hasAccountAsActor(metadata)) {
      const actor = value as JsonObject
      return [field, { ...actor, id: map(String(actor['id']), 'account', field) }]
    }
    const isReference = field === '$causationId' || field === '$correlationId'
    return [field, isReference && typeof value === 'string' ? map(value, 'other', field) : value]
  })

/** Maps every field of an event that can refer to a person. Stored callback and response bodies are not included. */
export const mapEventFields = ({ type, data, metadata }: EventContent, map: FieldMapper): Pick<RecordedEvent, 'data' | 'metadata'> => ({
  data:
    type === accessEventType
      ? mapAccessRecord(data, map)
      : mapEntries(data, (field, value) => [
          field,
          field === 'response' ? value : mapJson(value, field, findEventRules(type)?.[field], map),
        ]),
  metadata: mapMetadata(metadata, map),
})

/** Lists the fields that `mapEventFields` visits. */
export const listEventFields = (event: EventContent): readonly { readonly value: string; readonly kind: FieldKind }[] => {
  const fields: { value: string; kind: FieldKind }[] = []
  mapEventFields(event, (value, kind) => {
    fields.push({ value, kind })
    return value
  })
  return fields
}
