import type { ResolvedEvent } from '@eventstore/db-client'
import { AllStreamsDeniedError, classifyClientError, isPermissionDenied } from './client-errors.js'
import type { EsdbConnection } from './connection.js'
import { iterateStreamingCall, type CancelableCall } from './iterate-call.js'

const idleTimeoutMs = 5_000
/** This stream does not exist, so the server's default ACL applies to it. */
const probeStream = 'accessCheck'

/**
 * Finds out whether the user may read anything at all. A server that has just started denies every stream to users outside `$admins` until
 * it has loaded its access policy, with the same error as an ACL.
 *
 * @returns undefined if a read is allowed, `AllStreamsDeniedError` if none is, or the client's error if the probe fails for another reason
 */
export const probeAccess = async (connection: EsdbConnection): Promise<unknown> => {
  const reads: readonly (() => CancelableCall)[] = [
    () => connection.client.readAll({ maxCount: 1 }),
    () => connection.client.readStream(probeStream, { maxCount: 1 }),
  ]
  for (const startCall of reads) {
    try {
      await Array.fromAsync(iterateStreamingCall<ResolvedEvent>(startCall, connection.closing, idleTimeoutMs))
      return undefined
    } catch (error) {
      if (!isPermissionDenied(error)) {
        return classifyClientError(error) === 'deleted' ? undefined : error
      }
    }
  }
  return new AllStreamsDeniedError()
}
