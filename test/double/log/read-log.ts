import type { InMemoryLog } from './log.js'
import type { LogRecord } from './record.js'
import { softDeleteMarker, firstVisibleRevision } from './stream-metadata.js'

/** A read result: an event, or a link together with its target. `event` is missing if the target no longer exists. */
export interface ResolvedRecord {
  readonly event?: LogRecord
  readonly link?: LogRecord
}

/** Returns the record that was actually read, which is the link if there is one. */
export const getOriginalRecord = ({ event, link }: ResolvedRecord): LogRecord => link ?? event!

/** The part of a stream that is visible to readers. */
export type StreamView =
  | { readonly kind: 'missing' }
  | { readonly kind: 'deleted' }
  | { readonly kind: 'there'; readonly first: number; readonly head: number; readonly records: readonly LogRecord[] }

export const viewStream = (log: InMemoryLog, name: string): StreamView => {
  if (log.isTombstoned(name)) {
    return { kind: 'deleted' }
  }
  const records = log.stream(name)
  const metadata = log.metadata(name)
  if (records.length === 0 || metadata.truncateBefore === softDeleteMarker) {
    return { kind: 'missing' }
  }
  const head = records.length - 1
  // Scavenged events stay hidden even if the limit that hid them is lifted.
  const first = Math.max(
    firstVisibleRevision(metadata, head),
    records.findIndex(({ isScavenged }) => !isScavenged),
  )
  if (metadata.maxAge === undefined) {
    return { kind: 'there', first, head, records }
  }
  const cutoffTime = Date.now() - metadata.maxAge * 1_000
  const firstUnexpiredIndex = records.findIndex(({ created, revision }) => revision >= first && created >= cutoffTime)
  return { kind: 'there', first: firstUnexpiredIndex < 0 ? head + 1 : firstUnexpiredIndex, head, records }
}

/** Resolves a `$>` link (`N@stream`). Other records are returned unchanged. */
export const resolveLink = (log: InMemoryLog, record: LogRecord): ResolvedRecord => {
  if (record.type !== '$>') {
    return { event: record }
  }
  const [, revision, stream] = /^(\d+)@([^]*)$/.exec(Buffer.from(record.data).toString('utf8')) ?? []
  if (revision === undefined || stream === undefined) {
    return { event: record }
  }
  const view = viewStream(log, stream)
  const target = view.kind === 'there' && Number(revision) >= view.first ? view.records[Number(revision)] : undefined
  return target ? { event: target, link: record } : { link: record }
}

/** Returns the index of the first record at or after a position. */
export const indexAt = (records: readonly LogRecord[], position: bigint): number => {
  let low = 0
  let high = records.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (records[middle]!.position < position) {
      low = middle + 1
    } else {
      high = middle
    }
  }
  return low
}

/** Resolves when reads can return the record at this position. */
export const waitForCommit = async (log: InMemoryLog, position: bigint): Promise<void> => {
  while (!log.isCommitted(position)) {
    const { promise, resolve } = Promise.withResolvers<void>()
    await promise.finally(log.onCommit(resolve))
  }
}
