import { forEachConcurrent } from '#async'
import { memberStateCallbackType, type CallbackReader, type ParsedCallback } from '#live-engine'
import { listSeatHolders, OnAirStreamStore, type OnAirIndex, type ValidOnAirCallback } from '../on-air/on-air-streams.js'
import { listOwners, type ParticipantIndex } from '../on-air/participants.js'
import { PresenceFilter, type PresenceFilterDeps } from '../on-air/presence-filter.js'
import type { CallbackWrite } from './callback-write.js'
import { CallbackWriter, type CallbackWriterDeps } from './callback-writer.js'
import { getCallbackStream, parseCallback, toCallbackWrite, type IncomingCallback } from './parse-callback.js'
import { isPassthroughCallback } from './raw-callback.js'
import type { CallbackReceipt } from './receipt.js'

export interface CallbackReceiverDeps
  extends Omit<CallbackWriterDeps, 'streams' | 'scheduleReconcile'>, Pick<PresenceFilterDeps, 'getProcessedUntil'> {
  /** If it is omitted, as in a local import, participants and older on-air events are read from the store. */
  readonly roomIndex?: ParticipantIndex & OnAirIndex
  readonly read: CallbackReader
  /** Must be the same as the reader's option. Default: false. */
  readonly recordOnAir?: boolean
  /** Called when background work on presence reports fails. */
  readonly onPresenceError?: (error: unknown) => void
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
  const presence = new PresenceFilter({
    ...deps,
    streams,
    record: (reports) => writer.write(reports.map(toOnAirWrite)),
    onError: (error) => deps.onPresenceError?.(error),
  })
  let reloadsEndAt = -Infinity
  deps.store.invalidation.subscribe(() => (reloadsEndAt = performance.now() + reloadPeriodMs))
  const parse = (incoming: IncomingCallback): ParsedCallback => parseCallback(deps.read, incoming, deps.now())

  /**
   * Records callbacks that have the same `getCallbackStream`, in order. Returns a receipt for each.
   * @param isBulk True for an import or a backlog.
   */
  const record = (callbacks: readonly ParsedCallback[], isBulk = false): Promise<readonly CallbackReceipt[]> => {
    const writes = callbacks.map(toCallbackWrite).filter((write) => write !== undefined)
    switch (writes[0]?.kind) {
      case 'fact':
        return recordFacts(
          writes.filter((write) => write.kind === 'fact'),
          isBulk,
        )
      case 'on-air':
        return recordOnAir(
          callbacks,
          writes.filter((write) => write.kind === 'on-air').map(({ onAir }) => onAir),
          isBulk,
        )
      case 'kept':
      case 'unrecognised':
        return writer.write(writes)
      default:
        return Array.fromAsync(callbacks, recordOther)
    }
  }

  const recordFacts = async (
    writes: readonly Extract<CallbackWrite, { kind: 'fact' }>[],
    isBulk: boolean,
  ): Promise<readonly CallbackReceipt[]> => {
    const receipts = await writer.write(writes)
    // A backlog can have on-air callbacks from a process with other settings.
    if (deps.recordOnAir || isBulk) {
      const facts = writes.filter((_, index) => isInStream(receipts[index]!)).map(({ fact }) => fact.fact)
      await presence.addParticipants(writes[0]!.fact.fact.data.roomId, [...new Set(listOwners(facts))])
    }
    return receipts
  }

  const recordOnAir = async (
    callbacks: readonly ParsedCallback[],
    allReports: readonly ValidOnAirCallback[],
    isBulk: boolean,
  ): Promise<readonly CallbackReceipt[]> => {
    const { roomId } = allReports[0]!.data
    // 1. Store the bodies that `LIVE_CALLBACK_KEEP` asks for.
    for (const keptCallbacks of Map.groupBy(callbacks.filter(isPassthroughCallback), ({ command }) => command).values()) {
      await writer.write(keptCallbacks)
    }

    // 2. Record the seats, and the presence of participants.
    const reports = await presence.removeViewers(roomId, allReports, isBulk)
    const writeReceipts = (await writer.write(reports.filter(hasContent).map(toOnAirWrite))).values()
    const receipts = reports.map((report): CallbackReceipt => (hasContent(report) ? writeReceipts.next().value! : { kind: 'ignored' }))

    // 3. Record the buffered presence of the new seat holders.
    const seatHolders = reports.flatMap((report, index) =>
      report.type === 'SeatsChanged' && !receipts[index]!.cause ? listSeatHolders(report) : [],
    )
    await presence.addParticipants(roomId, [...new Set(seatHolders)])

    // 4. An erased or expired participant looks like a viewer, but an import reports why the line added nothing.
    const fullWrites = allReports.map(toOnAirWrite)
    const excluded = isBulk ? await writer.findExcluded(fullWrites.filter((_, index) => receipts[index]!.kind !== 'recorded')) : undefined

    return receipts.map((writeReceipt, index) => {
      const receipt = excluded?.get(fullWrites[index]!) ?? writeReceipt
      if (reports[index]!.type === 'SeatsChanged') {
        return receipt
      }
      const isKept = callbacks[index]!.kind === 'kept'
      return receipt.kind === 'ignored' ? { ...receipt, kind: isKept ? 'kept' : 'ignored' } : { ...receipt, isBodyOmitted: !isKept }
    })
  }

  /** Handles a callback that has no stream of its own. Only an invalid member callback leaves a record. */
  const recordOther = async (callback: ParsedCallback): Promise<CallbackReceipt> => {
    if (callback.kind !== 'ignored' || callback.onAir?.type !== 'InvalidPresence') {
      return callback.kind === 'refused' ? callback : { kind: 'ignored' }
    }
    const { why, callback: evidence } = callback.onAir
    return presence.mayNameViewer(callback.onAir)
      ? writer.quarantineWithoutBody(why, evidence.receivedFrom)
      : writer.quarantine({ kind: 'unrecognised', command: memberStateCallbackType, why, callback: evidence }, why)
  }

  return {
    parse,
    record,
    presence,
    onAirStreams: streams,

    /**
     * Returns true while maintenance can delay an append to SQLite by seconds: an erasure has locked a stream, or long rooms must be
     * loaded without a snapshot, because they were just rewritten or the room index is catching up.
     */
    isInMaintenance: (): boolean =>
      deps.store.engine === 'sqlite' &&
      (deps.store.hasLockedStreams?.() === true || performance.now() < reloadsEndAt || deps.roomIndex?.status().caughtUp === false),

    /** Sets the function to call when a callback leaves a room in a state that should be checked with the vendor. */
    onUncertainRoom: (listener: (roomId: string) => void): void => {
      uncertainRoomListener = listener
    },

    receive: async (incoming: IncomingCallback): Promise<CallbackReceipt> => (await record([parse(incoming)]))[0]!,

    /** Quarantines a callback that cannot be recorded. */
    quarantine: (callback: ParsedCallback, why: string): Promise<CallbackReceipt> => {
      const write = toCallbackWrite(callback)
      return write ? writer.quarantine(write, why) : recordOther(callback)
    },

    /** Records imported callbacks. Streams are written concurrently, each in order. */
    receiveAll: async (incomingCallbacks: readonly IncomingCallback[]): Promise<readonly CallbackReceipt[]> => {
      const callbacks = incomingCallbacks.map(parse)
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
      return callbacks.map((callback) => receipts.get(callback)!)
    },
  }
}
export type CallbackReceiver = ReturnType<typeof createCallbackReceiver>

const toOnAirWrite = (onAir: ValidOnAirCallback): CallbackWrite => ({ kind: 'on-air', onAir })

const hasContent = (report: ValidOnAirCallback): boolean =>
  (report.type === 'SeatsChanged' ? report.data.seats : report.data.accounts).length > 0

const isInStream = ({ kind, cause }: CallbackReceipt): boolean => kind === 'recorded' || (kind === 'duplicate' && !cause)
