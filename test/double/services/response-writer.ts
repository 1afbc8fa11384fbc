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
  readonly gone: boolean
  /** Aborts when the reader disconnects. */
  readonly signal: AbortSignal
  /** Resolves when the reader can accept more responses. */
  send(response: ReadResp): Promise<void>
}

export const createResponseWriter = (node: ServerNode, call: ReadCall, fault: Fault | undefined): ResponseWriter => {
  const gone = new AbortController()
  call.on('cancelled', () => gone.abort())
  call.on('close', () => gone.abort())
  call.on('error', () => gone.abort())
  let events = 0

  const misbehave = async (): Promise<void> => {
    if (fault?.kind === 'slow') {
      await waitForFaultDelay(fault)
    }
    if (fault?.kind === 'break' && events >= (fault.after ?? 1)) {
      gone.abort()
      dropConnection(node, call)
    }
    events += 1
  }
  return {
    get gone() {
      return gone.signal.aborted
    },
    signal: gone.signal,
    send: async (response) => {
      if (fault && response.hasEvent()) {
        await misbehave()
      }
      if (gone.signal.aborted || call.write(response)) {
        return
      }
      await once(call, 'drain', { signal: gone.signal }).catch(() => undefined)
    },
  }
}
