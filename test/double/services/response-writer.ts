import { once } from 'node:events'
import type { ServerWritableStream } from '@grpc/grpc-js'
import type { ReadReq, ReadResp } from '@eventstore/db-client/generated/streams_pb.js'
import type { Fault } from '../faults.js'
import { waitForFaultDelay } from '../faults.js'
import type { ServerNode } from './node.js'
import { dropConnection } from './node.js'

export type ReadCall = ServerWritableStream<ReadReq, ReadResp>

/** Sends responses to one reader, with backpressure. */
export interface ResponseWriter {
  /** True once the reader has disconnected. */
  readonly isDisconnected: boolean
  /** Aborts when the reader disconnects. */
  readonly signal: AbortSignal
  /** Resolves when the reader can accept more responses. */
  send(response: ReadResp): Promise<void>
}

export const createResponseWriter = (node: ServerNode, call: ReadCall, fault: Fault | undefined): ResponseWriter => {
  const disconnection = new AbortController()
  call.on('cancelled', () => disconnection.abort())
  call.on('close', () => disconnection.abort())
  call.on('error', () => disconnection.abort())
  let eventCount = 0

  const applyFault = async (): Promise<void> => {
    if (fault?.kind === 'slow') {
      await waitForFaultDelay(fault)
    }
    if (fault?.kind === 'break' && eventCount >= (fault.after ?? 1)) {
      disconnection.abort()
      dropConnection(node, call)
    }
    eventCount += 1
  }
  return {
    get isDisconnected() {
      return disconnection.signal.aborted
    },
    signal: disconnection.signal,
    send: async (response) => {
      if (fault && response.hasEvent()) {
        await applyFault()
      }
      if (disconnection.signal.aborted || call.write(response)) {
        return
      }
      await once(call, 'drain', { signal: disconnection.signal }).catch(() => undefined)
    },
  }
}
