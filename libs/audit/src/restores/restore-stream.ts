import { randomUUID } from 'node:crypto'
import type { EventLog, EventStore, JsonObject } from '#store'
import type { SignedTreeHead, TreeHead } from '../checkpoints/continuity.js'
import {
  parseRestoreRecord,
  restoreEventType,
  restoresStream,
  type RestoreData,
  type RestoreRecord,
  type RestoreRequester,
} from '../restore-record.js'
import type { MissingEvents } from './scan-log.js'

export const maxRestoreReasonBytes = 1024

/**
 * The maximum number of missing event ranges in a restore record. It keeps the record well below EventStoreDB's limit of 1 MiB per append.
 */
const maxListedRanges = 2_000

/**
 * Returns the acknowledged restores, oldest first.
 * @throws StoreUnavailableError
 */
export const readRestores = async (store: Pick<EventLog, 'readStream'>): Promise<readonly RestoreRecord[]> =>
  (await Array.fromAsync(store.readStream(restoresStream))).flatMap((event) => parseRestoreRecord(event) ?? [])

/** Who acknowledges a restore, and why. */
export interface RestoreAcknowledgment {
  readonly reason: string
  readonly requestedBy: RestoreRequester
  /** The metadata of the new event, including its salt. */
  readonly metadata: JsonObject
}

/** The state of the log at the time a restore is acknowledged. */
export interface RestoredLogState {
  readonly head: TreeHead
  readonly intactSize: number
  readonly lostCheckpoints: readonly SignedTreeHead[]
  readonly missing: MissingEvents
  /** The latest restore record in the log. */
  readonly previous: RestoreRecord | undefined
  /**
   * The highest restore number found outside the log, such as in external checkpoint storage. An old backup may not contain the latest
   * restore records.
   */
  readonly lastNumberElsewhere: number
}

/**
 * Appends a restore record to the audit log.
 * @returns Undefined if another instance has acknowledged a restore in the meantime.
 * @throws StoreUnavailableError
 */
export const appendRestore = async (
  store: EventStore,
  { head, intactSize, lostCheckpoints, missing, previous, lastNumberElsewhere }: RestoredLogState,
  { reason, requestedBy, metadata }: RestoreAcknowledgment,
): Promise<RestoreRecord | undefined> => {
  const largest = lostCheckpoints.toSorted((a, b) => b.size - a.size)[0]
  const lostRoots = lostCheckpoints.map(({ root }) => root.toString('hex'))
  const data: RestoreData = {
    number: Math.max(previous?.number ?? 0, lastNumberElsewhere) + 1,
    reason,
    requestedBy,
    checkpoint: largest ? { size: largest.size, root: largest.root.toString('base64'), note: largest.note } : null,
    // Carry over the previous record's root hashes, because the signer reads only the latest record. External storage may still contain a
    // checkpoint that was lost in an earlier restore.
    lostRoots: [...new Set([...(previous?.lostRoots ?? []), ...lostRoots])],
    intactSize,
    logSize: head.size,
    logRoot: head.root.toString('hex'),
    missingEvents: missing.ranges.slice(0, maxListedRanges),
    omittedRanges: Math.max(0, missing.ranges.length - maxListedRanges),
    skippedRevisions: missing.skippedRevisions,
  }
  const [lastEvent] = await Array.fromAsync(store.raw.readStream(restoresStream, { direction: 'backwards', limit: 1 }))
  const isOutdated = (await readRestores(store)).at(-1)?.number !== previous?.number
  if (isOutdated) {
    return undefined
  }
  const event = { id: randomUUID(), type: restoreEventType, data, metadata }
  const result = await store.append(restoresStream, [event], lastEvent?.revision ?? 'noStream')
  return result.ok ? parseRestoreRecord({ ...event, stream: restoresStream, revision: result.revision }) : undefined
}
