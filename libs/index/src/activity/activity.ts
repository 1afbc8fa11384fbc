import { packTime, unpackColumn } from '#index/projectors'
import {
  isDoubtfulOperation,
  type Fact,
  type Operation,
  type OperationStatus,
  type Request,
  type Requester,
  type StatedReason,
} from '#room'
import { parseViewColumn, periodConditions, type PagedQuery, type PageRequest, type Row } from '../common/paging.js'

export interface ActivityFilter {
  /** A vendor account, a credential ID, a signed-in person's name, or an `On-Behalf-Of` value. */
  readonly person: string
  /** Matches actions with `from` ≤ `at` < `to` (RFC 3339, UTC, with milliseconds). */
  readonly from?: string | undefined
  readonly to?: string | undefined
}

/** A change that a person made at the vendor, a command that they sent, a write to a webhook, or a write that was denied. */
export interface ActivityItem extends StatedReason {
  readonly at: string
  /** Empty for a write whose path names no room. */
  readonly roomId: string
  /** `AuditAccessed` is a write to a webhook or a denied write, which the access log has under the same `eventId`. */
  readonly type: Fact['type'] | Request['type'] | 'AuditAccessed'
  readonly eventId: string
  /**
   * `actor`: the vendor named the person as the operator. `requester`: the person's credential sent the command. `on-behalf-of`: a
   * credential claimed to send the command for the person.
   */
  readonly role: 'actor' | 'requester' | 'on-behalf-of'
  readonly operationId?: string
  /** The current status of the operation. An `AuditAccessed` item is `rejected`, or has no status if it was allowed. */
  readonly status?: OperationStatus
  /** Present if the operation is confirmed, but may have had no effect. */
  readonly doubtful?: true
  /** The credential that sent the command. */
  readonly requestedBy?: Requester
  /** The account that an owner change made the owner, or that a request asked for. */
  readonly newOwner?: string
  /** Present if the event came from an imported file. */
  readonly imported?: true
  /** The method and route template of an `AuditAccessed` item, such as `DELETE /v1/rooms/{roomId}`. */
  readonly call?: string
  /** The name of the webhook that `call` is about. */
  readonly webhook?: string
}

export interface StoredWrite extends Required<Pick<ActivityItem, 'roomId' | 'call' | 'requestedBy'>>, Pick<ActivityItem, 'webhook'> {
  readonly isAllowed?: true
}

/** The `view` column of the `actions` table. */
export type StoredAction = readonly [
  type: ActivityItem['type'],
  eventId: string,
  role: ActivityItem['role'],
  isImported: number,
  loggedWrite?: StoredWrite,
]

/** The operation is read with the page, because its status changes after the request. */
const view = `view, operation_id,
  (SELECT view FROM operations WHERE operations.operation_id = actions.operation_id) AS operation,
  (SELECT to_account FROM owner_changes
   WHERE room_id = actions.room_id AND at = actions.at AND +from_account IS NOT NULL AND revision = actions.revision) AS reported_owner`

export const toActivityItem = (row: Row): ActivityItem => {
  const [type, eventId, role, isImported, loggedWrite] = parseViewColumn<StoredAction>(row)
  if (loggedWrite) {
    const { isAllowed, ...write } = loggedWrite
    return { at: unpackColumn(row['at']), type, eventId, role, ...(!isAllowed && { status: 'rejected' }), ...write }
  }
  const operation = JSON.parse(String(row['operation'])) as Operation | null
  const newOwner = type === 'OwnerChanged' ? row['reported_owner'] : (operation?.parameters as { newOwner?: unknown } | undefined)?.newOwner
  return {
    at: unpackColumn(row['at']),
    roomId: String(row['room_id']),
    type,
    eventId,
    role,
    ...(row['operation_id'] !== null && { operationId: String(row['operation_id']) }),
    ...(operation && { status: operation.status }),
    ...(operation && isDoubtfulOperation(operation) && { doubtful: true }),
    ...(typeof operation?.reason === 'string' && { reason: operation.reason }),
    ...(operation?.reasonErased && { reasonErased: true }),
    ...(operation && { requestedBy: operation.requestedBy }),
    ...(typeof newOwner === 'string' && { newOwner }),
    ...(isImported === 1 && { imported: true }),
  }
}

/** Builds the query for a page of one person's actions, newest first. */
export const buildActivityQuery = ({ person, ...period }: ActivityFilter & Pick<PageRequest, 'cursor'>): PagedQuery => ({
  table: 'actions',
  where: [['person = ?', person], ...periodConditions(period, true)],
  order: ['at', 'room_id', 'revision'],
  packers: { at: packTime },
  descending: true,
  view,
})
