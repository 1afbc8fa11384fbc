import type { Readable } from 'node:stream'
import type { ResolvedEvent, StreamingRead } from '@eventstore/db-client'
import { classifyClientError } from './client-errors.js'

export type CancelableCall = Pick<StreamingRead<ResolvedEvent>, 'cancel'>

/** Thrown when the server does not respond to a call before the timeout. */
export class CallStalledError extends Error {
  /** The gRPC status code DEADLINE_EXCEEDED. */
  readonly code = 4
}

const ticksPerTimeout = 4

/**
 * Starts a streaming call and yields its messages. The call is always canceled when the iteration ends. A missing stream yields nothing.
 *
 * @param idleTimeoutMs How long to wait for the next message. The client sets no deadline on reads, so it would otherwise wait forever for
 * a frozen server. Omit the timeout if the call may be idle for a long time.
 * @param onIdle Called when half of the timeout remains.
 */
export async function* iterateStreamingCall<T>(
  startCall: () => CancelableCall,
  signal: AbortSignal,
  idleTimeoutMs?: number,
  onIdle?: () => void,
): AsyncGenerator<T> {
  const call = startCall()
  // The call is a Readable, but the client declares it with older stream types.
  const stream = call as unknown as Readable
  let isFinished = false
  let source: Readable | undefined

  // Discard unread messages. The client's `dispose` waits for every call's gRPC stream to end, and a stream with unread messages never
  // ends.
  const discardRemaining = (): void => void source?.unpipe().resume()
  stream.on('pipe', (pipedFrom: Readable) => {
    source = pipedFrom
    if (isFinished) {
      discardRemaining()
    }
  })
  // Without a listener, an error after the iteration has ended would crash the process.
  stream.on('error', () => undefined)

  let idleTicks = 0
  let isConsumerBusy = false
  const onTick = (): void => {
    if (isConsumerBusy) {
      return
    }
    idleTicks += 1
    if (idleTicks === ticksPerTimeout - 1) {
      onIdle?.()
    }
    if (idleTicks > ticksPerTimeout) {
      stream.destroy(new CallStalledError('The request timed out'))
    }
  }
  const timer = idleTimeoutMs ? setInterval(onTick, idleTimeoutMs / ticksPerTimeout) : undefined

  const cleanUp = (): void => {
    clearInterval(timer)
    signal.removeEventListener('abort', onAbort)
    // The call is no longer needed, so an error from canceling it does not matter.
    void call.cancel().catch(() => undefined)
    isFinished = true
    discardRemaining()
  }
  // Clean up here too, because an abandoned iterator never runs its `finally` block.
  const onAbort = (): void => {
    stream.destroy()
    cleanUp()
  }
  signal.addEventListener('abort', onAbort)
  if (signal.aborted) {
    onAbort()
  }

  try {
    for await (const message of stream as AsyncIterable<T>) {
      isConsumerBusy = true
      yield message
      isConsumerBusy = false
      idleTicks = 0
    }
  } catch (error) {
    if (classifyClientError(error) !== 'missing') {
      throw error
    }
  } finally {
    cleanUp()
  }
}
