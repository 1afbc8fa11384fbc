import type { LiveEngineClient } from '#live-engine'

/** The local clock counts as wrong if it is this far ahead of the vendor's. */
export const maxClockLeadMs = 3_600_000

export interface VendorClock {
  /** If this is omitted, the local clock is trusted. */
  readonly getClockReading?: LiveEngineClient['getClockReading']
}

/**
 * Returns the `Date` of the vendor's latest response if `localTime` is far ahead of it. Call this right after a response. A finding with a
 * future time would override the callbacks that arrive until then, and a destroy would end the room's next broadcast.
 */
export const findVendorTimeIfAhead = ({ getClockReading }: VendorClock, localTime: string): string | undefined => {
  const reading = getClockReading?.()
  const isAhead = typeof reading === 'object' && Date.parse(localTime) - reading.time > maxClockLeadMs
  return isAhead ? new Date(reading.time).toISOString() : undefined
}
