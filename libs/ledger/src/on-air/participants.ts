import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { Participant, RoomIndex } from '#index'
import { getReportedOwners, type Fact } from '#room'
import type { RoomLedger } from '../rooms/room-ledger.js'
import type { OnAirStreamStore } from './on-air-streams.js'

/**
 * The maximum number of newly recorded participants to cache. They are needed only until the room index catches up, which normally takes
 * well under a second.
 */
const maxRecentParticipants = 50_000
const participantsPerPage = 2_000

export type ParticipantIndex = Pick<RoomIndex, 'status' | 'hurry' | 'fileId' | 'isParticipant' | 'listParticipants' | 'lastParticipantId'>

/** While reports wait for new participants, the index must not collect events for a larger transaction. One request lasts three seconds. */
const hurryIntervalMs = 2_000

/** Joins a room ID and an account into a cache key. The key is unambiguous, because a room ID cannot contain a line break. */
const toParticipantKey = (roomId: string, account: string): string => `${roomId}\n${account}`

export const listOwners = (facts: readonly Fact[]): readonly string[] =>
  facts.map(getReportedOwners).flatMap(({ from, to }) => [from, to].filter((account) => account !== undefined))

/** Distinguishes a room's participants from its viewers. A participant has owned the room or held one of its seats at some point. */
export class ParticipantTracker {
  /** The participants that this instance has just recorded. The index may not have them yet. */
  private readonly recent = new LRUCache<string, true>({ maxSize: maxRecentParticipants, sizeCalculation: () => 1 })
  private readonly ledger: RoomLedger
  private readonly streams: OnAirStreamStore
  private readonly index: ParticipantIndex | undefined
  /** The last participant that `readNewInIndex` has read. The `id` is valid only in the index file that `fileId` identifies. */
  private cursor = { fileId: '', id: 0 }
  private hurriedAt = -Infinity

  constructor(ledger: RoomLedger, streams: OnAirStreamStore, index: ParticipantIndex | undefined) {
    this.ledger = ledger
    this.streams = streams
    this.index = index
  }

  /** False while the index is being built, or is catching up after a restart. */
  get isIndexCurrent(): boolean {
    return this.index?.status().caughtUp ?? false
  }

  add(roomId: string, accounts: readonly string[]): void {
    for (const account of accounts) {
      this.recent.set(toParticipantKey(roomId, account), true)
    }
  }

  /**
   * Returns true if the cache or the room index lists the account as a participant. The store is not read, so a participant that another
   * instance has just recorded may be missed.
   */
  isKnown(roomId: string, account: string): boolean {
    return this.recent.has(toParticipantKey(roomId, account)) || (this.index?.isParticipant(roomId, account) ?? false)
  }

  /**
   * Reads the room's streams, and returns the accounts that are participants.
   * @throws StoreUnavailableError
   */
  async findInStore(roomId: string, accounts: readonly string[]): Promise<readonly string[]> {
    const [room, seatHolders] = await Promise.all([this.ledger.loadCurrent(roomId), this.streams.loadSeatHolders(roomId)])
    const recentOwners = new Set(listOwners(room.facts))
    // A snapshot does not distinguish former owners from administrators. If it lists one of the accounts, read the full history to find out
    // whether that account was an owner.
    const namedInSnapshot = new Set(room.snapshot?.actors.named)
    const needsHistory = accounts.some((account) => namedInSnapshot.has(account) && !recentOwners.has(account) && !seatHolders.has(account))
    const owners = needsHistory ? new Set(listOwners((await this.ledger.load(roomId)).facts)) : recentOwners
    return accounts.filter((account) => owners.has(account) || seatHolders.has(account))
  }

  /**
   * Yields pages of the participants added to the room index since the last call. If the caller throws while processing a page, the next
   * call yields that page again.
   */
  async *readNewInIndex(): AsyncGenerator<readonly Participant[]> {
    if (performance.now() - this.hurriedAt > hurryIntervalMs) {
      this.hurriedAt = performance.now()
      this.index?.hurry()
    }
    while (this.index) {
      const fileId = this.index.fileId()
      const page = this.index.listParticipants(fileId === this.cursor.fileId ? this.cursor.id : 0, participantsPerPage)
      if (page.length === 0) {
        return
      }
      yield page
      this.cursor = { fileId, id: page.at(-1)!.id }
      await yieldToEventLoop()
    }
  }

  /** Makes `readNewInIndex` skip the participants that the index already has. */
  skipIndexed(): void {
    if (this.index) {
      this.cursor = { fileId: this.index.fileId(), id: this.index.lastParticipantId() ?? 0 }
    }
  }

  clearCache(): void {
    this.recent.clear()
  }
}
