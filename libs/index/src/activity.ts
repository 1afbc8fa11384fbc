import type { Fact, OperationStatus, Request, Requester } from '#room'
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
  /** The credential that sent the command. */
  readonly requestedBy?: Requester
  /** The account that an owner change made the owner, or that a request asked for. */
  readonly newOwner?: string
  /** Present if the event came from an imported file. */
  readonly imported?: true
}

const selectFromOperation = (expression: string): string =>
  `(SELECT ${expression} FROM operations WHERE operations.operation_id = actions.operation_id)`

const reportedNewOwner = `(
  SELECT to_account FROM owner_changes
  WHERE room_id = actions.room_id AND at = actions.at AND from_account IS NOT NULL AND view ->> 'revision' = actions.revision
)`

/** The status is read with the page, because it changes after the request. `json_patch` drops the fields that are null. */
const view = `json_patch('{}', json_object(
  'at', at, 'roomId', room_id, 'type', type, 'eventId', event_id, 'role', role, 'operationId', operation_id,
  'status', ${selectFromOperation('status')},
  'reason', json(${selectFromOperation("view -> 'reason'")}),
  'requestedBy', json(${selectFromOperation("view -> 'requestedBy'")}),
  'newOwner', iif(type = 'OwnerChanged', ${reportedNewOwner}, ${selectFromOperation("view ->> '$.parameters.newOwner'")}),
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
