import shared from '@eventstore/db-client/generated/shared_pb.js'
import streams from '@eventstore/db-client/generated/streams_pb.js'
import { randomUUID } from 'node:crypto'
import { unpackToCommandError } from '@eventstore/db-client/dist/streams/appendToStream/unpackError.js'
import { convertToCommandError } from '@eventstore/db-client/dist/utils/CommandError.js'
import type { StreamsClient } from '@eventstore/db-client/generated/streams_grpc_pb.js'
import type { BatchAppendReq as BatchRequest, BatchAppendResp as BatchResponse } from '@eventstore/db-client/generated/streams_pb.js'
import { type EventToAppend, type ExpectedRevision, chunkForAppend } from '#store'
import type { EsdbConnection } from '../client/connection.js'
import { CallStalledError } from '../client/iterate-call.js'
import { prepareStreamingCall } from '../client/streaming-call.js'

const { BatchAppendReq } = streams

/** Splits one append into requests that share a correlation ID. The server accepts up to 16 MiB per request. */
const buildRequests = (
  correlationId: string,
  stream: string,
  events: readonly EventToAppend[],
  expected: ExpectedRevision,
): BatchRequest[] => {
  const chunks = chunkForAppend(events.map(toMessage), (message) => message.getData().length + message.getCustomMetadata().length)
  const requests = chunks.map((chunk) => new BatchAppendReq().setCorrelationId(toUuid(correlationId)).setProposedMessagesList([...chunk]))
  requests[0]!.setOptions(buildOptions(stream, expected))
  requests.at(-1)!.setIsFinal(true)
  return requests
}

const toMessage = ({ id, type, data, metadata }: EventToAppend): BatchRequest.ProposedMessage => {
  const message = new BatchAppendReq.ProposedMessage()
    .setId(toUuid(id))
    .setData(Buffer.from(JSON.stringify(data)))
    .setCustomMetadata(Buffer.from(JSON.stringify(metadata)))
  message.getMetadataMap().set('type', type).set('content-type', 'application/json')
  return message
}

/** Builds the append options. They have no deadline, because the server would check it against its own clock, which may be skewed. */
const buildOptions = (stream: string, expected: ExpectedRevision): BatchRequest.Options => {
  const identifier = new shared.StreamIdentifier().setStreamName(Buffer.from(stream))
  const options = new BatchAppendReq.Options().setStreamIdentifier(identifier)
  switch (expected) {
    case 'any':
      return options.setAny(new shared.Empty())
    case 'noStream':
      return options.setNoStream(new shared.Empty())
    case 'exists':
      return options.setStreamExists(new shared.Empty())
    default:
      return options.setStreamPosition(String(expected))
  }
}

const toUuid = (id: string) => new shared.UUID().setString(id)

interface AppendAcknowledgment {
  /** The revision of the last event. */
  readonly revision: number
  /** The position of the last event. The server may omit it if it already had the events. */
  readonly position: bigint | undefined
}

type BatchCall = ReturnType<StreamsClient['batchAppend']>
/** The appends that are waiting for a response, by correlation ID. */
type PendingAppends = Map<string, PromiseWithResolvers<AppendAcknowledgment>>

/** If no response arrives within this time, the outcome of the append is unknown. */
const responseTimeoutMs = 5_000
const grpcUnavailable = 14

/**
 * Sends all appends over one long-lived gRPC call, which costs both client and server much less than one call per append.
 *
 * The official client can do this too, but it tracks the pending appends of all its calls in one process-wide map. When one call breaks, a
 * response on another call throws an exception that cannot be caught. Here, each call has its own map.
 *
 * @returns A function that makes one attempt to append. It throws the client's own errors, even if the outcome is unknown.
 */
export const createBatchAppender = (connection: EsdbConnection) => {
  const openCalls = new WeakMap<StreamsClient, BatchCall>()
  const pendingByCall = new WeakMap<BatchCall, PendingAppends>()

  const createCall = (grpc: StreamsClient, ...options: Parameters<StreamsClient['batchAppend']>): BatchCall => {
    const call = grpc.batchAppend(...options)
    pendingByCall.set(call, handleResponses(call))
    // A call stays with one server, so a check after its start covers all of its appends.
    connection.guard.invalidate()
    call.on('error', () => connection.guard.invalidate())
    return call
  }
  // The call must go to the cluster leader. Without this requirement, a follower node would forward the appends, and the client would never
  // reconnect to a new leader.
  const getCall = (): Promise<BatchCall> =>
    prepareStreamingCall({ client: connection.client, requiresLeader: true }, 'append', createCall, openCalls)()

  return async (stream: string, events: readonly EventToAppend[], expected: ExpectedRevision): Promise<AppendAcknowledgment> => {
    await connection.guard.verify()
    const call = await getCall()
    await connection.guard.verify()
    const pending = pendingByCall.get(call)!
    const correlationId = randomUUID()
    const response = Promise.withResolvers<AppendAcknowledgment>()
    const timer = setTimeout(() => {
      // This node may never respond again, so cancel the gRPC call that all pending appends share.
      abandonServer(call, 'The request timed out')
      response.reject(new CallStalledError('The request timed out'))
    }, responseTimeoutMs)
    pending.set(correlationId, response)
    for (const request of buildRequests(correlationId, stream, events, expected)) {
      call.write(request)
    }
    return response.promise.finally(() => {
      clearTimeout(timer)
      pending.delete(correlationId)
    })
  }
}

/** Ends the call as if the server were unavailable. The client then looks for another node, and the pending appends are retried there. */
const abandonServer = (call: BatchCall, reason: string): void => {
  call.destroy(Object.assign(new Error(reason), { code: grpcUnavailable, details: reason }))
  call.cancel()
}

const handleResponses = (call: BatchCall): PendingAppends => {
  const pending: PendingAppends = new Map()
  const rejectAll = (error: Error): void => {
    for (const { reject } of pending.values()) {
      reject(error)
    }
  }
  call.on('data', (response: BatchResponse) => {
    const error = response.getError()
    // Errors such as "Server Is Not Ready" affect the whole node, not just one append. Such an error would end any other kind of gRPC call,
    // so end this call too.
    if (error?.getDetails()?.getTypeName() === 'google.protobuf.Empty') {
      abandonServer(call, error.getMessage())
      return
    }
    const append = pending.get(response.getCorrelationId()?.getString() ?? '')
    if (error) {
      const stream = Buffer.from(response.getStreamIdentifier()?.getStreamName_asU8() ?? []).toString('utf8')
      append?.reject(unpackToCommandError(error, stream))
      return
    }
    const success = response.getSuccess()!
    const position = success.getPosition()
    append?.resolve({ revision: Number(success.getCurrentRevision()), position: position && BigInt(position.getCommitPosition()) })
  })
  call.on('error', (error) => rejectAll(convertToCommandError(error)))
  // The server may also end a call without an error.
  call.on('end', () => rejectAll(new CallStalledError('The call ended without a response')))
  return pending
}
