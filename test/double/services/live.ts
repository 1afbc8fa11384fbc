import type { ReadResp } from '@eventstore/db-client/generated/streams_pb.js'
import type { LogRecord } from '../log/record.js'
import type { Failure } from '../wire/failures.js'
import { failures } from '../wire/failures.js'
import type { ServerNode } from './node.js'
import { toGrpcFailure } from './node.js'
import type { ResponseWriter } from './response-writer.js'

export const createSlowConsumerFailure = (): Failure =>
  failures.timeout('Consumer too slow to handle event while live. Client resubscription required.')

/**
 * Streams new commits to a subscriber. As on the server, a subscriber is dropped when its backlog exceeds the live buffer.
 *
 * @param startIndex the log index to start from
 * @param toResponses converts a record to the messages for this subscriber
 * @throws Failure when the server ends the subscription
 */
export const streamLiveEvents = async (
  node: ServerNode,
  writer: ResponseWriter,
  startIndex: number,
  toResponses: (record: LogRecord) => readonly ReadResp[],
): Promise<void> => {
  const backlog: ReadResp[] = []
  const completion = Promise.withResolvers<void>()
  let nextIndex = startIndex
  let isSending = false

  const sendBacklog = async (): Promise<void> => {
    if (isSending) {
      return
    }
    isSending = true
    while (backlog.length > 0 && !writer.isDisconnected) {
      await writer.send(backlog.shift()!)
    }
    isSending = false
  }
  const enqueueNewRecords = () => {
    try {
      for (; nextIndex < node.log.records.length; nextIndex += 1) {
        backlog.push(...toResponses(node.log.records[nextIndex]!))
      }
    } catch (error) {
      completion.reject(toGrpcFailure(error))
    }
    void sendBacklog()
    if (backlog.length > node.liveBuffer) {
      completion.reject(createSlowConsumerFailure())
    }
  }
  const drop = (failure: Failure) => completion.reject(failure)
  const onDisconnect = () => completion.resolve()
  const unsubscribe = node.log.onCommit(enqueueNewRecords)
  node.live.add(drop)
  writer.signal.addEventListener('abort', onDisconnect)
  if (writer.isDisconnected) {
    onDisconnect()
  }
  enqueueNewRecords()
  try {
    await completion.promise
  } finally {
    unsubscribe()
    node.live.delete(drop)
  }
}
