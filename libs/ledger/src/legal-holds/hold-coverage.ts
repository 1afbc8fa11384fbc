import { LRUCache } from 'lru-cache'
import { getRoomIdOfStream, toOnAirStreamName, toRoomStreamName } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { isRoomIdValue } from '../stored-events/callback-body.js'
import { isAccountOrItsBot, listNamedAccounts } from '../stored-events/named-accounts.js'
import { readCallbackValues } from '../stored-events/stored-callback.js'
import { readOptionalStream, readStoredEvents } from '../stored-events/stream-pages.js'
import { isStoredCallbackStream, legalHoldsStream } from '../streams.js'
import { readLegalHolds, type LegalHold } from './hold-records.js'

type ActiveHold = Pick<LegalHold, 'holdId' | 'roomId' | 'account'>

/**
 * Decides which holds cover an event. It caches what it reads, so use a new instance for each decision that must be current. The methods
 * return hold IDs, and can throw StoreUnavailableError.
 */
export class HoldCoverage {
  readonly #log: EventLog
  readonly #holdsByRoom = new LRUCache<string, readonly string[]>({ max: 10_000 })
  readonly #heldCallbacksByStream = new Map<string, ReadonlyMap<unknown, readonly string[]>>()
  readonly holds: readonly ActiveHold[]

  constructor(log: EventLog, holds: readonly ActiveHold[]) {
    this.#log = log
    this.holds = holds
  }

  /** Loads the holds that are active now. */
  static async load(log: EventLog): Promise<HoldCoverage> {
    const activeHolds = (await readLegalHolds(log)).filter(({ releasedAt }) => releasedAt === null)
    return new HoldCoverage(log, activeHolds)
  }

  async findForEvent(event: RecordedEvent): Promise<readonly string[]> {
    const roomId = getRoomIdOfStream(event.stream)
    if (roomId !== undefined) {
      return this.findForRoom(roomId)
    }
    if (this.holds.length === 0 || event.foreign !== undefined) {
      return []
    }
    if (event.stream === legalHoldsStream) {
      return this.#select(({ holdId }) => holdId === event.data['holdId'])
    }
    if (event.type === 'CallbackReplayed') {
      return this.#findForReplay(event)
    }
    return isStoredCallbackStream(event.stream) ? this.#findForCallback(event) : []
  }

  async findForRoom(roomId: string): Promise<readonly string[]> {
    const cached = this.#holdsByRoom.get(roomId)
    if (cached) {
      return cached
    }
    const holdIds = new Set(this.#select((hold) => hold.roomId === roomId))
    const hasAccountHolds = this.holds.some(({ account }) => account !== undefined)
    for (const stream of hasAccountHolds ? [toRoomStreamName(roomId), toOnAirStreamName(roomId)] : []) {
      for await (const event of readOptionalStream(this.#log, stream)) {
        this.#findByNamedAccounts(event).forEach((holdId) => holdIds.add(holdId))
      }
    }
    this.#holdsByRoom.set(roomId, [...holdIds])
    return [...holdIds]
  }

  #findForCallback(event: RecordedEvent): readonly string[] {
    const roomIds = readCallbackValues(event).filter(isRoomIdValue)
    return [...this.#select(({ roomId }) => roomIds.some(({ text }) => text === roomId)), ...this.#findByNamedAccounts(event)]
  }

  /** The record of a replay stays with its quarantined callback, which would otherwise look as if it had never been replayed. */
  async #findForReplay({ stream, data }: RecordedEvent): Promise<readonly string[]> {
    if (!this.#heldCallbacksByStream.has(stream)) {
      const heldCallbacks = new Map<unknown, readonly string[]>()
      for await (const event of readStoredEvents(this.#log, stream)) {
        const holdIds = event.foreign === undefined ? this.#findForCallback(event) : []
        if (holdIds.length > 0) {
          heldCallbacks.set(event.id, holdIds)
        }
      }
      this.#heldCallbacksByStream.set(stream, heldCallbacks)
    }
    return this.#heldCallbacksByStream.get(stream)!.get(data['eventId']) ?? []
  }

  #findByNamedAccounts(event: RecordedEvent): readonly string[] {
    const names = listNamedAccounts(event)
    return this.#select(({ account }) => account !== undefined && names.some((name) => isAccountOrItsBot(name, account)))
  }

  #select(isMatch: (hold: ActiveHold) => boolean): readonly string[] {
    return this.holds.filter(isMatch).map(({ holdId }) => holdId)
  }
}
