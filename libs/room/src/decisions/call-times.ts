/** Compares the time of a fact with the time in which the vendor had an operation's request. */
import type { Operation } from '../state/operations.js'
import { addMilliseconds } from '../time/timeline.js'
import { estimateErrorMs, getVendorRequestTime, toVendorTime } from '../time/vendor-time.js'

/** True from the request to the response. It allows only for an estimate of the vendor's clock that is too early. */
export const isStrictlyDuringCall = (operation: Operation, vendorTime: string): boolean => {
  const { answeredAt, clockOffsetMs, confirmation } = operation
  const errorMs = clockOffsetMs === undefined && confirmation === null ? 0 : estimateErrorMs
  const isBeforeResponse = answeredAt === null || vendorTime <= addMilliseconds(toVendorTime(operation, answeredAt), errorMs)
  return vendorTime >= getVendorRequestTime(operation) && isBeforeResponse && vendorTime <= (confirmation?.occurredAt ?? vendorTime)
}

export const isAfterCall = (operation: Operation, vendorTime: string): boolean =>
  operation.answeredAt !== null && vendorTime > addMilliseconds(toVendorTime(operation, operation.answeredAt), estimateErrorMs)
