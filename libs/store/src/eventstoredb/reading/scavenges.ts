import { BACKWARDS, END, type ResolvedEvent } from '@eventstore/db-client'
import { isDeniedByAcl } from '../client/client-errors.js'
import type { EsdbConnection } from '../client/connection.js'
import { iterateStreamingCall } from '../client/iterate-call.js'
import { withRetry } from '../client/retry.js'

const idleTimeoutMs = 5_000
const hourMs = 3_600_000

/**
 * Implements `EventLog.lastScavenge`. Every node appends to the `$scavenges` stream when a scavenge starts and when it ends. If the
 * database user has no access to that stream, this function assumes that the server scavenges once an hour.
 */
export const readLastScavenge = (connection: EsdbConnection, retryForMs: number): Promise<string | undefined> =>
  withRetry(connection, retryForMs, async () => {
    const startCall = () => connection.readStream('$scavenges', { direction: BACKWARDS, fromRevision: END, maxCount: 1 })
    const [last] = await Array.fromAsync(iterateStreamingCall<ResolvedEvent>(startCall, connection.closing, idleTimeoutMs))
    return (last?.link ?? last?.event)?.id
  }).catch((error: unknown) => {
    if (isDeniedByAcl(error)) {
      return `hour ${Math.floor(Date.now() / hourMs)}`
    }
    throw error
  })
