import { memberStateCallbackType, type ParsedCallback, type QuarantineReason } from '#live-engine'
import type { Fact } from '#room'
import type { CallbackReceipt } from '../admission/receipt.js'
import { listSeatHolders, type ValidOnAirCallback } from './on-air-streams.js'
import { listOwners } from './participants.js'
import { PresenceFilter, type PresenceFilterDeps } from './presence-filter.js'

export interface OnAirWrite {
  readonly kind: 'on-air'
  readonly onAir: ValidOnAirCallback
}

type WholeCallback = Extract<ParsedCallback, { kind: 'kept' | 'unrecognised' }>

/** The append path that all callbacks share. `CallbackWriter` implements and documents it. */
interface Writer {
  write(writes: readonly (OnAirWrite | WholeCallback)[]): Promise<readonly CallbackReceipt[]>
  findExcluded(writes: readonly OnAirWrite[]): Promise<ReadonlyMap<unknown, CallbackReceipt>>
  quarantine(callback: WholeCallback, reason: QuarantineReason): Promise<CallbackReceipt>
  quarantineWithoutBody(reason: QuarantineReason, receivedFrom: string): Promise<CallbackReceipt>
}

export interface OnAirRecorderDeps extends Omit<PresenceFilterDeps, 'record' | 'onError'> {
  /** Must be the same as the callback reader's option. Default: false. */
  readonly recordOnAir?: boolean
  /** Called when background work on presence reports fails. */
  readonly onPresenceError?: (error: unknown) => void
}

/** Records seat and member callbacks for a room's participants, and keeps its viewers out of the store. */
export class OnAirRecorder {
  readonly presence: PresenceFilter

  constructor(
    private readonly deps: OnAirRecorderDeps,
    private readonly writer: Writer,
  ) {
    this.presence = new PresenceFilter({
      ...deps,
      record: (reports) => writer.write(reports.map(toOnAirWrite)),
      onError: (error) => deps.onPresenceError?.(error),
    })
  }

  /**
   * Records one room's callbacks in order. `writes` and the result have one item per callback.
   * @param isBulk True for an import or a backlog.
   */
  async record(callbacks: readonly ParsedCallback[], writes: readonly OnAirWrite[], isBulk: boolean): Promise<readonly CallbackReceipt[]> {
    const { presence, writer } = this
    const allReports = writes.map(({ onAir }) => onAir)
    const { roomId } = allReports[0]!.data
    // 1. Store the bodies that `LIVE_CALLBACK_KEEP` asks for.
    const wholeCallbacks = callbacks.filter((callback) => callback.kind === 'kept' || callback.kind === 'unrecognised')
    for (const keptCallbacks of Map.groupBy(wholeCallbacks, ({ command }) => command).values()) {
      await writer.write(keptCallbacks)
    }

    // 2. Record the seats, and the presence of participants.
    const reports = (await presence.removeViewers(roomId, allReports, isBulk)).map((report) => presence.markIfIncomplete(report))
    const writeReceipts = (await writer.write(reports.filter(hasContent).map(toOnAirWrite))).values()
    const receipts = reports.map((report): CallbackReceipt => (hasContent(report) ? writeReceipts.next().value! : { kind: 'ignored' }))

    // 3. Record the buffered presence of the new seat holders.
    const seatHolders = reports.flatMap((report, index) =>
      report.type === 'SeatsChanged' && !receipts[index]!.cause ? listSeatHolders(report) : [],
    )
    await presence.addParticipants(roomId, [...new Set(seatHolders)])

    // 4. An erased or expired participant looks like a viewer, but an import reports why the line added nothing.
    const excluded = isBulk ? await writer.findExcluded(writes.filter((_, index) => receipts[index]!.kind !== 'recorded')) : undefined

    return receipts.map((writeReceipt, index) => {
      const receipt = excluded?.get(writes[index]!) ?? writeReceipt
      if (reports[index]!.type === 'SeatsChanged') {
        return receipt
      }
      const isKept = callbacks[index]!.kind === 'kept'
      return receipt.kind === 'ignored' ? { ...receipt, kind: isKept ? 'kept' : 'ignored' } : { ...receipt, isBodyOmitted: !isKept }
    })
  }

  /** Makes the owners in one room's facts participants, unless the receipt of a fact says that it is not in the stream. */
  async addOwners(facts: readonly Fact[], receipts: readonly CallbackReceipt[], isBulk: boolean): Promise<void> {
    // A backlog can have on-air callbacks from a process with other settings.
    if (this.deps.recordOnAir || isBulk) {
      const owners = listOwners(facts.filter((_, index) => isInStream(receipts[index]!)))
      await this.presence.addParticipants(facts[0]!.data.roomId, [...new Set(owners)])
    }
  }

  /** Quarantines an invalid member callback. Returns undefined for any other callback. */
  quarantineIfInvalid(callback: ParsedCallback): Promise<CallbackReceipt> | undefined {
    if (callback.kind !== 'ignored' || callback.onAir?.type !== 'InvalidPresence') {
      return undefined
    }
    const { why, whyCode, callback: evidence } = callback.onAir
    const reason = { why, whyCode }
    return this.presence.mayNameViewer(callback.onAir)
      ? this.writer.quarantineWithoutBody(reason, evidence.receivedFrom)
      : this.writer.quarantine({ kind: 'unrecognised', command: memberStateCallbackType, ...reason, callback: evidence }, reason)
  }
}

const toOnAirWrite = (onAir: ValidOnAirCallback): OnAirWrite => ({ kind: 'on-air', onAir })

const hasContent = (report: ValidOnAirCallback): boolean =>
  (report.type === 'SeatsChanged' ? report.data.seats : report.data.accounts).length > 0

const isInStream = ({ kind, cause }: CallbackReceipt): boolean => kind === 'recorded' || (kind === 'duplicate' && !cause)
