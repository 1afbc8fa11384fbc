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
 * @param next the log index to start from
 * @param toResponses converts a record to the messages for this subscriber
 * @throws Failure when the server ends the subscription
 */
export const streamLiveEvents = async (
  node: ServerNode,
  outlet: ResponseWriter,
  next: number,
  toResponses: (record: LogRecord) => readonly ReadResp[],
): Promise<void> => {
  const waiting: ReadResp[] = []
  const over = Promise.withResolvers<void>()
  let at = next
  let sending = false

  const send = async (): Promise<void> => {
    if (sending) {
      return
    }
    sending = true
    while (waiting.length > 0 && !outlet.gone) {
      await outlet.send(waiting.shift()!)
    }
    sending = false
  }
  const take = () => {
    try {
      for (; at < node.log.records.length; at += 1) {
        waiting.push(...toResponses(node.log.records[at]!))
      }
    } catch (error) {
      over.reject(toGrpcFailure(error))
    }
    void send()
    if (waiting.length > node.liveBuffer) {
      over.reject(createSlowConsumerFailure())
    }
  }
  const drop = (why: Failure) => over.reject(why)
  const leave = () => over.resolve()
  const end = node.log.onCommit(take)
  node.live.add(drop)
  outlet.signal.addEventListener('abort', leave)
  if (outlet.gone) {
    leave()
  }
  take()
  try {
    await over.promise
  } finally {
    end()
    node.live.delete(drop)
  }
}
