import { randomUUID } from 'node:crypto'
import type { InMemoryLog } from './log.js'
import { viewStream } from './read-log.js'
import { isTombstone, type LogRecord } from './record.js'

/**
 * Removes deleted, truncated, and expired events from the log. Like the server, it keeps the last event of each stream, and only the
 * tombstone of a permanently deleted stream.
 */
export const scavenge = (log: InMemoryLog): void => {
  const statusStream = `$scavenges-${randomUUID()}`
  recordStatus(log, statusStream, '$scavengeStarted')
  for (const record of log.records) {
    record.isScavenged ||= canBeRemoved(log, record)
  }
  recordStatus(log, statusStream, '$scavengeCompleted')
}

const canBeRemoved = (log: InMemoryLog, record: LogRecord): boolean => {
  const view = viewStream(log, record.stream)
  if (view.kind === 'deleted') {
    return !isTombstone(record)
  }
  const isLastEvent = record === log.stream(record.stream).at(-1)
  return !isLastEvent && (view.kind === 'missing' || record.revision < view.first)
}

/** The server writes the progress of each scavenge to its own stream, and links the first and last event into `$scavenges`. */
const recordStatus = (log: InMemoryLog, statusStream: string, type: string): void => {
  const metadata = new Uint8Array()
  log.append(statusStream, [{ id: randomUUID(), type, isJson: true, data: Buffer.from('{}'), metadata }], 'any')
  const link = Buffer.from(`${log.stream(statusStream).length - 1}@${statusStream}`)
  log.append('$scavenges', [{ id: randomUUID(), type: '$>', isJson: false, data: link, metadata }], 'any')
}
