/** The little that the timeline needs to know about a fact in order to place it. */
import type { RoomEventMetadata } from '../events/events.js'

export interface DatedFact extends Pick<
  RoomEventMetadata,
  'occurredAt' | 'window' | 'roomCreatedAt' | 'timeSource' | 'source' | 'operationId'
> {
  readonly type: string
  /** For `RoomObserved`, whether the room exists at the vendor. */
  readonly exists?: boolean | undefined
  /** The owner that the event reports. */
  readonly to?: string | undefined
}

export interface DatedEntry {
  readonly summary: DatedFact
}

/** True if the fact says that the room is gone. */
export const isAbsence = ({ type, exists }: DatedFact): boolean => type === 'RoomDestroyed' || exists === false

/** True for the callback of a create or a destroy. */
export const isBoundaryCallback = ({ type, source }: DatedFact): boolean =>
  source === 'callback' && (type === 'RoomCreated' || type === 'RoomDestroyed')

/** True for a `RoomDestroyed` event that came from a reconciliation check rather than a callback. */
export const isDestroyEventFromReconciliation = ({ type, source }: DatedFact): boolean =>
  type === 'RoomDestroyed' && source === 'reconciliation'
