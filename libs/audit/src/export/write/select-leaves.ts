import { setImmediate as pause } from 'node:timers/promises'
import type { EventStore, RecordedEvent } from '#store'
import { toRoomStreamName } from '#room'
import { hashLeaf, isStreamCovered, toMerkleLeaf, type AuditLog, type NoteSigner } from '#audit'
import { getFieldAtPath, hasExportFilter, matchesExportFilter, createExportSelector, type ExportFilter } from '../filter.js'

export interface ExportSource {
  readonly store: Pick<EventStore, 'readAll' | 'readStream'>
  readonly log: Pick<AuditLog, 'streams' | 'indexOf' | 'leafHash' | 'inclusion'>
}

export interface ExportRequest {
  readonly filter: ExportFilter
  /** The tree that the export is made at, and that its last line proves it against. */
  readonly checkpoint: { readonly size: number; readonly note: string; readonly origin: string }
  /** Seals the export; without a seal, the ledger does not vouch for the filter. */
  readonly signer?: NoteSigner | undefined
  /** Gaps in the knowledge about the room of this export, each with the event that shows it. */
  readonly notes?: readonly { readonly eventId: string; readonly text: string }[] | undefined
  /** Id of an event of this export: only what comes after it is given, without the first line. */
  readonly after?: string | undefined
}

/** The store does not return what was put into the tree: it was altered since, or the tree is of another log. */
export class LedgerAltered extends Error {
  override readonly name = 'LedgerAltered'
}

/** Events of the export were erased after its checkpoint, so it cannot hold the record of that. A new export does. */
export class ErasedAfterCheckpoint extends Error {
  override readonly name = 'ErasedSince'
  constructor() {
    super('events of this export were erased after its checkpoint: ask for it again')
  }
}

/** Events between two pauses, in which the process serves others. */
const eventsPerTurn = 100

/**
 * The events of an export in recorded order, each with its leaf, which is compared with that in the tree.
 * @param isProof with the records that show who erased events
 * @throws LedgerAltered, ErasedSince
 */
export async function* selectLeaves({ store, log }: ExportSource, { filter, checkpoint: { size } }: ExportRequest, isProof: boolean) {
  const stream = filter.roomId === undefined ? undefined : toRoomStreamName(filter.roomId)
  const readAfter = (last?: RecordedEvent) =>
    stream === undefined
      ? store.readAll({ after: last?.position, prefixes: log.streams })
      : store.readStream(stream, { from: last && last.revision + 1 })
  const selection = createExportSelector(filter)
  let looked = 0
  let last: RecordedEvent | undefined
  for await (const event of readAfter()) {
    if (stream === undefined && !isStreamCovered(log.streams, event.stream)) {
      continue
    }
    const index = stream === undefined ? looked : log.indexOf(event.id)
    // While an erasure is under way, the tree does not know the new ids.
    if (index === undefined && getFieldAtPath(event.metadata, 'erasure') !== undefined) {
      throw new ErasedAfterCheckpoint()
    }
    // Any other that it does not have yet is behind any checkpoint.
    if (index === undefined || index >= size) {
      break
    }
    last = event
    if (isProof ? selection.takes(event) : matchesExportFilter(filter, event)) {
      const leaf = toMerkleLeaf(event)
      const leafHash = hashLeaf(leaf.leaf)
      if (!leafHash.equals(log.leafHash(index))) {
        throw new LedgerAltered(`event ${event.id} is not what was put into the tree at place ${index}`)
      }
      yield { index, event, leaf, leafHash }
    }
    looked += 1
    if (looked % eventsPerTurn === 0) {
      await pause()
    }
  }
  if (selection.hasErased()) {
    for await (const event of readAfter(last)) {
      if (selection.isNeeded(event)) {
        throw new ErasedAfterCheckpoint()
      }
    }
    // An erasure is noted in this stream before any event is emptied; its records follow.
    for await (const { data } of store.readStream('erasing')) {
      if (selection.lacksRecordOf(data['erasureId'])) {
        throw new ErasedAfterCheckpoint()
      }
    }
  }
  if (!hasExportFilter(filter) && looked !== size) {
    throw new LedgerAltered(`the log has ${looked} events where the tree has ${size}`)
  }
}
