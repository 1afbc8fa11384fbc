import { randomUUID } from 'node:crypto'
import { setImmediate as breathe, setTimeout as delay } from 'node:timers/promises'
import type { LogRecord } from '../log/record.js'
import { isTombstone } from '../log/record.js'
import { indexAt, resolveLink, viewStream } from '../log/read-log.js'
import { failures } from '../wire/failures.js'
import type { ReadRequest } from '../wire/read-request.js'
import { readPageSize } from '../wire/read-request.js'
import { toCaughtUp, toCheckpoint, toConfirmation, toReadEvent } from '../wire/to-wire.js'
import { streamLiveEvents } from './live.js'
import type { ServerNode } from './node.js'
import type { ResponseWriter } from './response-writer.js'

/** How often the server checks whether a missing stream has been created, in milliseconds. */
const missingStreamPollMs = 50

/** Catches up page by page at the reader's pace, and then switches to live events. Runs until an error occurs or the reader disconnects. */
export const subscribe = async (node: ServerNode, writer: ResponseWriter, request: ReadRequest): Promise<void> => {
  // Capture the end of the log first, so that every event written after the confirmation is delivered.
  const endIndex = node.log.records.length
  await writer.send(toConfirmation(randomUUID()))
  if (request.stream === undefined) {
    await subscribeToAll(node, writer, request, endIndex)
  } else {
    await subscribeToStream(node, writer, request, request.stream)
  }
}

const subscribeToAll = async (
  node: ServerNode,
  writer: ResponseWriter,
  { from, filter, resolveLinks }: ReadRequest,
  endIndex: number,
): Promise<void> => {
  const { records } = node.log
  // If no event has exactly this position, the server skips the first event after it.
  let nextIndex = from === 'start' ? 0 : from === 'end' ? endIndex : indexAt(records, from) + 1
  let scannedCount = 0
  const toResponse = (record: LogRecord) => toReadEvent(resolveLinks ? resolveLink(node.log, record) : { event: record })
  while (nextIndex < records.length && !writer.isDisconnected) {
    let lastPosition = records[nextIndex]!.position
    let sentCount = 0
    for (
      let window = 0;
      window < (filter?.window ?? readPageSize) && sentCount < readPageSize && nextIndex < records.length;
      window += 1, nextIndex += 1
    ) {
      const record = records[nextIndex]!
      scannedCount += 1
      if (record.isScavenged || (filter && !filter.matches(record))) {
        continue
      }
      sentCount += 1
      lastPosition = record.position
      await writer.send(toResponse(record))
    }
    if (filter && nextIndex < records.length && scannedCount >= filter.checkpointEvery) {
      scannedCount %= filter.checkpointEvery
      await writer.send(toCheckpoint(lastPosition))
    }
    await breathe()
  }
  // Servers send this message starting with version 23.10.
  await writer.send(toCaughtUp())
  await streamLiveEvents(node, writer, nextIndex, (record) => {
    if (!filter) {
      return [toResponse(record)]
    }
    const responses = filter.matches(record) ? [toResponse(record)] : []
    scannedCount += 1
    if (scannedCount < filter.checkpointEvery) {
      return responses
    }
    scannedCount = 0
    return [...responses, toCheckpoint(record.position)]
  })
}

const subscribeToStream = async (node: ServerNode, writer: ResponseWriter, request: ReadRequest, stream: string): Promise<void> => {
  const toResponse = (record: LogRecord) => toReadEvent(request.resolveLinks ? resolveLink(node.log, record) : { event: record })
  const send = (record: LogRecord) => writer.send(toResponse(record))
  const { next, index } =
    request.from === 'end' ? { next: 0, index: node.log.records.length } : await catchUp(node, writer, request, stream, send)
  await streamLiveEvents(node, writer, index, (record) => {
    if (record.stream !== stream) {
      return []
    }
    if (isTombstone(record)) {
      throw failures.streamDeleted(stream)
    }
    return record.revision < next ? [] : [toResponse(record)]
  })
}

/** Sends the existing events. Returns the next revision to send and the length of the log at that same moment. */
const catchUp = async (
  node: ServerNode,
  writer: ResponseWriter,
  { from }: ReadRequest,
  stream: string,
  send: (record: LogRecord) => Promise<void>,
): Promise<{ readonly next: number; readonly index: number }> => {
  let next = typeof from === 'bigint' ? Number(from) + 1 : 0
  while (!writer.isDisconnected) {
    const view = viewStream(node.log, stream)
    if (view.kind === 'deleted') {
      throw failures.streamDeleted(stream)
    }
    if (view.kind === 'missing') {
      await delay(missingStreamPollMs, undefined, { signal: writer.signal }).catch(() => undefined)
      continue
    }
    next = Math.max(next, view.first)
    if (next > view.head) {
      break
    }
    for (const record of view.records.slice(next, next + readPageSize)) {
      await send(record)
    }
    next = Math.min(next + readPageSize, view.head + 1)
    await breathe()
  }
  return { next, index: node.log.records.length }
}
