import type { RecordedEvent } from '#store'
import {
  withPlausibleTime,
  getFactInitiator,
  getRoomIdOfStream,
  isFact,
  isImported,
  toRoomEvent,
  type Actor,
  type Initiator,
  type OnAirReport,
  type RoomEvent,
  type RoomEventMetadata,
  type Source,
  type TimeSource,
} from '#room'

const authTypes = { account: 'app_user', apiClient: 'api_key', system: 'system' } as const

/**
 * Maps an actor to the `authtype` of the CloudEvents "Auth Context" extension. If the vendor does not name the actor, the ledger stores
 * a system actor with the ID `unknown`. Events that other programs write directly to EventStoreDB may have no actor at all, and such an
 * event must not break the feed.
 */
const toAuthType = (actor: Actor | undefined): CloudEvent['authtype'] => {
  if (!actor || (actor.kind === 'system' && actor.id === 'unknown')) {
    return 'unknown'
  }
  return authTypes[actor.kind] ?? 'unknown'
}

/**
 * A feed event: a CloudEvent 1.0 in structured mode, with extension attributes defined by the ledger. `npm run schemas` generates the
 * published schemas from this definition.
 */
export interface CloudEvent {
  readonly specversion: '1.0'
  /** The event's ID in the ledger. A redelivered event has the same ID. */
  readonly id: string
  /**
   * The vendor application, as `/sdk-apps/{sdkAppId}`.
   * @format uri-reference
   */
  readonly source: string
  /** The event type, prefixed with `room-ledger.`. */
  readonly type: string
  /** The room ID. */
  readonly subject: string
  /**
   * When the event happened (`occurredAt`). For command requests and their outcomes, this is when the event was recorded. The feed is in
   * recording order, so an event can have an earlier `time` than the event before it.
   * @format date-time
   */
  readonly time: string
  /**
   * Set if a reconciliation check found the change. This is the last time the room was known to be in its previous state, so the change
   * happened between this time and `time` (the time of the check). Omitted if `time` is the exact time of the change, or if no earlier
   * state is known.
   * @format date-time
   */
  readonly notbefore?: string
  readonly datacontenttype: 'application/json'
  /**
   * The URL of the JSON Schema for `data`.
   * @format uri
   */
  readonly dataschema: string
  /** An opaque cursor for this event. Pass it as `after` to continue with the next event. */
  readonly cursor: string
  /**
   * When the ledger recorded the event.
   * @format date-time
   */
  readonly recordedtime: string
  /**
   * The event's position in its room's stream, starting at 0. On-air events have their own stream, and are numbered separately.
   * @asType integer
   */
  readonly revision: number
  /**
   * The number of the room's life (broadcast), as known when the event was recorded. A new life starts each time the room is created.
   * Only events that report the room's state (facts) have this number. It is 0 for a reconciliation check on a room that never existed,
   * and is omitted if the stored event has no number.
   * @asType integer
   */
  readonly life?: number
  /** How the ledger learned of the event. `reconciliation` means that a reconciliation check found it before any callback reported it. */
  readonly origin: Source
  /** Present if the callback came from an imported file instead of the vendor. An import is only as trustworthy as its file. */
  readonly imported?: boolean
  /**
   * The source of `time`: the vendor's event time, the vendor's room creation time (in whole seconds), the receipt of the callback, or a
   * reconciliation check.
   */
  readonly timesource: TimeSource
  /**
   * What `authid` identifies: a vendor account, a credential for this service or the vendor's REST API, the vendor's own system, or an
   * unknown actor.
   */
  readonly authtype: 'app_user' | 'api_key' | 'system' | 'unknown'
  /** The actor's ID. */
  readonly authid: string
  /** The room ID. Use it as the partition key to keep each room's events in order. */
  readonly partitionkey: string
  /**
   * Groups related events. A command's request, outcomes, and confirming event all use the operation ID. Other room events use their own
   * event ID.
   */
  readonly correlationid?: string
  /** The ID of the event that caused this event. */
  readonly causationid?: string
  /** The ID of the operation that this event belongs to. */
  readonly operationid?: string
  /** Set on room events that are linked to an operation. It is `ambiguous` if that operation is only the probable cause. */
  readonly attribution?: 'unique' | 'ambiguous'
  /**
   * Who caused an `OwnerChanged` or a `RoomDestroyed`, as known when it was recorded: the `owner` until then, a `command` through this
   * service, an `other` account, the vendor's `system`, or an `unknown` actor. A trusted account is `other` too.
   */
  readonly initiator?: Initiator
  /** The ID of the most recent erasure that removed an account from this event. Omitted if the event was never erased. */
  readonly erasureid?: string
  readonly data: RoomEvent['data'] | OnAirReport['data']
}

/** Converts a type such as `OwnerChanged` to `room-ledger.OwnerChanged`. */
export const toCloudEventType = (type: string): string => `room-ledger.${type}`

/**
 * @param recorded An event from a room's stream or its on-air stream.
 * @param cursor The feed cursor of that event.
 * @param baseUrl The service's public URL.
 */
export const toCloudEvent = (recorded: RecordedEvent, cursor: string, baseUrl: string): CloudEvent => {
  const event = toRoomEvent(recorded)
  const metadata: RoomEventMetadata = withPlausibleTime(event.metadata)
  const operationId = 'operationId' in event.data ? event.data.operationId : metadata.operationId
  const initiator = isFact(event) ? getFactInitiator(event) : undefined
  const subject = getRoomIdOfStream(recorded.stream)!
  return {
    specversion: '1.0',
    id: event.id,
    source: `/sdk-apps/${metadata.sdkAppId}`,
    type: toCloudEventType(event.type),
    subject,
    time: metadata.occurredAt,
    ...(metadata.occurredAfter !== undefined && { notbefore: metadata.occurredAfter }),
    datacontenttype: 'application/json',
    dataschema: `${baseUrl}/schemas/${event.type}/${metadata.schema}`,
    cursor,
    recordedtime: metadata.recordedAt,
    revision: event.revision,
    ...(metadata.life !== undefined && { life: metadata.life }),
    origin: metadata.source,
    ...(isImported(event) && { imported: true }),
    timesource: metadata.timeSource,
    authtype: toAuthType(metadata.actor),
    authid: metadata.actor?.id ?? 'unknown',
    partitionkey: subject,
    ...(metadata.$correlationId !== undefined && { correlationid: metadata.$correlationId }),
    ...(metadata.$causationId !== undefined && { causationid: metadata.$causationId }),
    ...(operationId !== undefined && { operationid: operationId }),
    ...(metadata.attribution !== undefined && { attribution: metadata.attribution }),
    ...(initiator && { initiator }),
    ...(metadata.erasure && { erasureid: metadata.erasure.id }),
    data: event.data,
  }
}
