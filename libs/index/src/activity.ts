import type { Fact, OperationStatus, Request } from '#room'
import { periodConditions, type PagedQuery, type PageRequest } from './paging.js'

export interface ActivityFilter {
  /** A vendor account, a credential ID, or an `On-Behalf-Of` value. */
  readonly person: string
  /** Matches actions with `from` ≤ `at` < `to` (RFC 3339, UTC, with milliseconds). */
  readonly from?: string | undefined
  readonly to?: string | undefined
}

/** A change that a person made at the vendor, or a command that they sent through this service. */
export interface ActivityItem {
  readonly at: string
  readonly roomId: string
  readonly type: Fact['type'] | Request['type']
  readonly eventId: string
  /**
   * `actor`: the vendor named the person as the operator. `requester`: the person's credential sent the command. `on-behalf-of`: a
   * credential claimed to send the command for the person.
   */
  readonly role: 'actor' | 'requester' | 'on-behalf-of'
  readonly operationId?: string
  /** The current status of the operation. */
  readonly status?: OperationStatus
  readonly reason?: string
  /** Present if the event came from an imported file. */
  readonly imported?: true
}

/** The status is read with the page, because it changes after the request. `json_patch` drops the fields that are null. */
const view = `json_patch('{}', json_object(
  'at', at, 'roomId', room_id, 'type', type, 'eventId', event_id, 'role', role, 'operationId', operation_id,
  'status', (SELECT status FROM operations WHERE operations.operation_id = actions.operation_id),
  'reason', json((SELECT view -> 'reason' FROM operations WHERE operations.operation_id = actions.operation_id)),
  'imported', json(iif(is_imported, 'true', NULL))
)) AS view`

/** Builds the query for a page of one person's actions, newest first. */
export const buildActivityQuery = ({ person, ...period }: ActivityFilter & Pick<PageRequest, 'cursor'>): PagedQuery => ({
  table: 'actions',
  where: [['person = ?', person], ...periodConditions(period, true)],
  order: ['at', 'room_id', 'revision'],
  descending: true,
  view,
})
