/** Says how certain it is that an operation had its effect, and that a change was its work. */
import { foundExistingRoom, notAppliedRejectionCause, type Operation } from './operation.js'

/** True if only a reconciliation check confirmed the operation, although it should have caused a callback. A `notice` alone need not. */
export const lacksCallback = (operation: Operation): boolean => {
  const { confirmation, changedNothing, hasCallback, parameters } = operation
  if (confirmation?.source !== 'reconciliation' || hasCallback) {
    return false
  }
  return !changedNothing && !foundExistingRoom(operation) && Object.keys(parameters).join() !== 'notice'
}

/**
 * True for a confirmed operation that may have had no effect. The room is as requested, but the vendor did not respond with OK, so someone
 * else may have made the change. The operation's own callback removes the doubt, except for a destroy.
 */
export const isDoubtfulOperation = (operation: Operation): boolean => {
  const { kind, status, vendor } = operation
  if (status !== 'confirmed' || vendor?.errorCode === 0 || foundExistingRoom(operation)) {
    return false
  }
  return kind === 'destroy-room' || !hasCertainCallback(operation)
}

const hasCertainCallback = ({ confirmation, hasCallback, hasAmbiguousCallback }: Operation): boolean =>
  (confirmation?.source === 'callback' && confirmation.attribution === 'unique') || (hasCallback === true && !hasAmbiguousCallback)

/** True if the vendor accepted the operation but did not carry it out, or did not report it. */
export const isAnomalousOperation = (operation: Operation): boolean =>
  operation.cause === notAppliedRejectionCause || lacksCallback(operation)
