import type { sendUnaryData, ServerUnaryCall } from '@grpc/grpc-js'
import type { DeleteReq, DeleteResp, TombstoneReq, TombstoneResp } from '@eventstore/db-client/generated/streams_pb.js'
import type { ExpectedStreamState } from '../log/check-append.js'
import type { LogDeleteResult } from '../log/log.js'
import { parseExpectedState, parseStreamName, formatExpectedVersion } from '../wire/append-request.js'
import { failures } from '../wire/failures.js'
import { streams } from '../wire/generated.js'
import { withPosition } from '../wire/to-wire.js'
import type { GrpcCall, ServerNode } from './node.js'
import { handleCall } from './node.js'

type Options = DeleteReq.Options | TombstoneReq.Options

const performDelete = (node: ServerNode, call: GrpcCall, options: Options | undefined, isHardDelete: boolean): bigint => {
  if (!options) {
    throw failures.invalid('options are missing')
  }
  const stream = parseStreamName(options.getStreamIdentifier())
  node.access.check(call.metadata, stream, '$d')
  const expected: ExpectedStreamState = parseExpectedState(options, options.hasRevision() ? options.getRevision() : undefined)
  const result: LogDeleteResult = isHardDelete ? node.log.tombstone(stream, expected) : node.log.delete(stream, expected)
  if (result.kind === 'deleted') {
    throw failures.streamDeleted(stream)
  }
  if (result.kind === 'wrong') {
    throw failures.wrongExpectedVersion('Delete', stream, formatExpectedVersion(expected), result.actual)
  }
  return result.position
}

/** Soft-deletes a stream. Readers see it as missing, and a later append continues from its last revision. */
export const deleteStream = (node: ServerNode) => (call: ServerUnaryCall<DeleteReq, DeleteResp>, callback: sendUnaryData<DeleteResp>) =>
  void handleCall(node, call, 'delete', callback, () => {
    const position = performDelete(node, call, call.request.getOptions(), false)
    const response = new streams.DeleteResp()
    response.setPosition(withPosition(position, new streams.DeleteResp.Position()))
    return response
  })

/** Permanently deletes a stream. Its name can never be read, written, or deleted again. */
export const tombstone =
  (node: ServerNode) => (call: ServerUnaryCall<TombstoneReq, TombstoneResp>, callback: sendUnaryData<TombstoneResp>) =>
    void handleCall(node, call, 'delete', callback, () => {
      const position = performDelete(node, call, call.request.getOptions(), true)
      const response = new streams.TombstoneResp()
      response.setPosition(withPosition(position, new streams.TombstoneResp.Position()))
      return response
    })
