import type { EmittedEvent, ServerProjections, ReadEmittedOptions } from '#store/projections'
import type { RawEventLog, Json, RecordedEvent } from '#store'

/**
 * Reads a projection's output stream, and skips the entries that were emitted before the projection's last reset. The server tags each
 * entry with an epoch, which changes on every reset. The server itself hides old entries only when the projection next writes to the same
 * stream, which may never happen.
 *
 * If a rebuild starts during the read, the read stops early, so that it never mixes entries from two epochs.
 *
 * @param getEpoch Returns a projection's current epoch, or undefined if the ID does not belong to one of the ledger's projections.
 */
export async function* readEmitted(
  log: RawEventLog,
  getEpoch: (projectionId: number) => Promise<number | undefined>,
  stream: string,
  { direction = 'forwards', from, limit = Number.MAX_SAFE_INTEGER }: ReadEmittedOptions = {},
): AsyncGenerator<EmittedEvent> {
  let yieldedEpoch: number | undefined
  let nextRevision = from
  let remaining = limit
  while (remaining > 0) {
    const requestedCount = remaining
    let receivedCount = 0
    for await (const event of log.readStream(stream, { direction, from: nextRevision, limit: requestedCount })) {
      receivedCount += 1
      nextRevision = event.revision + (direction === 'forwards' ? 1 : -1)
      const marker = parseEpochMarker(event.metadata['$v'])
      const currentEpoch = marker && (yieldedEpoch ?? (await getEpoch(marker.projectionId)))
      if (!marker || currentEpoch === undefined) {
        continue
      }
      if (marker.epoch < currentEpoch) {
        if (direction === 'backwards') {
          return
        }
        continue
      }
      if (yieldedEpoch !== undefined && marker.epoch > yieldedEpoch) {
        return
      }
      yieldedEpoch = marker.epoch
      remaining -= 1
      yield toEmittedEvent(event)
    }
    if (receivedCount < requestedCount || nextRevision! < 0) {
      return
    }
  }
}

/**
 * Reads the entries that a projection emitted for a range of source events. The first and last items of `events` define the range.
 *
 * A binary search finds the first entry. Entries are sorted by source revision, and each source event produces at most one entry. If two
 * source events are N revisions apart, their entries are therefore at most N revisions apart, which narrows the search. If every source
 * event has an entry, the start of the range is found immediately.
 */
export const readEmittedFor = async (
  read: ServerProjections['readEmitted'],
  stream: string,
  events: readonly Pick<RecordedEvent, 'revision'>[],
): Promise<readonly Json[]> => {
  const firstSourceRevision = events[0]?.revision ?? 0
  const lastSourceRevision = events.at(-1)?.revision ?? -1
  const [lastEntry] = await Array.fromAsync(read(stream, { direction: 'backwards', limit: 1 }))
  if (!lastEntry || getSourceRevision(lastEntry) < firstSourceRevision || events.length === 0) {
    return []
  }
  const getLowerBound = (laterEntry: EmittedEvent): number => laterEntry.revision - (getSourceRevision(laterEntry) - firstSourceRevision)
  const maxEntries = lastSourceRevision - firstSourceRevision + 1
  let low = Math.max(0, getLowerBound(lastEntry))
  let high = lastEntry.revision
  for (let probe = low; high - low > maxEntries; probe = (low + high) >> 1) {
    // The returned entry may have a higher revision than `probe`, because entries from before the last projection reset are skipped.
    const [entry] = await Array.fromAsync(read(stream, { from: probe, limit: 1 }))
    if (!entry) {
      return []
    }
    const distance = firstSourceRevision - getSourceRevision(entry)
    if (distance > 0) {
      low = entry.revision + 1
      high = Math.min(high, entry.revision + distance)
    } else {
      low = Math.max(low, getLowerBound(entry))
      high = probe
    }
  }
  const entries = await Array.fromAsync(read(stream, { from: low, limit: Math.max(0, high - low) + maxEntries }))
  return entries
    .filter((entry) => getSourceRevision(entry) >= firstSourceRevision && getSourceRevision(entry) <= lastSourceRevision)
    .map(({ data }) => data)
}

const getSourceRevision = ({ data }: EmittedEvent): number => (data as { readonly revision: number }).revision

/** Drops the log position and the metadata that only the server needs. */
const toEmittedEvent = ({ stream, revision, id, type, data, metadata }: RecordedEvent): EmittedEvent => {
  const { $v: _epochMarker, $s: _sources, ...publicMetadata } = metadata
  return { stream, revision, id, type, data, metadata: publicMetadata }
}

/** Parses the `$v` metadata field that the server adds to each emitted event. Its format is `projection:epoch:version:…`. */
export const parseEpochMarker = (marker: unknown): { readonly projectionId: number; readonly epoch: number } | undefined => {
  const [, projectionId, epoch] = /^(\d+):(-?\d+):/.exec(typeof marker === 'string' ? marker : '') ?? []
  return projectionId === undefined ? undefined : { projectionId: Number(projectionId), epoch: Number(epoch) }
}
