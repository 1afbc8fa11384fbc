import type { VendorAnswer } from '#room'

/** The vendor answers no call of our application until an operator changes something. */
export interface ConfigurationFault {
  readonly errorCode: number
  /** The vendor's words, secrets taken out. */
  readonly errorInfo?: string
  /** The command of the vendor that was refused. */
  readonly command: string
  /** RFC 3339: when it was last met. */
  readonly at: string
}

/** Between two reports of the same code, in milliseconds. */
const reportEveryMs = 60_000

/**
 * Remembers what is wrong with the configuration, by command, until that command succeeds.
 * @param report called with a fault, for each code at most once a minute however many calls meet it.
 */
export const createConfigurationFaultTracker = (report: ((fault: ConfigurationFault) => void) | undefined, now: () => number) => {
  const faults = new Map<string, ConfigurationFault>()
  const reported = new Map<number, number>()
  return {
    record: (command: string, { errorCode, errorInfo }: VendorAnswer): void => {
      if (errorCode === undefined) {
        return
      }
      const fault = { errorCode, ...(errorInfo && { errorInfo }), command, at: new Date(now()).toISOString() }
      // Removed first, so that the newest is the last.
      faults.delete(command)
      faults.set(command, fault)
      if (performance.now() - (reported.get(errorCode) ?? -Infinity) < reportEveryMs) {
        return
      }
      reported.set(errorCode, performance.now())
      report?.(fault)
    },
    clear: (command: string): void => void faults.delete(command),
    last: (): ConfigurationFault | undefined => [...faults.values()].at(-1),
  }
}
