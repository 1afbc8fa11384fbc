import { setImmediate as breathe } from 'node:timers/promises'
import { getCategory } from '../log/by-category.js'
import type { LogRecord } from '../log/record.js'
import { indexAt, resolveLink, viewStream, waitForCommit } from '../log/read-log.js'
import { failures } from '../wire/failures.js'
import type { ReadRequest } from '../wire/read-request.js'
import { readPageSize, parseRead } from '../wire/read-request.js'
import { toReadEvent, toStreamNotFound } from '../wire/to-wire.js'
import type { ServerNode } from './node.js'
import { applyFaultAfter, applyFaultBefore, checkLeader, toGrpcFailure } from './node.js'
import type { ResponseWriter, ReadCall } from './response-writer.js'
import { createResponseWriter } from './response-writer.js'
import { subscribe } from './subscribe.js'

/** Handles all reads and subscriptions, for one stream or the whole log, in either direction. */
export const read = (node: ServerNode) => async (call: ReadCall) => {
  try {
    const request = parseRead(call.request)
    const fault = node.faults.take(request.live ? 'subscribe' : 'read')
    const writer = createResponseWriter(node, call, fault)
    checkLeader(node, call, 'read')
    await applyFaultBefore(node, call, fault)
    node.access.check(call.metadata, request.stream ?? '$all', '$r')
    if (request.live) {
      await subscribe(node, writer, request)
    } else if (request.stream === undefined) {
      await readAll(node, writer, request)
    } else {
      await readStream(node, writer, request, request.stream)
    }
    await applyFaultAfter(node, call, fault)
    if (!writer.isDisconnected) {
      call.end()
    }
  } catch (error) {
    const failure = toGrpcFailure(error)
    if (failure) {
      call.emit('error', failure)
    }
  }
}

const readStream = async (node: ServerNode, writer: ResponseWriter, request: ReadRequest, stream: string): Promise<void> => {
  node.streamReads.set(getCategory(stream), (node.streamReads.get(getCategory(stream)) ?? 0) + 1)
  const { backwards, from, limit } = request
  const step = backwards ? -1 : 1
  if (limit === 0 || (from === 'end' && !backwards)) {
    throw failures.unknown('Unexpected ReadStreamResult: Error')
  }
  let nextRevision = from === 'start' ? 0 : from === 'end' ? Number.MAX_SAFE_INTEGER : Number(from)
  let remaining = limit
  // Read one page at a time, as the server does, so that events written during the read are included.
  while (remaining > 0 && !writer.isDisconnected) {
    const view = viewStream(node.log, stream)
    if (view.kind === 'deleted') {
      throw failures.streamDeleted(stream)
    }
    if (view.kind === 'missing') {
      return writer.send(toStreamNotFound(stream))
    }
    const head = view.records.findLastIndex(({ position }) => node.log.isCommitted(position))
    nextRevision = backwards ? Math.min(nextRevision, head) : Math.max(nextRevision, view.first)
    for (let sentCount = 0; sentCount < readPageSize && remaining > 0; sentCount += 1, remaining -= 1, nextRevision += step) {
      if (nextRevision < view.first || nextRevision > head || writer.isDisconnected) {
        return
      }
      await sendRecord(node, writer, request, view.records[nextRevision]!)
    }
    await breathe()
  }
}

const readAll = async (node: ServerNode, writer: ResponseWriter, request: ReadRequest): Promise<void> => {
  const { records } = node.log
  const { backwards, from, limit, filter } = request
  const step = backwards ? -1 : 1
  const start = from === 'start' ? 0 : from === 'end' ? records.length : indexAt(records, from)
  let nextIndex = backwards ? start - 1 : start
  let remaining = limit
  for (let scannedCount = 1; remaining > 0 && !writer.isDisconnected; scannedCount += 1, nextIndex += step) {
    const record = records[nextIndex]
    if (!record) {
      return
    }
    if (!node.log.isCommitted(record.position)) {
      await waitForCommit(node.log, record.position)
    }
    node.scannedRecordCount += 1
    if (!record.isScavenged && (!filter || filter.matches(record))) {
      await sendRecord(node, writer, request, record)
      remaining -= 1
    }
    if (scannedCount % readPageSize === 0) {
      await breathe()
    }
  }
}

const sendRecord = (node: ServerNode, writer: ResponseWriter, { resolveLinks }: ReadRequest, record: LogRecord): Promise<void> =>
  writer.send(toReadEvent(resolveLinks ? resolveLink(node.log, record) : { event: record }))
