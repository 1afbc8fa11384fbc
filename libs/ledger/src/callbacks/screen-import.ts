// An erasure keeps nothing of its account, so the ledger cannot recognize that account in an old callback that it never recorded. The
// operator therefore supplies the erased accounts with the import. Every function can throw StoreUnavailableError.
import { readBodyValues, type BodyValue } from '#formats'
import { toUnixMs, type ParsedCallback } from '#live-engine'
import type { EventLog, EventStore } from '#store'
import type { Candidate } from '../admission/candidate.js'
import type { MatchConfirmer } from '../admission/erased-duplicates.js'
import type { HiddenEventLookup } from '../admission/hidden-events.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import type { EnvelopeContext } from '../common/envelope.js'
import { erasuresStream } from '../common/streams.js'
import { listPendingErasures, RewriteJournal } from '../rewrite/rewrite-journal.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { readRoomAndTime } from '../stored-events/callback-body.js'
import { readOptionalStream } from '../stored-events/stream-pages.js'
import { toCandidate, type CallbackWrite } from './callback-write.js'
import type { CallbackWriter } from './callback-writer.js'
import { toCallbackWrite, type IncomingCallback } from './parse-callback.js'

export interface ImportScreenDeps extends EnvelopeContext {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly hiddenEvents?: HiddenEventLookup | undefined
  readonly writer: Pick<CallbackWriter, 'findExcluded'>
  readonly parse: (incoming: IncomingCallback) => ParsedCallback
}

export const readValues = ({ body }: IncomingCallback): readonly BodyValue[] =>
  readBodyValues(typeof body === 'string' ? body : Buffer.from(body).toString())

/** A line that the ledger would store. */
export interface StorableLine {
  readonly line: IncomingCallback
  readonly callback: ParsedCallback
  readonly write: CallbackWrite
  readonly candidate: Candidate
}

export const listStorableLines = (deps: ImportScreenDeps, lines: readonly IncomingCallback[]): readonly StorableLine[] =>
  lines.flatMap((line) => {
    const callback = deps.parse(line)
    const write = toCallbackWrite(callback)
    return write ? [{ line, callback, write, candidate: toCandidate(deps, write) }] : []
  })

/** Returns the lines that would add nothing, because they are recorded, erased, or expired. Each has its receipt. */
export const findKnownLines = async (
  deps: ImportScreenDeps,
  lines: readonly StorableLine[],
  confirmMatch?: MatchConfirmer,
): Promise<ReadonlyMap<IncomingCallback, CallbackReceipt>> => {
  const receipts = new Map<IncomingCallback, CallbackReceipt>()
  for (const [stream, group] of Map.groupBy(lines, ({ candidate }) => candidate.stream)) {
    const writes = group.map(({ write }) => write)
    const excluded = await deps.writer.findExcluded(writes, confirmMatch)
    const eventIds = group.flatMap(({ write, candidate }) => (excluded.has(write) ? [] : [candidate.id, ...candidate.otherIds]))
    const recordedIds = await findRecordedIds(deps, stream, eventIds)
    for (const { line, write, candidate } of group) {
      const { id, otherIds } = candidate
      const isDuplicate = recordedIds.has(id) || (otherIds.length > 0 && otherIds.every((otherId) => recordedIds.has(otherId)))
      if (excluded.has(write) || isDuplicate) {
        receipts.set(line, excluded.get(write) ?? { kind: 'duplicate' })
      }
    }
  }
  return receipts
}

/** Returns the lines that the ledger does not know, and that are dated before the latest erasure or have no date. */
export const findNewLinesBeforeErasure = async (
  deps: ImportScreenDeps,
  lines: readonly IncomingCallback[],
): Promise<ReadonlySet<IncomingCallback>> => {
  const erasedAt = Math.max(await readLatestErasureTime(deps.store), await readLatestImportedErasureTime(deps))
  if (erasedAt === -Infinity) {
    return new Set()
  }
  const oldLines = listStorableLines(deps, lines).filter((line) => getLineTime(line) < erasedAt)
  const knownLines = await findKnownLines(deps, oldLines)
  return new Set(oldLines.map(({ line }) => line).filter((line) => !knownLines.has(line)))
}

/** An import can erase an account that the ledger never had. Without the list, the same lines would be recorded again, with its name. */
const readLatestImportedErasureTime = async ({ store, now }: ImportScreenDeps): Promise<number> => {
  const entry = (await new RewriteJournal(store, now).listAliases()).findLast(({ isImport }) => isImport)
  return entry ? Date.parse(entry.requestedAt) : -Infinity
}

/** Returns Unix milliseconds, or -Infinity if no account has been erased. */
const readLatestErasureTime = async (log: EventLog): Promise<number> => {
  // An erasure is recorded before it leaves the journal, so reading in this order cannot miss one.
  if ((await listPendingErasures(log)).length > 0) {
    return Infinity
  }
  for await (const { type, data, metadata } of log.readStream(erasuresStream, { direction: 'backwards' })) {
    if (type === 'ErasureRequested') {
      return Date.parse(String(data['requestedAt'] ?? metadata['recordedAt']))
    }
  }
  return -Infinity
}

/** Returns the earliest time that a line states, or -Infinity if it states none. */
export const getLineTime = ({ line, candidate: { metadata } }: StorableLine): number => {
  const vendorTime = metadata['timeSource'] === 'received' ? readRoomAndTime(readValues(line)).eventTime : metadata['occurredAt']
  const times = [vendorTime, line.receivedAt].flatMap((time) => toUnixMs(time) ?? [])
  return times.length === 0 ? -Infinity : Math.min(...times)
}

const findRecordedIds = async (
  { store, hiddenEvents }: ImportScreenDeps,
  stream: string,
  eventIds: readonly string[],
): Promise<ReadonlySet<string>> => {
  const storedIds = eventIds.length === 0 ? new Set<string>() : store.peekIds(stream, eventIds)
  if (storedIds) {
    return storedIds
  }
  if (hiddenEvents) {
    return hiddenEvents.findRecorded(eventIds)
  }
  const wantedIds = new Set(eventIds)
  const recordedIds = new Set<string>()
  for await (const { id } of readOptionalStream(store, stream)) {
    if (wantedIds.has(id)) {
      recordedIds.add(id)
    }
  }
  return recordedIds
}
