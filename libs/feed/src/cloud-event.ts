import type { RecordedEvent } from '#store'
import {
  withPlausibleTime,
  parseRoomStreamName,
  toRoomEvent,
  type Actor,
  type RoomEvent,
  type RoomEventMetadata,
  type Source,
  type TimeSource,
} from '#room'

const authTypes = { account: 'app_user', apiClient: 'api_key', system: 'system' } as const

/**
 * By CloudEvents' extension "Auth Context". An actor whom the vendor does not name is kept as `unknown` of the system. Events that other
 * programs write straight into EventStoreDB may have none, and must not end the feed for all.
 */
const authTypeOf = (actor: Actor | undefined): CloudEvent['authtype'] =>
  actor && !(actor.kind === 'system' && actor.id === 'unknown') ? (authTypes[actor.kind] ?? 'unknown') : 'unknown'

/**
 * An event as the feed shows it: CloudEvents 1.0 in structured mode, with extensions of the ledger's own. The published
 * schemas are generated from this definition (`npm run schemas`).
 */
export interface CloudEvent {
  readonly specversion: '1.0'
  /** Id of the event in the ledger; it comes again with the same one. */
  readonly id: string
  /**
   * The vendor's application: `/sdk-apps/{sdkAppId}`.
   * @format uri-reference
   */
  readonly source: string
  /** `room-ledger.` and the type of the event. */
  readonly type: string
  /** The room id. */
  readonly subject: string
  /**
   * When it happened (`occurredAt`): of a request or an outcome, when it was recorded. Events come in the order of
   * recording, so `time` may fall.
   * @format date-time
   */
  readonly time: string
  /**
   * Of what a look at the vendor found: it happened between this moment, the last at which it was known to be otherwise, and
   * `time`, that of the look. Absent where `time` is when it happened.
   * @format date-time
   */
  readonly notbefore?: string
  readonly datacontenttype: 'application/json'
  /**
   * Where the service publishes the schema of `data`.
   * @format uri
   */
  readonly dataschema: string
  /** The place of this very event in the feed: reading on `after` it gives the next one. Opaque. */
  readonly cursor: string
  /**
   * When the ledger wrote it down.
   * @format date-time
   */
  readonly recordedtime: string
  /**
   * Place in the stream of its room: 0, 1, 2, …
   * @asType integer
   */
  readonly revision: number
  /**
   * Of a fact: the life of the room id that it belongs to, as known when it was recorded; 0 = a look at a room that never
   * was there. Absent where it was not written down yet.
   * @asType integer
   */
  readonly life?: number
  /** Where the ledger has it from. `reconciliation`: a look at the vendor found it, and no callback had reported it by then. */
  readonly origin: Source
  /** Where `time` is from: the vendor's clock, its time of creation in whole seconds, the receipt, or a look at the vendor. */
  readonly timesource: TimeSource
  /** The kind of `authid`: an account of the vendor's, a credential of this service or of the vendor's REST API, the platform itself, or not known. */
  readonly authtype: 'app_user' | 'api_key' | 'system' | 'unknown'
  /** The actor. */
  readonly authid: string
  /** The room id: all that is of one room keeps its order where this is the key of a partition. */
  readonly partitionkey: string
  /** The same for a request, its outcomes and the fact that confirms it: the operation's id. Of other facts their own id. */
  readonly correlationid?: string
  /** Id of the event that led to this one. */
  readonly causationid?: string
  /** The operation that this is a part of. */
  readonly operationid?: string
  /** Of a fact with an `operationid`: whether another operation could have caused it as well. */
  readonly attribution?: 'unique' | 'ambiguous'
  /** Of an event that named an account which was erased: the newest such erasure. */
  readonly erasureid?: string
  readonly data: RoomEvent['data']
}

/** `OwnerChanged` → `room-ledger.OwnerChanged`. */
export const toCloudEventType = (type: string): string => `room-ledger.${type}`

/** @param recorded an event of a room stream @param cursor of this very event @param address of the service */
export const toCloudEvent = (recorded: RecordedEvent, cursor: string, address: string): CloudEvent => {
  const event = toRoomEvent(recorded)
  const metadata: RoomEventMetadata = withPlausibleTime(event.metadata)
  const operationId = 'operationId' in event.data ? event.data.operationId : metadata.operationId
  const subject = parseRoomStreamName(recorded.stream)
  return {
    specversion: '1.0',
    id: event.id,
    source: `/sdk-apps/${metadata.sdkAppId}`,
    type: toCloudEventType(event.type),
    subject,
    time: metadata.occurredAt,
    ...(metadata.occurredAfter !== undefined && { notbefore: metadata.occurredAfter }),
    datacontenttype: 'application/json',
    dataschema: `${address}/schemas/${event.type}/${metadata.schema}`,
    cursor,
    recordedtime: metadata.recordedAt,
    revision: event.revision,
    ...(metadata.life !== undefined && { life: metadata.life }),
    origin: metadata.source,
    timesource: metadata.timeSource,
    authtype: authTypeOf(metadata.actor),
    authid: metadata.actor?.id ?? 'unknown',
    partitionkey: subject,
    ...(metadata.$correlationId !== undefined && { correlationid: metadata.$correlationId }),
    ...(metadata.$causationId !== undefined && { causationid: metadata.$causationId }),
    ...(operationId !== undefined && { operationid: operationId }),
    ...(metadata.attribution !== undefined && { attribution: metadata.attribution }),
    ...(metadata.erasure && { erasureid: metadata.erasure.id }),
    data: event.data,
  }
}
