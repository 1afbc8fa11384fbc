import { setImmediate as pause } from 'node:timers/promises'
import type { EventStore, RecordedEvent } from '#store'
import { roomStreamOf } from '#room'
import { isCovered, type AuditLog } from '#audit'
import { fieldOf, matches, createSelection, type ExportFilter } from '../filter.js'

export interface ExportSource {
  readonly store: Pick<EventStore, 'readAll' | 'readStream'>
  readonly log: Pick<AuditLog, 'streams' | 'indexOf' | 'leafHash' | 'inclusion'>
}

export interface Selected {
  readonly index: number
  readonly event: RecordedEvent
}

/** Events of the export were erased after its checkpoint, so it cannot hold the record of that. A new export does. */
export class ErasedSince extends Error {
  override readonly name = 'ErasedSince'
  constructor() {
    super('events of this export were erased after its checkpoint: ask for it again')
  }
}

/** True if an erasure is among the first `size` leaves: each begins in this stream. */
export const hasErasures = async ({ store, log }: ExportSource, size: number): Promise<boolean> => {
  for await (const { id } of store.readStream('erasures', { limit: 1 })) return (log.indexOf(id) ?? size) < size
  return false
}

/** Events between two pauses, in which the process serves others. */
const eventsPerTurn = 100

/**
 * The events among the first `size` leaves that match a filter, in recorded order.
 * @param isProof with the records that show who erased events
 * @throws ErasedSince
 */
export async function* selectLeaves(source: ExportSource, size: number, filter: ExportFilter, isProof: boolean): AsyncGenerator<Selected> {
  const selection = createSelection(filter)
  let looked = 0
  let last: RecordedEvent | undefined
  for await (const selected of filter.roomId === undefined ? allLeaves(source) : leavesOfStream(source, roomStreamOf(filter.roomId))) {
    if (selected.index >= size) break
    last = selected.event
    if (isProof ? selection.takes(last) : matches(filter, last)) yield selected
    looked += 1
    if (looked % eventsPerTurn === 0) await pause()
  }
  if (!last || !selection.hasErased()) return
  const { position: after, stream, revision } = last
  const later =
    filter.roomId === undefined
      ? source.store.readAll({ after, prefixes: source.log.streams })
      : source.store.readStream(stream, { from: revision + 1 })
  for await (const event of later) if (selection.isNeeded(event)) throw new ErasedSince()
  // An erasure is noted in this stream before any event is emptied; its records follow.
  for await (const { data } of source.store.readStream('erasing')) if (selection.lacksRecordOf(data['erasureId'])) throw new ErasedSince()
}

async function* allLeaves({ store, log }: ExportSource): AsyncGenerator<Selected> {
  let index = 0
  for await (const event of store.readAll({ prefixes: log.streams })) {
    if (!isCovered(log.streams, event.stream)) continue
    yield { index, event }
    index += 1
  }
}

async function* leavesOfStream({ store, log }: ExportSource, stream: string): AsyncGenerator<Selected> {
  for await (const event of store.readStream(stream)) {
    const index = log.indexOf(event.id)
    // While an erasure is under way, the tree does not know the new ids.
    if (index === undefined && fieldOf(event.metadata, 'erasure') !== undefined) throw new ErasedSince()
    // Any other that it does not have yet is behind any checkpoint.
    yield { index: index ?? Infinity, event }
  }
}
