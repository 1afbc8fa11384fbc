import { join } from 'node:path'
import type { Logger } from 'pino'
import { PeriodicTask, withTimeout } from '#async'
import { importedCallbackSource, type InvalidPresenceCallback, type PresenceCallback } from '#live-engine'
import { StateFile } from '../common/state-file.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { listSeatHolders, withAccounts, type OnAirStreamStore, type ValidOnAirCallback } from './on-air-streams.js'
import { ParticipantTracker, type ParticipantIndex } from './participants.js'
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

export interface PresenceFilterDeps {
  readonly ledger: RoomLedger
  readonly streams: OnAirStreamStore
  /** The index used to look up participants. If it is omitted, as in a local import, participants are looked up in the store. */
  readonly roomIndex?: ParticipantIndex | undefined
  /** Records buffered reports about one room. */
  readonly record: (reports: readonly PresenceCallback[]) => Promise<unknown>
  /** Returns the time, in Unix milliseconds, up to which received callbacks have been processed. Default: the current time. */
  readonly getProcessedUntil?: (() => number) | undefined
  /** Called with errors that do not cause a callback to fail, such as a failed participant lookup. */
  readonly onError: (error: unknown) => void
}

/**
 * Keeps viewers out of the ledger. Presence (entering or leaving a room) is recorded only for participants. A participant is an account
 * that has ever owned the room or held one of its seats. Reports about other accounts are only buffered in memory.
 */
export class PresenceFilter {
  private readonly deps: PresenceFilterDeps
  private readonly buffer: PresenceBuffer
  private readonly participants: ParticipantTracker
  private readonly sweepTask: PeriodicTask
  /** The number of participant lookups in flight. */
  private storeLookups = 0

  constructor(deps: PresenceFilterDeps) {
    this.deps = deps
    this.buffer = new PresenceBuffer(undefined, deps.getProcessedUntil)
    this.participants = new ParticipantTracker(deps.ledger, deps.streams, deps.roomIndex)
    this.sweepTask = new PeriodicTask({
      intervalMs: sweepIntervalMs,
      runOnStart: true,
      isIdle: () => this.buffer.isEmpty,
      run: () => this.sweep(),
      onError: deps.onError,
    })
  }

  /** Makes the knowledge of dropped reports outlast a restart. Call it before the first callback. */
  persistIn(dataDir: string, logger: Logger): void {
    this.buffer.dropped.persistIn(new StateFile(join(dataDir, 'dropped-presence.json'), logger))
  }

  start(): void {
    this.sweepTask.start()
  }

  async stop(): Promise<void> {
    await this.sweepTask.stop()
    await this.sweep().catch(this.deps.onError)
    await this.buffer.close()
  }

  /** Drops the cached participants. The buffer is not a cache: it has the only copy of its reports. */
  clearCaches(): void {
    this.participants.clearCache()
  }

  /** Drops the buffered reports about an erased account and its streaming bot. */
  forgetAccount(account: string): void {
    this.buffer.removeAccount(account)
    this.buffer.removeAccount(`live_obs_${account}`)
  }

  /**
   * Marks owners or seat holders as participants, and records their buffered presence reports. Call this only after the event that names
   * them is durable.
   */
  async addParticipants(roomId: string, accounts: readonly string[]): Promise<void> {
    this.participants.add(roomId, accounts)
    await this.recordBuffered(roomId, accounts)
  }

  /**
   * Buffers the reports about viewers, and returns one room's callbacks without those accounts.
   * @param isBulk The room index can lag far behind an import or a backlog, so participants are then looked up in the store.
   */
  async removeViewers(roomId: string, callbacks: readonly ValidOnAirCallback[], isBulk: boolean): Promise<readonly ValidOnAirCallback[]> {
    const members = callbacks.flatMap((callback) => (callback.type === 'PresenceChanged' ? callback.data.accounts : []))
    if (members.length === 0) {
      return callbacks
    }
    if (!isBulk && !this.participants.isIndexCurrent && this.storeLookups < maxStoreLookups) {
      await withTimeout(storeLookupTimeoutMs, () => this.lookUpInStore(roomId, members), { fallback: undefined })
    }
    const knownParticipants = isBulk
      ? await this.participants.findInStore(roomId, members)
      : members.filter((account) => this.participants.isKnown(roomId, account))
    const seatHolders = callbacks.flatMap((callback) => (callback.type === 'SeatsChanged' ? listSeatHolders(callback) : []))
    const participants = new Set([...knownParticipants, ...seatHolders])
    return callbacks.map((callback) => (callback.type === 'SeatsChanged' ? callback : this.bufferViewers(callback, participants)))
  }

  /** Marks a seat callback if the buffer may have dropped a later report about one of its accounts. An import brings its own reports. */
  markIfIncomplete(callback: ValidOnAirCallback): ValidOnAirCallback {
    if (callback.type !== 'SeatsChanged' || callback.callback.receivedFrom === importedCallbackSource) {
      return callback
    }
    this.buffer.removeExpired()
    const { data, occurredAt } = callback
    const mayLackPresence = listSeatHolders(callback).some((account) => this.buffer.dropped.mayInclude(data.roomId, account, occurredAt))
    return mayLackPresence ? { ...callback, mayLackPresence } : callback
  }

  mayNameViewer({ roomId, accounts }: InvalidPresenceCallback): boolean {
    return !accounts || accounts.some((account) => !roomId || !this.participants.isKnown(roomId, account))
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

  /** Buffers the presence reports about viewers, and returns a copy of the callback that lists only the participants. */
  private bufferViewers(callback: PresenceCallback, participants: ReadonlySet<string>): PresenceCallback {
    const accounts: string[] = []
    for (const account of callback.data.accounts) {
      if (participants.has(account)) {
        accounts.push(account)
      } else {
        this.buffer.add(callback, account)
        this.sweepTask.wake()
      }
    }
    return withAccounts(callback, accounts)
  }

  private async recordBuffered(roomId: string, accounts: readonly string[]): Promise<void> {
    const reports = this.buffer.isEmpty ? [] : accounts.flatMap((account) => this.buffer.find(roomId, account))
    if (reports.length > 0) {
      await this.deps.record(reports.map(({ callback }) => callback))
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
}
