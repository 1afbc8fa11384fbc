import { forEachConcurrent } from '#async'
import type { CallbackReader, ParsedCallback, QuarantineReason } from '#live-engine'
import { OnAirRecorder, type OnAirRecorderDeps } from '../on-air/on-air-recorder.js'
import { OnAirStreamStore, type OnAirIndex } from '../on-air/on-air-streams.js'
import type { ParticipantIndex } from '../on-air/participants.js'
import { CallbackWriter, type CallbackWriterDeps } from './callback-writer.js'
import { getCallbackStream, parseCallback, toCallbackWrite, type IncomingCallback } from './parse-callback.js'
import { ImportEraser } from './import-eraser.js'
import { findNewLinesBeforeErasure } from './screen-import.js'
import type { CallbackReceipt } from '../admission/receipt.js'

export interface CallbackReceiverDeps
  extends
    Omit<CallbackWriterDeps, 'streams' | 'scheduleReconcile'>,
    Pick<OnAirRecorderDeps, 'getProcessedUntil' | 'recordOnAir' | 'onPresenceError'> {
  /** If it is omitted, as in a local import, participants and older on-air events are read from the store. */
  readonly roomIndex?: ParticipantIndex & OnAirIndex
  readonly read: CallbackReader
}

type ImportReceipt = CallbackReceipt & { readonly omittedValues: number }

const countOmittedValues = (callback: ParsedCallback): number => {
  if (callback.kind === 'fact') {
    return callback.fact.ignored.length
  }
  return 'onAir' in callback && callback.onAir && 'ignored' in callback.onAir ? callback.onAir.ignored.length : 0
}

/** How long after a rewrite the busy rooms may still have to be loaded again. */
const reloadPeriodMs = 5_000

/**
 * The callback pipeline. Live, imported, replayed, and drained callbacks all pass through `record`. The methods resolve once the events
 * are durable. After a `StoreUnavailableError`, a callback may or may not have been recorded, and it is safe to record it again.
 */
export const createCallbackReceiver = (deps: CallbackReceiverDeps) => {
  const streams = new OnAirStreamStore(deps.store, deps.ledger, deps, deps.roomIndex)
  let uncertainRoomListener: ((roomId: string) => void) | undefined
  const writer = new CallbackWriter({ ...deps, streams, scheduleReconcile: (roomId) => uncertainRoomListener?.(roomId) })
  const onAir = new OnAirRecorder({ ...deps, streams }, writer)
  let reloadsEndAt = -Infinity
  deps.store.invalidation.subscribe(() => (reloadsEndAt = performance.now() + reloadPeriodMs))
  const parse = (incoming: IncomingCallback): ParsedCallback => parseCallback(deps.read, incoming, deps.now())
  const screenDeps = { ...deps, writer, parse }

  /**
   * Records callbacks that have the same `getCallbackStream`, in order. Returns a receipt for each.
   * @param isBulk True for an import or a backlog.
   */
  const record = async (callbacks: readonly ParsedCallback[], isBulk = false): Promise<readonly CallbackReceipt[]> => {
    const writes = callbacks.map(toCallbackWrite).filter((write) => write !== undefined)
    switch (writes[0]?.kind) {
      case 'fact': {
        const receipts = await writer.write(writes)
        const facts = writes.filter((write) => write.kind === 'fact').map(({ fact }) => fact.fact)
        await onAir.addOwners(facts, receipts, isBulk)
        return receipts
      }
      case 'on-air': {
        const onAirWrites = writes.filter((write) => write.kind === 'on-air')
        return onAir.record(callbacks, onAirWrites, isBulk)
      }
      case 'kept':
      case 'unrecognised':
        return writer.write(writes)
      default:
        return Array.fromAsync(callbacks, recordOther)
    }
  }

  /** Handles a callback that has no stream of its own. */
  const recordOther = async (callback: ParsedCallback): Promise<CallbackReceipt> =>
    callback.kind === 'refused' ? callback : (onAir.quarantineIfInvalid(callback) ?? { kind: 'ignored' })

  return {
    parse,
    record,
    presence: onAir.presence,
    onAirStreams: streams,

    /**
     * Returns true while maintenance can delay an append to SQLite by seconds: an erasure has locked a stream, or long rooms must be
     * loaded without a snapshot, because they were just rewritten or the room index is catching up.
     */
    isInMaintenance: (): boolean =>
      !deps.store.isShared &&
      (deps.store.hasLockedStreams() || performance.now() < reloadsEndAt || deps.roomIndex?.status().caughtUp === false),

    /** Sets the function to call when a callback leaves a room in a state that should be checked with the vendor. */
    onUncertainRoom: (listener: (roomId: string) => void): void => {
      uncertainRoomListener = listener
    },

    receive: async (incoming: IncomingCallback): Promise<CallbackReceipt> => (await record([parse(incoming)]))[0]!,

    /** Quarantines a callback that cannot be recorded. */
    quarantine: (callback: ParsedCallback, reason: QuarantineReason): Promise<CallbackReceipt> => {
      const write = toCallbackWrite(callback)
      return write ? writer.quarantine(write, reason) : recordOther(callback)
    },

    /** Returns the imported callbacks that are new and older than an erasure, so that they could bring its account back. */
    findNewLinesBeforeErasure: (lines: readonly IncomingCallback[]) => findNewLinesBeforeErasure(screenDeps, lines),

    importEraser: new ImportEraser(screenDeps),

    /** Records imported callbacks. Streams are written concurrently, each in order. */
    receiveAll: async (lines: readonly (IncomingCallback | ParsedCallback)[]): Promise<readonly ImportReceipt[]> => {
      const callbacks = lines.map((line) => ('kind' in line ? line : parse(line)))
      const receipts = new Map<ParsedCallback, CallbackReceipt>()
      // Seat and member callbacks come last, because a room's facts decide whose presence is recorded.
      for (const isOnAir of [false, true]) {
        const phase = callbacks.filter((callback) => 'onAir' in callback === isOnAir)
        await forEachConcurrent([...Map.groupBy(phase, getCallbackStream).values()], async (group) => {
          for (const [index, receipt] of (await record(group, true)).entries()) {
            receipts.set(group[index]!, receipt)
          }
        })
      }
      return callbacks.map((callback) => ({ ...receipts.get(callback)!, omittedValues: countOmittedValues(callback) }))
    },
  }
}
export type CallbackReceiver = ReturnType<typeof createCallbackReceiver>
