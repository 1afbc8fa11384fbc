import type { DatabaseSync } from 'node:sqlite'
import type { RawEventLog, RewriteSummary } from '#store'
import { inTransaction } from '#store/sqlite-file'
import { isAuditedStream } from '../leaf.js'
import { createEventIndexReader, createEventIndexWriter } from './event-tables.js'
import { leavesPerPage, readLeaves } from './read-leaves.js'

/** Updates the index entries of rewritten events, one page at a time. */
export const reindexEvents = async (
  db: DatabaseSync,
  store: RawEventLog,
  streams: readonly string[],
  change: RewriteSummary,
): Promise<void> => {
  const reader = createEventIndexReader(db)
  const writer = createEventIndexWriter(db)
  const rewrittenStreams = change.streams.filter((stream) => isAuditedStream(streams, stream))
  const positions = change.positions?.map(Number) ?? (await Array.fromAsync(readPositions(store, rewrittenStreams)))
  positions.sort((a, b) => a - b)
  for (let offset = 0; offset < positions.length; offset += leavesPerPage) {
    const leaves = reader.locate(positions.slice(offset, offset + leavesPerPage))
    const events = await Array.fromAsync(readLeaves({ store, streams }, leaves))
    inTransaction(db, () => writer.replace(events))
  }
}

async function* readPositions(store: RawEventLog, streams: readonly string[]): AsyncGenerator<number> {
  for (const stream of streams) {
    for await (const { position } of store.readStream(stream)) {
      yield Number(position)
    }
  }
}
