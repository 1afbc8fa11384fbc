import type { sendUnaryData, ServerReadableStream } from '@grpc/grpc-js'
import type { AppendReq, AppendResp as Response } from '@eventstore/db-client/generated/streams_pb.js'
import type { ExpectedStreamState } from '../log/check-append.js'
import type { LogAppendResult } from '../log/log.js'
import type { ProposedEvent } from '../log/record.js'
import { parseExpectedState, maxAppendSize, parseStreamName, parseProposedEvent, measureAppendSize } from '../wire/append-request.js'
import { failures } from '../wire/failures.js'
import { shared, streams } from '../wire/generated.js'
import { withPosition } from '../wire/to-wire.js'
import type { ServerNode } from './node.js'
import { handleCall } from './node.js'

const { AppendResp } = streams

/** Handles one append per call. The first message names the stream, and each later message carries one event. */
export const append = (node: ServerNode) => (call: ServerReadableStream<AppendReq, Response>, callback: sendUnaryData<Response>) => {
  const requests: AppendReq[] = []
  call.on('data', (request: AppendReq) => void requests.push(request))
  call.on('error', () => undefined)
  call.on('end', () => {
    void handleCall(node, call, 'append', callback, () => {
      const options = requests[0]?.getOptions()
      if (!options) {
        throw failures.unknown('Exception was thrown by handler.')
      }
      const stream = parseStreamName(options.getStreamIdentifier())
      node.access.check(call.metadata, stream, '$w')
      const expected = parseExpectedState(options, options.hasRevision() ? options.getRevision() : undefined)
      const events: ProposedEvent[] = requests.slice(1).map((request) => parseProposedEvent(request.getProposedMessage()!))
      if (measureAppendSize(events) > maxAppendSize) {
        throw failures.maximumAppendSize(maxAppendSize)
      }
      return toResponse(stream, expected, node.log.append(stream, events, expected))
    })
  })
}

const toResponse = (stream: string, expected: ExpectedStreamState, result: LogAppendResult): Response => {
  if (result.kind === 'deleted') {
    throw failures.streamDeleted(stream)
  }
  const response = new AppendResp()
  if (result.kind === 'wrong') {
    const wrongVersion = new AppendResp.WrongExpectedVersion()
    if (expected === 'any') {
      wrongVersion.setExpectedAny(new shared.Empty())
    } else if (expected === 'streamExists') {
      wrongVersion.setExpectedStreamExists(new shared.Empty())
    } else if (expected === 'noStream') {
      wrongVersion.setExpectedNoStream(new shared.Empty())
    } else {
      wrongVersion.setExpectedRevision(String(expected))
    }
    if (result.actual < 0) {
      wrongVersion.setCurrentNoStream(new shared.Empty())
    } else {
      wrongVersion.setCurrentRevision(String(result.actual))
    }
    response.setWrongExpectedVersion(wrongVersion)
    return response
  }
  const success = new AppendResp.Success()
  if (result.revision < 0) {
    success.setNoStream(new shared.Empty())
  } else {
    success.setCurrentRevision(String(result.revision))
  }
  if (result.position < 0n) {
    success.setNoPosition(new shared.Empty())
  } else {
    success.setPosition(withPosition(result.position, new AppendResp.Position()))
  }
  response.setSuccess(success)
  return response
}
