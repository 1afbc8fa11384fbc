import { getOnAirRetryKey, isRemovedByRetention, toOnAirStreamName } from '#room'
import type { HiddenEventLookup } from '../admission/hidden-events.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { removeRecordedReports } from './hidden-duplicates.js'
import { decideOnAirEvents, type OnAirStreamStore, type ValidOnAirCallback } from './on-air-streams.js'

export interface OnAirAppenderDeps {
  readonly ledger: RoomLedger
  readonly streams: OnAirStreamStore
  readonly hiddenEvents?: HiddenEventLookup | undefined
}

/**
 * Stores the events for one room's seat and member callbacks in order, in a single append. Returns one receipt per callback.
 * @param assertAdmitted Called after the stream has been read. It throws to prevent the append.
 */
export const appendOnAirEvents = async (
  deps: OnAirAppenderDeps,
  callbacks: readonly ValidOnAirCallback[],
  assertAdmitted: () => void,
): Promise<readonly CallbackReceipt[]> => {
  const { roomId } = callbacks[0]!.data
  const room = await deps.ledger.loadCurrent(roomId)
  const recordable = callbacks.filter(({ occurredAt }) => !isRemovedByRetention(room, occurredAt))
  const receipts = new Map<ValidOnAirCallback, CallbackReceipt>()
  if (recordable.length > 0) {
    const { written, position } = await appendNewReports(deps, roomId, recordable, assertAdmitted)
    for (const [index, callback] of recordable.entries()) {
      const occurredAt = callback.timeSource === 'received' ? undefined : callback.occurredAt
      receipts.set(callback, written[index] ? { kind: 'recorded', position, occurredAt } : { kind: 'duplicate' })
    }
  }
  return callbacks.map((callback) => receipts.get(callback) ?? { kind: 'ignored', cause: 'expired' })
}

const appendNewReports = async (
  { streams, hiddenEvents }: OnAirAppenderDeps,
  roomId: string,
  callbacks: readonly ValidOnAirCallback[],
  assertAdmitted: () => void,
): ReturnType<OnAirStreamStore['append']> => {
  const query = { retryKeys: [...new Set(callbacks.map((callback) => getOnAirRetryKey(callback, callback)))] }
  // Duplicates are normally detected from the events in the stream. If some events were deleted or truncated, the first attempt writes
  // nothing, and the second attempt first removes the duplicates by event ID.
  const result = await streams.append(
    roomId,
    (state) => {
      assertAdmitted()
      const mayHideEvents = hiddenEvents && (state.hasMissingEvents || hiddenEvents.isRestricted(toOnAirStreamName(roomId)))
      return mayHideEvents ? [] : decideOnAirEvents(state, callbacks)
    },
    query,
  )
  if (!hiddenEvents || result.written.length > 0) {
    return result
  }
  const newReports = await removeRecordedReports(hiddenEvents, callbacks)
  return streams.append(roomId, (state) => decideOnAirEvents(state, newReports), query)
}
