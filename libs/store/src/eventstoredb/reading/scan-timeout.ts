import type { ResolvedEvent } from '@eventstore/db-client'
import type { EsdbConnection } from '../client/connection.js'
import { CallStalledError, iterateStreamingCall, type CancelableCall } from '../client/iterate-call.js'

/** A timeout of 5 seconds grows to a minute, and then to 12 minutes. */
const extensionFactor = 12
const maxExtensions = 2

export interface ScanTimeout {
  /** Starts one attempt at the read, and yields its messages. */
  readonly iterate: (startCall: () => CancelableCall) => AsyncGenerator<ResolvedEvent>
  /** Returns true if the attempt timed out although the server was responding. The next attempt then has more time. */
  readonly extendAfter: (error: unknown) => boolean
}

/**
 * Creates the idle timeout for one filtered read of the log. The server sends nothing while it skips events that do not match, so a long
 * scan looks like a frozen server. A small unfiltered read shortly before the timeout tells them apart.
 *
 * The silent call is restarted instead of kept open, because the response may have come from a new leader.
 */
export const createScanTimeout = (connection: EsdbConnection, idleTimeoutMs: number): ScanTimeout => {
  let extensions = 0
  let isServerResponding = false

  const probeServer = (): void => {
    isServerResponding = false
    const startCall = (): CancelableCall => connection.client.readAll({ maxCount: 1 })
    Array.fromAsync(iterateStreamingCall(startCall, connection.closing, idleTimeoutMs)).then(
      () => (isServerResponding = true),
      () => undefined,
    )
  }

  return {
    iterate: (startCall) => iterateStreamingCall(startCall, connection.closing, idleTimeoutMs * extensionFactor ** extensions, probeServer),
    extendAfter: (error) => {
      const isScanning = error instanceof CallStalledError && isServerResponding && extensions < maxExtensions
      if (isScanning) {
        extensions += 1
      }
      return isScanning
    },
  }
}
