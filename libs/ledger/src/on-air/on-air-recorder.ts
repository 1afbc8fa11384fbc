import { setTimeout as delay } from 'node:timers/promises'
import { createKeyedBatcher, forEachConcurrent, PeriodicTask } from '#async'
import {
  memberStateCallbackType,
  seatsChangedCallbackType,
  type InvalidPresenceCallback,
  type PresenceCallback,
  type SeatsCallback,
} from '#live-engine'
import { isRemovedByRetention, toOnAirStreamName } from '#room'
import { chunkForAppend, StreamAccessDeniedError, StreamDeleted, type EventStore } from '#store'
import type { CallbackReceipt } from '../callbacks/receipt.js'
import type { HiddenEventLookup } from '../callbacks/receive-callbacks.js'
import { retryIfDenied } from '../callbacks/retry-if-denied.js'
import type { EnvelopeContext } from '../envelope.js'
import type { CallbackExtension, ProcessedCallback } from '../extensions.js'
import type { RoomLedger } from '../room-ledger.js'
import { removeRecordedReports } from './hidden-duplicates.js'
import { OnAirQuarantine } from './on-air-quarantine.js'
import { decideOnAirEvents, listSeatHolders, withAccounts, type OnAirStreamStore } from './on-air-streams.js'
import { listOwners, ParticipantTracker, type ParticipantIndex } from './participants.js'
import { PresenceBuffer } from './presence-buffer.js'

/**
 * How often to check whether an account with buffered presence reports has become an owner or seat holder. For example, another instance
 * may have recorded that change.
 */
const sweepIntervalMs = 250
/**
 * The timeout for looking up a participant in the store. The vendor waits only 2 s for a response, and a callback about a viewer must
 * succeed even if the store is unavailable.
 */
const storeLookupTimeoutMs = 1_000
const maxStoreLookups = 1_000

type ValidCallback = SeatsCallback | PresenceCallback

export interface OnAirRecorderDeps {
  readonly store: EventStore
  readonly ledger: RoomLedger
  readonly streams: OnAirStreamStore
  readonly stamp: EnvelopeContext
  /** The index used to look up participants. If it is omitted, as in a local import, participants are looked up in the store. */
  readonly roomIndex?: ParticipantIndex
  /** Finds duplicates of events that are no longer readable in an on-air stream. If omitted, only the readable events are checked. */
  readonly hiddenEvents?: HiddenEventLookup | undefined
  /** Called with errors that do not cause a callback to fail, such as a failed participant lookup. */
  readonly onError: (error: unknown) => void
}

/**
 * Records seat and member callbacks. Presence (entering or leaving a room) is recorded only for participants. A participant is an account
 * that has ever owned the room or held one of its seats. Reports about other accounts are only buffered in memory.
 */
export class OnAirRecorder implements CallbackExtension {
  private readonly deps: OnAirRecorderDeps
  private readonly buffer = new PresenceBuffer()
  private readonly participants: ParticipantTracker
  private readonly quarantine: OnAirQuarantine
  private readonly sweepTask: PeriodicTask
  /** The number of participant lookups in flight. */
  private storeLookups = 0
  private readonly recordBatched = createKeyedBatcher((roomId: string, callbacks: readonly ValidCallback[]) =>
    this.record(roomId, callbacks),
  )

  constructor(deps: OnAirRecorderDeps) {
    this.deps = deps
    this.participants = new ParticipantTracker(deps.ledger, deps.streams, deps.roomIndex)
    this.quarantine = new OnAirQuarantine(deps.store, deps.stamp)
    this.sweepTask = new PeriodicTask({ intervalMs: sweepIntervalMs, runOnStart: true, run: () => this.sweep(), onError: deps.onError })
  }

  start(): void {
    this.sweepTask.start()
  }

  async stop(): Promise<void> {
    await this.sweepTask.stop()
    await this.sweep().catch(this.deps.onError)
  }

  /** Drops everything in memory that can contain personal data. */
  clearCaches(): void {
    this.buffer.clear()
    this.participants.clearCache()
  }

  async afterReceive({ callback, receipt }: ProcessedCallback): Promise<CallbackReceipt> {
    if (callback.kind === 'fact') {
      const { fact } = callback.fact
      if (receipt.kind === 'recorded' || receipt.kind === 'duplicate') {
        await this.addParticipants(fact.data.roomId, listOwners([fact]))
      }
      return receipt
    }
    const onAir = 'onAir' in callback ? callback.onAir : undefined
    switch (onAir?.type) {
      case 'SeatsChanged':
        return this.receiveSeats(onAir)
      case 'PresenceChanged':
        return combineReceipts(await this.receivePresence(onAir), receipt)
      case 'InvalidPresence':
        return this.receiveInvalidPresence(onAir)
      default:
        return receipt
    }
  }

  async afterImport(batch: readonly ProcessedCallback[]): Promise<readonly CallbackReceipt[]> {
    const receipts = batch.map(({ receipt }) => receipt)
    const validLines = batch.flatMap(({ callback }, line) => {
      const onAir = 'onAir' in callback ? callback.onAir : undefined
      return onAir && onAir.type !== 'InvalidPresence' ? [{ line, onAir }] : []
    })
    await forEachConcurrent([...Map.groupBy(validLines, ({ onAir }) => onAir.data.roomId)], async ([roomId, lines]) => {
      const roomReceipts = await this.importRoom(
        roomId,
        lines.map(({ onAir }) => onAir),
      )
      for (const [index, { line, onAir }] of lines.entries()) {
        const receipt = roomReceipts[index]!
        receipts[line] = onAir.type === 'SeatsChanged' ? receipt : combineReceipts(receipt, batch[line]!.receipt)
      }
    })
    // The remaining lines may report new owners or be invalid. Process them in the same way as live callbacks.
    const handledLines = new Set(validLines.map(({ line }) => line))
    for (const [line, processed] of batch.entries()) {
      if (!handledLines.has(line)) {
        receipts[line] = await this.afterReceive(processed)
      }
    }
    return receipts
  }

  /**
   * Marks owners or seat holders as participants, and records their buffered presence reports. Call this only after the event that names
   * them is durable.
   */
  async addParticipants(roomId: string, accounts: readonly string[]): Promise<void> {
    this.participants.add(roomId, accounts)
    await this.recordBuffered(roomId, accounts)
  }

  private async receiveSeats(callback: SeatsCallback): Promise<CallbackReceipt> {
    const { roomId } = callback.data
    const receipt = await this.recordBatched(roomId, callback)
    if (receipt.kind !== 'ignored') {
      await this.addParticipants(roomId, listSeatHolders(callback))
    }
    return receipt
  }

  private async receivePresence(callback: PresenceCallback): Promise<CallbackReceipt> {
    const { roomId, accounts } = callback.data
    if (!this.participants.isIndexCurrent && this.storeLookups < maxStoreLookups) {
      await Promise.race([this.lookUpInStore(roomId, accounts), delay(storeLookupTimeoutMs, undefined, { ref: false })])
    }
    const report = this.bufferViewers(callback, (account) => this.participants.isKnown(roomId, account))
    return report.data.accounts.length > 0 ? this.recordBatched(roomId, report) : { kind: 'ignored' }
  }

  /**
   * Looks up participants in the store while the room index catches up. If the lookup fails, the presence report stays buffered, and
   * `sweep` checks it later.
   */
  private async lookUpInStore(roomId: string, accounts: readonly string[]): Promise<void> {
    this.storeLookups += 1
    try {
      await this.addParticipants(roomId, await this.participants.findInStore(roomId, accounts))
    } catch (error) {
      this.deps.onError(error)
    } finally {
      this.storeLookups -= 1
    }
  }

  /**
   * Imports one room's callbacks. The room index can lag far behind an import, so participants are looked up in the store and in the batch
   * itself.
   */
  private async importRoom(roomId: string, callbacks: readonly ValidCallback[]): Promise<readonly CallbackReceipt[]> {
    const seatHolders = callbacks.flatMap((callback) => (callback.type === 'SeatsChanged' ? listSeatHolders(callback) : []))
    const members = callbacks.flatMap((callback) => (callback.type === 'PresenceChanged' ? callback.data.accounts : []))
    const participants = new Set([...seatHolders, ...(await this.participants.findInStore(roomId, members))])
    const reports = callbacks.map((callback) =>
      callback.type === 'SeatsChanged' ? callback : this.bufferViewers(callback, (account) => participants.has(account)),
    )
    const receipts = await this.record(roomId, reports)
    await this.addParticipants(roomId, [...new Set(seatHolders)])
    return receipts
  }

  /** Buffers the presence reports about viewers, and returns a copy of the callback that lists only the participants. */
  private bufferViewers(callback: PresenceCallback, isParticipant: (account: string) => boolean): PresenceCallback {
    const accounts: string[] = []
    for (const account of callback.data.accounts) {
      if (isParticipant(account)) {
        accounts.push(account)
      } else {
        this.buffer.add(callback, account)
      }
    }
    return withAccounts(callback, accounts)
  }

  private async recordBuffered(roomId: string, accounts: readonly string[]): Promise<void> {
    const reports = accounts.flatMap((account) => this.buffer.find(roomId, account))
    if (reports.length > 0) {
      await Promise.all(reports.map(({ callback }) => this.recordBatched(roomId, callback)))
      this.buffer.remove(reports)
    }
  }

  /**
   * Drops expired presence reports from the buffer. Then records the buffered reports of accounts that have since been added to the room
   * index as participants.
   */
  private async sweep(): Promise<void> {
    this.buffer.removeExpired()
    if (this.buffer.isEmpty) {
      this.participants.skipIndexed()
      return
    }
    for await (const page of this.participants.readNewInIndex()) {
      for (const { roomId, account } of page) {
        await this.recordBuffered(roomId, [account])
      }
    }
  }

  /** Records one room's callbacks, and returns one receipt for each callback. */
  private async record(roomId: string, callbacks: readonly ValidCallback[]): Promise<readonly CallbackReceipt[]> {
    try {
      return await retryIfDenied(() => this.append(roomId, callbacks))
    } catch (error) {
      if (!(error instanceof StreamDeleted || error instanceof StreamAccessDeniedError)) {
        throw error
      }
      // The stream is deleted or protected, so a retry by the vendor would fail too. Quarantine the callbacks instead.
      const problem = error instanceof StreamDeleted ? 'was permanently deleted from' : 'is protected by an ACL in'
      const why = `a stream of the room ${problem} the event store`
      return Array.fromAsync(callbacks, (callback): CallbackReceipt | Promise<CallbackReceipt> => {
        if (isEmpty(callback)) {
          return { kind: 'ignored' }
        }
        return callback.type === 'SeatsChanged'
          ? this.quarantine.storeInFull(seatsChangedCallbackType, why, callback.callback)
          : this.quarantine.storeWithoutBody(why)
      })
    }
  }

  private async append(roomId: string, callbacks: readonly ValidCallback[]): Promise<readonly CallbackReceipt[]> {
    const room = await this.deps.ledger.loadCurrent(roomId)
    const isRecordable = (callback: ValidCallback): boolean => !isEmpty(callback) && !isRemovedByRetention(room, callback.occurredAt)
    const receipts = new Map<ValidCallback, CallbackReceipt>()
    for (const chunk of chunkForAppend([...new Set(callbacks)].filter(isRecordable), (callback) => JSON.stringify(callback).length)) {
      const { written, position } = await this.appendChunk(roomId, chunk)
      for (const [index, callback] of chunk.entries()) {
        const occurredAt = callback.timeSource === 'received' ? undefined : callback.occurredAt
        receipts.set(callback, written[index] ? { kind: 'recorded', position, occurredAt } : { kind: 'duplicate' })
      }
    }
    return callbacks.map((callback) => receipts.get(callback) ?? { kind: 'ignored' })
  }

  private async appendChunk(roomId: string, callbacks: readonly ValidCallback[]): ReturnType<OnAirStreamStore['append']> {
    const { streams, hiddenEvents } = this.deps
    // Duplicates are normally detected from the events in the stream. If some events were deleted or truncated, the first attempt writes
    // nothing, and the second attempt first removes the duplicates by event ID.
    const result = await streams.append(roomId, (state) => {
      const mayHideEvents = hiddenEvents && (state.hasMissingEvents || hiddenEvents.isRestricted(toOnAirStreamName(roomId)))
      return mayHideEvents ? [] : decideOnAirEvents(state, callbacks)
    })
    if (!hiddenEvents || result.written.length > 0) {
      return result
    }
    const newReports = await removeRecordedReports(hiddenEvents, callbacks)
    return streams.append(roomId, (state) => decideOnAirEvents(state, newReports))
  }

  private receiveInvalidPresence({ why, roomId, accounts, callback }: InvalidPresenceCallback): Promise<CallbackReceipt> {
    const mayNameViewer = !accounts || accounts.some((account) => !roomId || !this.participants.isKnown(roomId, account))
    return mayNameViewer
      ? this.quarantine.storeWithoutBody(why, callback.receivedFrom)
      : this.quarantine.storeInFull(memberStateCallbackType, why, callback)
  }
}

const isEmpty = (callback: ValidCallback): boolean =>
  (callback.type === 'SeatsChanged' ? callback.data.seats : callback.data.accounts).length === 0

/**
 * Combines the receipts for a member callback and its presence event. The callback's body is stored only if `LIVE_CALLBACK_KEEP` lists its
 * command, in which case `bodyReceipt.kind` is `kept`.
 */
const combineReceipts = (presenceReceipt: CallbackReceipt, bodyReceipt: CallbackReceipt): CallbackReceipt =>
  presenceReceipt.kind === 'ignored' ? bodyReceipt : { ...presenceReceipt, isBodyOmitted: bodyReceipt.kind !== 'kept' }
