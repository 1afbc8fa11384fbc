import type { ServerDuplexStream } from '@grpc/grpc-js'
import type { BatchAppendReq, BatchAppendResp } from '@eventstore/db-client/generated/streams_pb.js'
import type { ProposedEvent } from '../log/record.js'
import { parseExpectedState, parseUuid, maxAppendSize, parseProposedEvent, measureAppendSize } from '../wire/append-request.js'
import { batchResponses } from '../wire/batch-responses.js'
import { isFailure } from '../wire/failures.js'
import { toIdentifier } from '../wire/to-wire.js'
import type { ServerNode } from './node.js'
import { applyFaultAfter, applyFaultBefore, checkLeader, toGrpcFailure, leaderOf } from './node.js'

type Call = ServerDuplexStream<BatchAppendReq, BatchAppendResp>

interface Pending {
  readonly options: BatchAppendReq.Options
  readonly events: ProposedEvent[]
}

/** Handles many appends on one call. Each append is identified by its correlation ID and may span several messages. */
export const batchAppend = (node: ServerNode) => (call: Call) => {
  const pending = new Map<string, Pending>()
  let underWay = 0
  let ended = false
  const endWhenDone = () => {
    if (ended && underWay === 0) {
      call.end()
    }
  }
  call.on('error', () => undefined)
  call.on('end', () => {
    ended = true
    endWhenDone()
  })
  call.on('data', (request: BatchAppendReq) => {
    const id = parseUuid(request.getCorrelationId())
    const options = request.getOptions()
    const known = pending.get(id) ?? (options && { options, events: [] })
    if (!known) {
      return
    }
    pending.set(id, known)
    known.events.push(...request.getProposedMessagesList().map(parseProposedEvent))
    const tooLarge = measureAppendSize(known.events) > maxAppendSize
    if (!tooLarge && !request.getIsFinal()) {
      return
    }
    pending.delete(id)
    underWay += 1
    void write(node, call, request, known, tooLarge).finally(() => {
      underWay -= 1
      endWhenDone()
    })
  })
}

const write = async (
  node: ServerNode,
  call: Call,
  request: BatchAppendReq,
  { options, events }: Pending,
  tooLarge: boolean,
): Promise<void> => {
  const stream = Buffer.from(options.getStreamIdentifier()?.getStreamName_asU8() ?? []).toString('utf8')
  const say = (response: BatchAppendResp) => {
    response.setCorrelationId(request.getCorrelationId())
    response.setStreamIdentifier(toIdentifier(stream))
    if (call.writable) {
      call.write(response)
    }
  }
  const fault = node.faults.take('append')
  try {
    if (!leaderOf(node)) {
      return say(batchResponses.notReady())
    }
    checkLeader(node, call)
    await applyFaultBefore(node, call, fault)
    if (stream === '') {
      return say(batchResponses.badRequest('Value cannot be null or empty.'))
    }
    if (tooLarge) {
      return say(batchResponses.tooLarge())
    }
    if (deadlineOf(options) <= Date.now()) {
      return say(batchResponses.late())
    }
    const expected = parseExpectedState(options, options.hasStreamPosition() ? options.getStreamPosition() : undefined)
    if (!allowed(node, call, stream)) {
      return say(batchResponses.denied())
    }
    const written = node.log.append(stream, events, expected)
    await applyFaultAfter(node, call, fault)
    say(batchResponses.of(stream, expected, written))
  } catch (error) {
    // As on the server, an error that is not specific to one append ends the whole call, including all pending appends.
    const failure = toGrpcFailure(error)
    if (failure) {
      call.emit('error', failure)
    }
  }
}

const allowed = (node: ServerNode, call: Call, stream: string): boolean => {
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

const deadlineOf = (options: BatchAppendReq.Options): number => options.getDeadline()?.toDate().getTime() ?? Infinity
