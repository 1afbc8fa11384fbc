/** Builds the API representation of a room's state. */
import { isOperationOpen, type Operation } from '../attribution/operation.js'
import type { Statistics } from '../events/events.js'
import { toVendorTime } from '../time/vendor-time.js'
import type { Life, RoomState } from './room-state.js'

export const getOpenOperations = ({ operations }: Pick<RoomState, 'operations'>): readonly Operation[] => operations.filter(isOperationOpen)

/** A destroy whose callback was lost stays open, so the end of a later life can confirm it. Its statistics do not belong to that life. */
const wasAnsweredBefore = (operation: Operation, { life, createdAt }: Life): boolean =>
  life > 1 && operation.answeredAt !== null && createdAt !== null && toVendorTime(operation, operation.answeredAt) < createdAt

/** Returns the confirmed destroy that supplies a life's statistics, if its callback did not. */
export const findDestroyWithStatistics = (life: Life, operations: readonly Operation[]): Operation | undefined =>
  life.statistics
    ? undefined
    : operations.find((operation) => {
        const { vendor, confirmation } = operation
        return vendor?.statistics && confirmation && life.destroyedBy.includes(confirmation.eventId) && !wasAnsweredBefore(operation, life)
      })

/** Returns the statistics from the destroy callback, falling back to those in the vendor's response to the destroy command. */
export const selectStatistics = (
  life: Life,
  destroyOperation: Operation | undefined,
): { statistics: Statistics | null; statisticsSource: 'callback' | 'command' | null } => {
  if (life.statistics) {
    return { statistics: life.statistics, statisticsSource: 'callback' }
  }
  if (!destroyOperation) {
    return { statistics: null, statisticsSource: null }
  }
  return { statistics: destroyOperation.vendor!.statistics!, statisticsSource: 'command' }
}

export const getLifeStatistics = (life: Life, operations: readonly Operation[]): ReturnType<typeof selectStatistics> =>
  selectStatistics(life, findDestroyWithStatistics(life, operations))

/**
 * Builds the API representation of a room, for both single-room responses and lists. `revision` is the revision of the last vendor-reported
 * event.
 * @returns The room, or undefined if no event shows that it ever existed.
 */
export const toRoomView = (roomId: string, state: RoomState) => {
  const { life, operations, factRevision, heardAt, erasures } = state
  if (!life) {
    return undefined
  }
  const { destroyedBy: _destroyedBy, statistics: _statistics, ...view } = life
  return {
    roomId,
    ...view,
    ...getLifeStatistics(life, operations),
    revision: factRevision,
    /** How many times an account's data has been erased from this room's events. Omitted if there have been no erasures. */
    ...(erasures !== undefined && { erasures }),
    /** When the last event from a callback or a reconciliation check was recorded. A check that finds nothing new does not update it. */
    vendorHeardAt: heardAt,
    pendingOperations: getOpenOperations(state).map(({ operationId, kind, status, requestedAt }) => ({
      operationId,
      kind,
      status,
      requestedAt,
    })),
  }
}
export type RoomView = NonNullable<ReturnType<typeof toRoomView>>
