import type { VendorClock } from '#live-engine'
import { addMilliseconds, type ReadTimes } from '#room'

/** The local clock counts as wrong if it is this far ahead of the vendor's. */
export const maxClockLeadMs = 3_600_000

export interface VendorTimeDeps {
  /** Returns our time in RFC 3339 format. It never goes backward within a process. */
  readonly now: () => string
  /** Estimates the offset from `now`. If this is omitted, the clocks are assumed to agree. */
  readonly vendorClock?: Pick<VendorClock, 'getOffset'> | undefined
}

/** Returns the vendor's time minus ours, at its lowest. */
export const getClockOffsetMs = ({ vendorClock }: Pick<VendorTimeDeps, 'vendorClock'>): number => vendorClock?.getOffset().earliestMs ?? 0

/** Such a clock also has signed callbacks rejected, and would give every finding a `recordedAt` in the future. */
export const isClockFarAhead = (deps: VendorTimeDeps): boolean => getClockOffsetMs(deps) < -maxClockLeadMs

/** Runs a read of the vendor, and returns its response with its times. The response itself improves the estimate of the vendor's clock. */
export const timeRead = async <Response>(
  { now, vendorClock }: VendorTimeDeps,
  read: () => Promise<Response>,
): Promise<{ readonly response: Response; readonly times: ReadTimes }> => {
  const sentAt = now()
  const startedAt = performance.now()
  const response = await read()
  const durationMs = Math.floor(performance.now() - startedAt)
  const endedAt = now()
  const { earliestMs = 0, latestMs = 0 } = vendorClock?.getOffset() ?? {}
  const vendorTime = { earliest: addMilliseconds(endedAt, earliestMs - durationMs), latest: addMilliseconds(endedAt, latestMs) }
  return { response, times: { sentAt, vendorTime } }
}
