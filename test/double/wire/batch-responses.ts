import any from 'google-protobuf/google/protobuf/any_pb.js'
import empty from 'google-protobuf/google/protobuf/empty_pb.js'
import type { Message } from 'google-protobuf'
import type { BatchAppendResp } from '@eventstore/db-client/generated/streams_pb.js'
import type { ExpectedStreamState } from '../log/check-append.js'
import type { LogAppendResult } from '../log/log.js'
import { maxAppendSize } from './append-request.js'
import { shared, status, streams } from './generated.js'
import { withPosition, toIdentifier } from './to-wire.js'

const createErrorResponse = (code: number, name: string, details: Message): BatchAppendResp => {
  const packedDetails = new any.Any()
  packedDetails.pack(details.serializeBinary(), `event_store.client.${name}`)
  const error = new status.Status()
  // oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- Callers pass gRPC's status codes, which have the same values.
  error.setCode(code)
  error.setMessage(name)
  error.setDetails(packedDetails)
  const response = new streams.BatchAppendResp()
  response.setError(error)
  return response
}

const createWrongVersionResponse = (expected: ExpectedStreamState, actual: number): BatchAppendResp => {
  const details = new shared.WrongExpectedVersion()
  if (expected === 'any') {
    details.setExpectedAny(new empty.Empty())
  } else if (expected === 'streamExists') {
    details.setExpectedStreamExists(new empty.Empty())
  } else if (expected === 'noStream') {
    details.setExpectedNoStream(new empty.Empty())
  } else {
    details.setExpectedStreamPosition(String(expected))
  }
  if (actual < 0) {
    details.setCurrentNoStream(new empty.Empty())
  } else {
    details.setCurrentStreamRevision(String(actual))
  }
  return createErrorResponse(6, 'WrongExpectedVersion', details)
}

const createSuccessResponse = (revision: number, position: bigint): BatchAppendResp => {
  const success = new streams.BatchAppendResp.Success()
  if (revision < 0) {
    success.setNoStream(new empty.Empty())
  } else {
    success.setCurrentRevision(String(revision))
  }
  if (position < 0n) {
    success.setNoPosition(new empty.Empty())
  } else {
    success.setPosition(withPosition(position, new shared.AllStreamPosition()))
  }
  const response = new streams.BatchAppendResp()
  response.setSuccess(success)
  return response
}

/** Builds the responses for individual appends within a batch call. */
export const batchResponses = {
  fromResult: (stream: string, expected: ExpectedStreamState, result: LogAppendResult): BatchAppendResp => {
    if (result.kind === 'wrong') {
      return createWrongVersionResponse(expected, result.actual)
    }
    if (result.kind === 'written') {
      return createSuccessResponse(result.revision, result.position)
    }
    const details = new shared.StreamDeleted()
    details.setStreamIdentifier(toIdentifier(stream))
    return createErrorResponse(5, 'StreamDeleted', details)
  },
  tooLarge: (): BatchAppendResp => {
    const details = new shared.MaximumAppendSizeExceeded()
    details.setMaxappendsize(maxAppendSize)
    return createErrorResponse(3, 'MaximumAppendSizeExceeded', details)
  },
  badRequest: (message: string): BatchAppendResp => {
    const details = new shared.BadRequest()
    details.setMessage(message)
    return createErrorResponse(3, 'BadRequest', details)
  },
  denied: (): BatchAppendResp => createErrorResponse(7, 'AccessDenied', new shared.AccessDenied()),
  timeout: (): BatchAppendResp => createErrorResponse(4, 'Timeout', new shared.Timeout()),
  /** A batch call reports this per append and stays open, whereas other calls end with gRPC status 14. */
  notReady: (): BatchAppendResp => {
    const details = new any.Any()
    details.pack(new empty.Empty().serializeBinary(), 'google.protobuf.Empty')
    const error = new status.Status()
    error.setMessage('Server Is Not Ready')
    error.setDetails(details)
    const response = new streams.BatchAppendResp()
    response.setError(error)
    return response
  },
}
