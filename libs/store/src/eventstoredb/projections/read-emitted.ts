import type { EmittedEvent, Projections, ReadEmittedOptions } from '#store/projections'
import type { Json, RecordedEvent } from '#store'
import type { EsdbReader } from '../read.js'

/**
 * The server hides what an earlier epoch emitted only when it writes to that stream again, and in a stream that the new
 * epoch leaves out, never. So it is hidden here, by the mark that the server puts on each entry.
 * A reading that meets a rebuild ends there: it never shows entries of two epochs.
 * @param epochOf the epoch that a projection is in, by its number; undefined where it is not one of ours
 */
export async function* readEmitted(
  reader: EsdbReader,
  epochOf: (projectionId: number) => Promise<number | undefined>,
  stream: string,
  { direction = 'forwards', from, limit = Number.MAX_SAFE_INTEGER }: ReadEmittedOptions = {},
): AsyncGenerator<EmittedEvent> {
  let shown: number | undefined
  let next = from
  for (let left = limit; left > 0;) {
    let seen = 0
    const asked = left
    for await (const event of reader.stream(stream, { direction, from: next, limit: asked })) {
      seen += 1
      next = event.revision + (direction === 'forwards' ? 1 : -1)
      const mark = parseEpochMarker(event.metadata['$v'])
      const epoch = mark && (shown ?? (await epochOf(mark.projectionId)))
      if (!mark || epoch === undefined) {
        continue
      }
      if (mark.epoch < epoch) {
        if (direction === 'backwards') {
          return
        }
        continue
      }
      if (shown !== undefined && mark.epoch > shown) {
        return
      }
      shown = mark.epoch
      left -= 1
      yield toEmitted(event)
    }
    if (seen < asked || next! < 0) {
      return
    }
  }
}

/** Finds the place of the first entry by halves: an entry says of which event of the source it is, and they stand in its order. */
export const readEmittedFor = async (
  read: Projections['readEmitted'],
  stream: string,
  events: readonly RecordedEvent[],
): Promise<readonly Json[]> => {
  const [from, to] = [events[0]?.revision ?? 0, events.at(-1)?.revision ?? -1]
  const sourceOf = ({ data }: EmittedEvent): number => (data as { readonly revision: number }).revision
  const [last] = await Array.fromAsync(read(stream, { direction: 'backwards', limit: 1 }))
  let [low, high] = [0, last && sourceOf(last) >= from ? last.revision : -1]
  while (low < high) {
    const middle = (low + high) >> 1
    // Entries of an earlier epoch are skipped.
    const [entry] = await Array.fromAsync(read(stream, { from: middle, limit: 1 }))
    if (entry && sourceOf(entry) < from) {
      low = entry.revision + 1
    } else {
      high = middle
    }
  }
  const entries: Json[] = []
  if (high < 0) {
    return entries
  }
  for await (const entry of read(stream, { from: low, limit: events.length })) {
    if (sourceOf(entry) > to) {
      break
    }
    entries.push(entry.data)
  }
  return entries
}

/** Without the position, and without the marks that only the server needs. */
const toEmitted = ({ stream, revision, id, type, data, metadata }: RecordedEvent): EmittedEvent => {
  const { $v: _mark, $s: _sources, ...rest } = metadata
  return { stream, revision, id, type, data, metadata: rest }
}

/** `projection:epoch:version:…`, as the server marks what a projection emits. */
export const parseEpochMarker = (text: unknown): { readonly projectionId: number; readonly epoch: number } | undefined => {
  const [, projectionId, epoch] = /^(\d+):(-?\d+):/.exec(typeof text === 'string' ? text : '') ?? []
  return projectionId === undefined ? undefined : { projectionId: Number(projectionId), epoch: Number(epoch) }
}
