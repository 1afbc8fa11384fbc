/** Converts the times of an operation, which are on our clock, so that they can be compared with the times of facts. */
import { addMilliseconds } from './timestamps.js'

/** The error that is allowed for when one of our times is compared with one of the vendor's, beyond the known offset of the clocks. */
export const clockToleranceMs = 5000

/** Checks and responses get the earliest time that the vendor's clock can have shown, which can be this much too early. */
export const estimateErrorMs = 1_500

export interface RequestTimes {
  readonly requestedAt: string
  /** The vendor's time minus ours when the operation was requested, in milliseconds. Omitted if the clocks agreed. */
  readonly clockOffsetMs?: number
}

/** @param time The operation's `requestedAt` or `answeredAt`. */
export const toVendorTime = ({ clockOffsetMs }: RequestTimes, time: string): string =>
  clockOffsetMs === undefined ? time : addMilliseconds(time, clockOffsetMs)

export const getVendorRequestTime = (operation: RequestTimes): string => toVendorTime(operation, operation.requestedAt)

/** True if the operation may have been requested by `vendorTime`. */
export const wasRequestedBy = (operation: RequestTimes, vendorTime: string): boolean =>
  Date.parse(getVendorRequestTime(operation)) <= Date.parse(vendorTime) + clockToleranceMs
