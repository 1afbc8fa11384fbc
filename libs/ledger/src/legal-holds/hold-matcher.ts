import { LRUCache } from 'lru-cache'
import { getRoomIdOfStream, toRoomStreamName } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { isRoomIdValue } from '../stored-events/callback-body.js'
import { readCallbackValues } from '../stored-events/stored-callback.js'
import { readStoredEvents } from '../stored-events/stream-pages.js'
import { isStoredCallbackStream, legalHoldsStream } from '../common/streams.js'
import { readLegalHolds } from './hold-records.js'
import { RoomHolds, selectByNamedAccounts, type ActiveHold } from './room-holds.js'

/**
 * Decides which holds cover an event. It caches what it reads, so use a new instance for each decision that must be current. The methods
 * return hold IDs, and can throw StoreUnavailableError.
 */
export class HoldMatcher {
  readonly #log: EventLog
  // The option `max` would allocate all entries in advance, and an erasure creates an instance for every batch.
  readonly #holdsByRoom = new LRUCache<string, RoomHolds>({ maxSize: 10_000, sizeCalculation: () => 1 })
  readonly #heldCallbacksByStream = new Map<string, ReadonlyMap<unknown, readonly string[]>>()
  readonly holds: readonly ActiveHold[]

  constructor(log: EventLog, holds: readonly ActiveHold[]) {
    this.#log = log
    this.holds = holds
  }

  /** Loads the holds that are active now. */
  static async load(log: EventLog): Promise<HoldMatcher> {
    const activeHolds = (await readLegalHolds(log)).filter(({ releasedAt }) => releasedAt === null)
    return new HoldMatcher(log, activeHolds)
  }

  async findForEvent(event: RecordedEvent): Promise<readonly string[]> {
    const roomId = getRoomIdOfStream(event.stream)
    if (roomId !== undefined) {
      return (await this.loadRoom(roomId)).findForEvent(event)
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

  /** Returns the holds that cover any part of the room. */
  async findForRoom(roomId: string): Promise<readonly string[]> {
    return (await this.loadRoom(roomId)).holdIds
  }

  /** Returns the holds that cover any of these events in the room's stream. */
  async findForRevisions(roomId: string, revisions: readonly number[]): Promise<readonly string[]> {
    const room = await this.loadRoom(roomId)
    if (room.holdIds.length === 0) {
      return []
    }
    const events = readStoredEvents(this.#log, toRoomStreamName(roomId), revisions)
    return [...new Set((await Array.fromAsync(events, (event) => room.findForEvent(event))).flat())]
  }

  async loadRoom(roomId: string): Promise<RoomHolds> {
    const room = this.#holdsByRoom.get(roomId) ?? (await RoomHolds.load(this.#log, roomId, this.holds))
    this.#holdsByRoom.set(roomId, room)
    return room
  }

  #findForCallback(event: RecordedEvent): readonly string[] {
    const roomIds = readCallbackValues(event).filter(isRoomIdValue)
    return [
      ...this.#select(({ roomId }) => roomIds.some(({ text }) => text === roomId)),
      ...selectByNamedAccounts(this.holds, event).map(({ holdId }) => holdId),
    ]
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

  #select(isMatch: (hold: ActiveHold) => boolean): readonly string[] {
    return this.holds.filter(isMatch).map(({ holdId }) => holdId)
  }
}
