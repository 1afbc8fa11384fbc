import shared from '@eventstore/db-client/generated/shared_pb.js'
import streams from '@eventstore/db-client/generated/streams_pb.js'
import { randomUUID } from 'node:crypto'
import { unpackToCommandError } from '@eventstore/db-client/dist/streams/appendToStream/unpackError.js'
import { convertToCommandError } from '@eventstore/db-client/dist/utils/CommandError.js'
import type { StreamsClient } from '@eventstore/db-client/generated/streams_grpc_pb.js'
import type { BatchAppendReq as Request, BatchAppendResp as Answer } from '@eventstore/db-client/generated/streams_pb.js'
import { type EventToAppend, type ExpectedRevision, chunkForAppend } from '#store'
import type { EsdbConnection } from './connection.js'
import { CallStalled } from './iterate-call.js'
import { prepareStreamingCall } from './streaming-call.js'

const { BatchAppendReq } = streams

/** One append as messages of a shared call, recognised by its correlation id. The server takes 16 MiB in each. */
const appendRequests = (correlationId: string, stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): Request[] => {
  const parts = chunkForAppend(events.map(toMessage), (message) => message.getData().length + message.getCustomMetadata().length)
  const requests = parts.map((part) => new BatchAppendReq().setCorrelationId(toUuid(correlationId)).setProposedMessagesList([...part]))
  requests[0]!.setOptions(toOptions(stream, expected))
  requests.at(-1)!.setIsFinal(true)
  return requests
}

const toMessage = ({ id, type, data, metadata }: EventToAppend) => {
  const message = new BatchAppendReq.ProposedMessage()
    .setId(toUuid(id))
    .setData(Buffer.from(JSON.stringify(data)))
    .setCustomMetadata(Buffer.from(JSON.stringify(metadata)))
  message.getMetadataMap().set('type', type).set('content-type', 'application/json')
  return message
}

/** Without a deadline: it would be a moment by our clock that the server compares with its own. */
const toOptions = (stream: string, expected: ExpectedRevision) => {
  const identifier = new shared.StreamIdentifier().setStreamName(Buffer.from(stream))
  const options = new BatchAppendReq.Options().setStreamIdentifier(identifier)
  if (expected === 'any') {
    return options.setAny(new shared.Empty())
  }
  if (expected === 'noStream') {
    return options.setNoStream(new shared.Empty())
  }
  return expected === 'exists' ? options.setStreamExists(new shared.Empty()) : options.setStreamPosition(String(expected))
}

const toUuid = (id: string) => new shared.UUID().setString(id)

interface Appended {
  /** Of the last event. */
  readonly revision: number
  /** Of the last event; `undefined` where the server does not give it: it had the events already. */
  readonly position: bigint | undefined
}

type Call = ReturnType<StreamsClient['batchAppend']>
/** Appends that wait for an answer, by correlation id. */
type Pending = Map<string, PromiseWithResolvers<Appended>>

/** Milliseconds without an answer, after which the outcome is unknown. */
const patience = 5_000

/**
 * Sends appends down one call that stays open: it costs client and server a good part less than a call for each. The
 * client could do so by itself, but keeps what is pending of all its calls in one map for the whole process, and when
 * one of them breaks, an answer on another ends in an exception that nobody can catch. Here each call has its own.
 */
export const createBatchAppender = (connection: EsdbConnection) => {
  const opened = new WeakMap<StreamsClient, Call>()
  const kept = new WeakMap<Call, Pending>()

  const create = (grpc: StreamsClient, ...options: Parameters<StreamsClient['batchAppend']>): Call => {
    const call = grpc.batchAppend(...options)
    kept.set(call, followAnswers(call))
    return call
  }
  // A follower would pass appends on, and the client would stay there when the leader has changed.
  const open = (): Promise<Call> => prepareStreamingCall(connection.client, 'append', create, opened)()

  /**
   * Tried once.
   * @throws the client's own errors, also where the outcome is unknown
   */
  return async (stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): Promise<Appended> => {
    const call = await open()
    const pending = kept.get(call)!
    const correlationId = randomUUID()
    const answer = Promise.withResolvers<Appended>()
    const timer = setTimeout(() => {
      // The cause of the silence may last for ever.
      leaveServer(call, 'no answer in time')
      answer.reject(new CallStalled('no answer in time'))
    }, patience)
    pending.set(correlationId, answer)
    for (const request of appendRequests(correlationId, stream, events, expected)) {
      call.write(request)
    }
    return answer.promise.finally(() => {
      clearTimeout(timer)
      pending.delete(correlationId)
    })
  }
}

/** Ends the call as if the server had gone: the client looks for another one then, and what is pending is sent again there. */
const leaveServer = (call: Call, why: string): void => {
  // gRPC: unavailable.
  call.destroy(Object.assign(new Error(why), { code: 14, details: why }))
  call.cancel()
}

const followAnswers = (call: Call): Pending => {
  const pending: Pending = new Map()
  const failAll = (error: Error) => {
    for (const { reject } of pending.values()) {
      reject(error)
    }
  }
  call.on('data', (answer: Answer) => {
    const error = answer.getError()
    // "Server Is Not Ready" and the like: the node's word about itself, which ends every other kind of call.
    if (error?.getDetails()?.getTypeName() === 'google.protobuf.Empty') {
      return leaveServer(call, error.getMessage())
    }
    const waiting = pending.get(answer.getCorrelationId()?.getString() ?? '')
    if (error) {
      const stream = Buffer.from(answer.getStreamIdentifier()?.getStreamName_asU8() ?? []).toString('utf8')
      return waiting?.reject(unpackToCommandError(error, stream))
    }
    const success = answer.getSuccess()!
    const position = success.getPosition()
    waiting?.resolve({ revision: Number(success.getCurrentRevision()), position: position && BigInt(position.getCommitPosition()) })
  })
  call.on('error', (error) => failAll(convertToCommandError(error)))
  // The server may end a call in good order.
  call.on('end', () => failAll(new CallStalled('the call ended without an answer')))
  return pending
}
