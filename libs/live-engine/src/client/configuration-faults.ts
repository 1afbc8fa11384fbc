import type { VendorAnswer } from '#room'

/** A vendor error that makes calls fail until an operator fixes the configuration. */
export interface ConfigurationFault {
  readonly errorCode: number
  /** The vendor's error message, with secrets redacted. */
  readonly errorInfo?: string
  /** The vendor command that failed. */
  readonly command: string
  /** When the error last occurred (RFC 3339). */
  readonly at: string
}

/** The minimum interval between two reports of the same error code. */
const reportIntervalMs = 60_000

/**
 * Tracks the latest configuration error for each vendor API. The error is cleared when a call to that API succeeds.
 * @param report Called at most once per minute for each error code, no matter how many calls fail with that code.
 */
export const createConfigurationFaultTracker = (report: ((fault: ConfigurationFault) => void) | undefined, now: () => number) => {
  const faults = new Map<string, ConfigurationFault>()
  const lastReportedAt = new Map<number, number>()
  return {
    record: (command: string, { errorCode, errorInfo }: VendorAnswer): void => {
      if (errorCode === undefined) {
        return
      }
      const fault = { errorCode, ...(errorInfo && { errorInfo }), command, at: new Date(now()).toISOString() }
      // Delete the entry first, so that the newest error is last in the map's insertion order.
      faults.delete(command)
      faults.set(command, fault)
      if (performance.now() - (lastReportedAt.get(errorCode) ?? -Infinity) < reportIntervalMs) {
        return
      }
      lastReportedAt.set(errorCode, performance.now())
      report?.(fault)
    },
    clear: (command: string): void => void faults.delete(command),
    last: (): ConfigurationFault | undefined => [...faults.values()].at(-1),
  }
}
