import { randomUUID } from 'node:crypto'
import type { InMemoryLog } from './log.js'
import type { LogRecord } from './record.js'
import { isTombstone, tombstoneRevision } from './record.js'
import { softDeleteMarker, isMetastream, toOriginalStreamName, parseMetadata } from './stream-metadata.js'

/** The simulated delay before `$by_category` writes a link, in milliseconds. */
const linkDelayMs = 3

/** Returns a stream's category, such as `room` for `room-1`. System streams and streams without a dash have none. */
export const getCategory = (stream: string): string | undefined => {
  const dash = stream.indexOf('-')
  return dash > 0 && !stream.startsWith('$') ? stream.slice(0, dash) : undefined
}

/**
 * Simulates the `$by_category` projection, which links each event of a stream such as `room-1` into `$ce-room` after a short delay.
 *
 * @param isRunning returns whether the projection is currently running
 * @param onCheckpoint receives the position of each processed event. The server checkpoints only every 4,000 events.
 * @returns a function that stops the linking
 */
export const linkByCategory = (log: InMemoryLog, isRunning: () => boolean, onCheckpoint: (position: bigint) => void): (() => void) => {
  let nextIndex = 0
  let timer: NodeJS.Timeout | undefined
  const linkNewRecords = () => {
    timer = undefined
    // The log may have shrunk because a backup was restored.
    nextIndex = Math.min(nextIndex, log.records.length)
    // Links are appended to the log too, so this loop also visits them and skips them.
    for (; isRunning() && nextIndex < log.records.length; nextIndex += 1) {
      linkRecord(log, log.records[nextIndex]!)
      onCheckpoint(log.records[nextIndex]!.position)
    }
  }
  const unsubscribe = log.onCommit(() => (timer ??= setTimeout(linkNewRecords, linkDelayMs)))
  return () => {
    clearTimeout(timer)
    unsubscribe()
  }
}

const linkRecord = (log: InMemoryLog, record: LogRecord): void => {
  const isDeletion = isTombstone(record) || isSoftDeletion(record)
  const stream = isSoftDeletion(record) ? toOriginalStreamName(record.stream) : record.stream
  const category = getCategory(stream)
  if (category === undefined) {
    return
  }
  const revision = isTombstone(record) ? tombstoneRevision : record.revision
  const target = record.type === '$>' ? Buffer.from(record.data).toString('utf8') : `${revision}@${record.stream}`
  const position = Number(record.position)
  const metadata = {
    $v: '3:-1:1:4',
    $c: position,
    $p: position,
    ...(isDeletion && { $deleted: -1 }),
    $o: stream,
    $causedBy: record.id,
  }
  const event = { id: randomUUID(), type: '$>', isJson: false, data: Buffer.from(target), metadata: Buffer.from(JSON.stringify(metadata)) }
  log.append(`$ce-${category}`, [event], 'any')
}

const isSoftDeletion = (record: LogRecord): boolean =>
  record.type === '$metadata' && isMetastream(record.stream) && parseMetadata(record).truncateBefore === softDeleteMarker
