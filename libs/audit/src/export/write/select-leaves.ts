import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { StoreUnavailableError, type EventLog, type RawEventLog, type RecordedEvent } from '#store'
import { isOnAirEventType, toOnAirStreamName, toRoomStreamName } from '#room'
import {
  hashLeaf,
  isAuditedStream,
  restoresStream,
  toMerkleLeaf,
  type AuditLog,
  type MissingEventRange,
  type NoteSigner,
  type EventQuery,
} from '#audit'
import {
  getFieldAtPath,
  matchesExportFilter,
  createExportSelector,
  getTypeLimit,
  hasExportFilter,
  type ExportFilter,
  type ExportSelector,
} from '../../event-filter.js'
import type { LedgerStatement } from '../statement.js'

export interface ExportSource {
  readonly store: EventLog
  readonly log: Pick<AuditLog, 'streams' | 'status' | 'indexOf' | 'indexAt' | 'readEvents' | 'leafHash' | 'inclusion' | 'consistency'>
}

export interface ExportRequest {
  readonly filter: ExportFilter
  /** The IDs of the events that `filter.subject`, `filter.owner`, or `filter.life` selects. Required if one of them is set. */
  readonly selectedEventIds?: ReadonlySet<string> | undefined
  /** The checkpoint that the export is based on. It is written to the last line, and all proofs refer to its root hash. */
  readonly checkpoint: { readonly size: number; readonly note: string; readonly origin: string }
  /**
   * The key that signs (seals) the export. Without a seal, the verifier cannot detect that the filter in the export's header was altered.
   */
  readonly signer?: NoteSigner | undefined
  /**
   * Describes the periods in which the vendor did not report changes to the room. `eventId` identifies the event that revealed a missed
   * change.
   */
  readonly notes?: readonly { readonly eventId: string; readonly text: string }[] | undefined
  readonly statement?: LedgerStatement
  /** Resumes an export after the event with this ID. The header and all earlier events are omitted. */
  readonly after?: string | undefined
  /** The size of an older checkpoint. A filtered NDJSON export then includes a consistency proof for it. */
  readonly consistentWith?: number | undefined
  /**
   * The events that are missing from the store but may still be in the Merkle tree. This field is set only until the loss is acknowledged.
   */
  readonly missingEvents?: readonly MissingEventRange[] | undefined
  /** Returns true if events were rewritten during the export. Such events may have left the filter or their stream without a trace. */
  readonly isOvertaken?: () => Promise<boolean>
}

/**
 * The fields of an export request that determine which events are included. `checkpoint.note` is omitted while checkpoint signing is
 * suspended.
 */
export interface EventSelection extends Pick<ExportRequest, 'filter' | 'selectedEventIds' | 'notes' | 'missingEvents' | 'isOvertaken'> {
  readonly checkpoint: { readonly size: number; readonly note?: string }
}

/** The store's events do not match the Merkle tree. Either the store was altered, or the tree was built from another log. */
export class LedgerAlteredError extends Error {
  override readonly name = 'LedgerAlteredError'
}

/**
 * Thrown if exported events were erased after the checkpoint was signed. The export cannot include the record of that erasure, so the
 * caller must retry with a newer checkpoint.
 */
export class ErasedAfterCheckpointError extends Error {
  override readonly name = 'ErasedAfterCheckpointError'
  constructor() {
    super('Events in this export were erased after its checkpoint was signed. Request the export again.')
  }
}

/** How many events to process before yielding to the event loop, so that other requests are served. */
const eventsPerYield = 100

/** Up to this length, finding a room's events of a period in the index is cheap, whereas the room's stream may span years. */
const maxShortPeriodMs = 32 * 86_400_000

const isShortPeriod = ({ from, to }: ExportFilter): boolean =>
  from !== undefined && (to === undefined ? Date.now() : Date.parse(to)) - Date.parse(from) <= maxShortPeriodMs

/**
 * Returns a function that reads the events for a single-room export in recording order. These are the room's events, any requested on-air
 * events, and all restore records. Returns undefined if the log must be read instead. That is necessary if the room's earliest
 * events cannot be read from its streams, or if an erasure has changed a restore record.
 */
const openRoomReader = async (store: RawEventLog, roomId: string, types: ExportFilter['types']) => {
  const stream = toRoomStreamName(roomId)
  const [firstEvent] = await Array.fromAsync(store.readStream(stream, { limit: 1 }))
  const restores = await Array.fromAsync(store.readStream(restoresStream))
  const onAirEvents = types?.some(isOnAirEventType) ? await Array.fromAsync(store.readStream(toOnAirStreamName(roomId))) : []
  const hidesEvents = firstEvent?.revision !== 0 || (onAirEvents[0]?.revision ?? 0) !== 0
  if (hidesEvents || restores.some(({ metadata }) => 'erasure' in metadata)) {
    return undefined
  }
  const otherEvents = [...restores, ...onAirEvents].toSorted((a, b) => Number(a.position - b.position))
  let nextRevision = 0
  /** @param last The last event that the caller consumed in an earlier read. */
  return async function* (last?: RecordedEvent): AsyncGenerator<RecordedEvent> {
    const isUnread = ({ position }: RecordedEvent): boolean => !last || position > last.position
    const pendingEvents = otherEvents.filter(isUnread).toReversed()
    for await (const event of store.readStream(stream, { from: nextRevision })) {
      nextRevision = event.revision
      while (pendingEvents.length > 0 && pendingEvents.at(-1)!.position < event.position) {
        yield pendingEvents.pop()!
      }
      if (isUnread(event)) {
        yield event
      }
    }
    yield* pendingEvents.toReversed()
  }
}

/**
 * Reads the events that a filtered export may contain, in recording order: the matches of the filter, all restore records, and the records
 * of the erasures that the selector has met.
 */
async function* readThroughIndex(
  log: ExportSource['log'],
  { filter: { roomId, account, types, from, to }, selectedEventIds, missingEvents }: EventSelection,
  selector: ExportSelector,
  start: bigint | undefined,
): AsyncGenerator<RecordedEvent> {
  const streams = roomId === undefined ? undefined : [toRoomStreamName(roomId), toOnAirStreamName(roomId)]
  const query: EventQuery = {
    streams,
    account,
    types: getTypeLimit({ types }),
    from,
    to,
    eventIds: selectedEventIds && [...selectedEventIds],
  }
  const onMissing = (): void => {
    if (!missingEvents) {
      throw new LedgerAlteredError('An event of the Merkle tree is missing from the log')
    }
  }
  let after = start
  let erasureIds: readonly string[]
  do {
    erasureIds = selector.listErasureIds()
    for await (const event of log.readEvents([query, { isRestore: true }, { erasureIds }], { after, onMissing })) {
      yield event
      after = event.position
      // An erasure's records follow the events that it changed, so continuing from here with a wider query finds all of them.
      if (selector.countErasures() > erasureIds.length) {
        break
      }
    }
  } while (selector.countErasures() > erasureIds.length)
}

/**
 * Yields an export's events in recording order, each with its leaf. Every leaf is checked against the Merkle tree.
 * @param includeErasureRecords Also yields the erasure records that are needed to verify erased events.
 * @throws LedgerAlteredError
 * @throws ErasedAfterCheckpointError
 */
export async function* readEventsForExport({ store, log }: ExportSource, selection: EventSelection, includeErasureRecords: boolean) {
  const { filter, selectedEventIds, missingEvents } = selection
  const { size } = selection.checkpoint
  const isFiltered = hasExportFilter(filter)
  const room =
    filter.roomId === undefined || isShortPeriod(filter) ? undefined : await openRoomReader(store.raw, filter.roomId, filter.types)
  const selector = createExportSelector(filter)
  const readAfter = (last?: RecordedEvent): AsyncIterable<RecordedEvent> =>
    isFiltered
      ? (room?.(last) ?? readThroughIndex(log, selection, selector, last?.position))
      : store.raw.readAll({ after: last?.position, prefixes: log.streams })
  const readsEveryLeaf = !isFiltered && !missingEvents
  const isSelected = (event: RecordedEvent): boolean => {
    const isRestore = event.stream === restoresStream
    const isAmongSelected = isRestore || (selectedEventIds?.has(event.id) ?? true)
    if (!includeErasureRecords) {
      return isRestore || (isAmongSelected && matchesExportFilter(filter, event))
    }
    return (isAmongSelected || selector.isRequiredErasureRecord(event)) && selector.select(event)
  }
  let scanned = 0
  let last: RecordedEvent | undefined
  for await (const event of readAfter()) {
    if (!room && !isAuditedStream(log.streams, event.stream)) {
      continue
    }
    const index = readsEveryLeaf ? scanned : log.indexAt(event.position)
    // An erasure changes event IDs. While it is in progress, the Merkle tree does not contain the new IDs yet.
    if (
      (filter.roomId !== undefined || missingEvents) &&
      getFieldAtPath(event.metadata, 'erasure') !== undefined &&
      log.indexOf(event.id) === undefined
    ) {
      throw new ErasedAfterCheckpointError()
    }
    if (index === undefined && log.status().size < size) {
      throw new StoreUnavailableError('The Merkle tree is being rebuilt. Request the export again.')
    }
    // Any other event that is missing from the tree was recorded after the checkpoint, so the export ends here.
    if (index === undefined || index >= size) {
      break
    }
    last = event
    if (isSelected(event)) {
      const leaf = toMerkleLeaf(event)
      const leafHash = hashLeaf(leaf.leaf)
      if (!leafHash.equals(log.leafHash(index))) {
        throw new LedgerAlteredError(`Event ${event.id} does not match leaf ${index} of the Merkle tree`)
      }
      yield { index, event, leaf, leafHash }
    }
    scanned += 1
    if (scanned % eventsPerYield === 0) {
      await yieldToEventLoop()
    }
  }
  if (await selection.isOvertaken?.()) {
    throw new ErasedAfterCheckpointError()
  }
  if (selector.countErasures() > 0) {
    for await (const event of readAfter(last)) {
      if (selector.isRequiredErasureRecord(event)) {
        throw new ErasedAfterCheckpointError()
      }
    }
    // Detect an erasure in progress. An erasure appends an event to the `erasing` stream before it changes any event, but it writes its
    // erasure records only afterward.
    for await (const { data } of store.readStream('erasing')) {
      if (selector.lacksRecordOf(data['erasureId'])) {
        throw new ErasedAfterCheckpointError()
      }
    }
  }
  if (readsEveryLeaf && scanned !== size) {
    throw new LedgerAlteredError(`The log has ${scanned} events, but the Merkle tree has ${size}`)
  }
}
