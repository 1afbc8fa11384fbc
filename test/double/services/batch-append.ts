import type { ServerDuplexStream } from '@grpc/grpc-js'
import type { BatchAppendReq, BatchAppendResp } from '@eventstore/db-client/generated/streams_pb.js'
import { waitForFaultDelay } from '../faults.js'
import { waitForCommit } from '../log/read-log.js'
import type { ProposedEvent } from '../log/record.js'
import { parseExpectedState, parseUuid, maxAppendSize, parseProposedEvent, measureAppendSize } from '../wire/append-request.js'
import { batchResponses } from '../wire/batch-responses.js'
import { isFailure } from '../wire/failures.js'
import { toIdentifier } from '../wire/to-wire.js'
import type { ServerNode } from './node.js'
import { applyFaultAfter, applyFaultBefore, checkLeader, toGrpcFailure, findLeader } from './node.js'

type Call = ServerDuplexStream<BatchAppendReq, BatchAppendResp>

interface PendingAppend {
  readonly options: BatchAppendReq.Options
  readonly events: ProposedEvent[]
}

/** Handles many appends on one call. Each append is identified by its correlation ID and may span several messages. */
export const batchAppend = (node: ServerNode) => (call: Call) => {
  const pendingAppends = new Map<string, PendingAppend>()
  let inFlightCount = 0
  let hasClientEnded = false
  const endWhenDone = () => {
    if (hasClientEnded && inFlightCount === 0) {
      call.end()
    }
  }
  call.on('error', () => undefined)
  call.on('end', () => {
    hasClientEnded = true
    endWhenDone()
  })
  call.on('data', (request: BatchAppendReq) => {
    const id = parseUuid(request.getCorrelationId())
    const options = request.getOptions()
    const pendingAppend = pendingAppends.get(id) ?? (options && { options, events: [] })
    if (!pendingAppend) {
      return
    }
    pendingAppends.set(id, pendingAppend)
    pendingAppend.events.push(...request.getProposedMessagesList().map(parseProposedEvent))
    const isTooLarge = measureAppendSize(pendingAppend.events) > maxAppendSize
    if (!isTooLarge && !request.getIsFinal()) {
      return
    }
    pendingAppends.delete(id)
    inFlightCount += 1
    void write(node, call, request, pendingAppend, isTooLarge).finally(() => {
      inFlightCount -= 1
      endWhenDone()
    })
  })
}

const write = async (
  node: ServerNode,
  call: Call,
  request: BatchAppendReq,
  { options, events }: PendingAppend,
  isTooLarge: boolean,
): Promise<void> => {
  const stream = Buffer.from(options.getStreamIdentifier()?.getStreamName_asU8() ?? []).toString('utf8')
  const respond = (response: BatchAppendResp) => {
    response.setCorrelationId(request.getCorrelationId())
    response.setStreamIdentifier(toIdentifier(stream))
    if (call.writable) {
      call.write(response)
    }
  }
  const fault = node.faults.take('append')
  try {
    if (!findLeader(node)) {
      return respond(batchResponses.notReady())
    }
    checkLeader(node, call)
    await applyFaultBefore(node, call, fault)
    if (stream === '') {
      return respond(batchResponses.badRequest('Value cannot be null or empty.'))
    }
    if (isTooLarge) {
      return respond(batchResponses.tooLarge())
    }
    if (getDeadline(options) <= Date.now()) {
      return respond(batchResponses.timeout())
    }
    const expected = parseExpectedState(options, options.hasStreamPosition() ? options.getStreamPosition() : undefined)
    if (!canWrite(node, call, stream)) {
      return respond(batchResponses.denied())
    }
    if (fault?.kind === 'late-commit') {
      void waitForFaultDelay(fault).then(node.log.holdCommit())
    }
    const result = node.log.append(stream, events, expected)
    // As on the server, a success is sent after the commit, and a conflict is sent at once.
    if (result.kind === 'written') {
      await waitForCommit(node.log, result.position)
    }
    await applyFaultAfter(node, call, fault)
    respond(batchResponses.fromResult(stream, expected, result))
  } catch (error) {
    // As on the server, an error that is not specific to one append ends the whole call, including all pending appends.
    const failure = toGrpcFailure(error)
    if (failure) {
      call.emit('error', failure)
    }
  }
}

const canWrite = (node: ServerNode, call: Call, stream: string): boolean => {
  try {
    node.access.check(call.metadata, stream, '$w')
    return true
  } catch (error) {
    if (isFailure(error)) {
      return false
    }
    throw error
  }
}

const getDeadline = (options: BatchAppendReq.Options): number => options.getDeadline()?.toDate().getTime() ?? Infinity
