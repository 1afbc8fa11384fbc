import { Readable } from 'node:stream'
import { isDeepStrictEqual } from 'node:util'
import { forEachConcurrent } from '#async'
import type { FeedEvent } from '#client'
import type { ProgressCallback } from '../common/progress.js'
import type { Database } from './database.js'
import type { Lease } from './lease.js'
import type { LedgerSource, ListFilter } from './ledger-source.js'
import { beginningOfTime, startPosition, type Poll, type SyncPosition } from './position.js'
import { assertSameLedger } from './prepare-schema.js'
import { RoomLogs, type ChangedRoom } from './room-logs.js'
import { createOtherVersionError, isCursorLost, isRoomDenied } from './sync-error.js'
import { getEventVersion, Tables } from './tables.js'

/** The IDs of this many rooms fit in any proxy's limit for a URL. */
const staleRoomsPerTransaction = 20
const changedRoomsPerTransaction = 200
/** Each room's history takes a request of its own. */
const concurrentRooms = 8

export interface CopierDeps {
  readonly source: LedgerSource
  readonly database: Database
  readonly lease: Lease
  /** Runs one step, and shows how many items it has copied. */
  readonly showProgress: (step: string, unit: string, work: (advance: ProgressCallback) => Promise<void>) => Promise<void>
}

/** What the tables lack after a pass, because the service cannot provide it yet. */
export interface Omissions {
  /** The number of callbacks that the service has accepted but not recorded yet. */
  readonly inboxBacklog: number
  /** The number of rooms that an ACL keeps the service from reading. */
  readonly deniedRooms: number
}

/** An erasure, a retention batch, or a restore began while rows were being read. */
class LedgerChangedError extends Error {}

/**
 * Copies the service's rows to the tables. Three rules keep the copy correct after an interruption at any point:
 * - Each page is committed together with the position.
 * - A page is committed only if the ledger was not rewritten while the page was read.
 * - The rooms that a rewrite or a restore may have changed are marked as stale, and then replaced a few at a time.
 */
export class Copier {
  readonly #deps: CopierDeps
  readonly #tables: Tables
  readonly #logs: RoomLogs

  constructor(deps: CopierDeps) {
    this.#deps = deps
    this.#tables = new Tables(deps.database)
    this.#logs = new RoomLogs(deps.database)
  }

  /** Brings the tables up to date. */
  async catchUp(): Promise<Omissions> {
    using _versionPin = this.#deps.source.pinVersion()
    for (;;) {
      try {
        await this.#applyStatus()
        await this.#finishPoll()
        await this.#copyFeed()
        const inboxBacklog = await this.#beginPoll()
        await this.#finishPoll()
        // New rooms come first, so that the tables are never empty even if all the old rooms are gone.
        await this.#reloadStaleRooms()
        await this.#copyChangedLogs()
        // Denied rooms are tried again last, so that a room whose ACL was corrected during this pass is reloaded too.
        await this.#markReadableRoomsStale()
        await this.#reloadStaleRooms()
        await this.#commit({}, async () => {
          await this.#tables.replaceCoverage(await this.#deps.source.readCoverage())
          await this.#tables.markUpToDate()
        })
        return { inboxBacklog, deniedRooms: (await this.#listDeniedRooms()).length }
      } catch (error) {
        if (!(error instanceof LedgerChangedError)) {
          throw error
        }
      }
    }
  }

  /** Returns when the feed has new events, or after `seconds`. It ignores a failure, because `catchUp` handles the cause. */
  waitForEvents(seconds: number, signal: AbortSignal): Promise<void> {
    return this.#deps.source.waitForEvents(this.#position.feedCursor, seconds, signal).catch(() => undefined)
  }

  get #position(): SyncPosition {
    return this.#deps.lease.position!
  }

  /** Notes what must be copied again because of the changes that the feed does not report. */
  async #applyStatus(): Promise<void> {
    const { source, lease } = this.#deps
    const known = lease.position?.status
    if (isDeepStrictEqual(known, await source.readStatus()) && !(await this.#hasRowsOfLostEvents())) {
      return
    }
    const status = await source.readStatus({ waitForRewrites: true })
    assertSameLedger(lease.position, status.ledgerId)
    if (!known || status.restoredAt !== known.restoredAt || status.rewrites < known.rewrites || (await this.#hasRowsOfLostEvents())) {
      return this.#commit({ ...startPosition, status }, () => this.#tables.markAllRoomsStale())
    }
    // Another version can derive other rows from the same events.
    const isOtherVersion = status.version !== known.version
    // A poll returns the rows of a stream that has become readable, but not if the service has rebuilt its index since.
    const hasReadableStream = (status.deniedStreams ?? 0) < (known.deniedStreams ?? 0)
    const pollFromStart = isOtherVersion || hasReadableStream ? { changedSince: beginningOfTime, unfinishedPoll: null } : {}
    await this.#commit({ ...pollFromStart, status }, async () => {
      if (isOtherVersion) {
        await this.#tables.markRoomsWithoutInitiatorStale()
        await this.#logs.markAllChanged()
      }
      await this.#tables.markRoomsWithoutEventsStale()
      if (status.retentionBatches !== known.retentionBatches && status.expiredBefore !== null) {
        await this.#tables.markOldRoomsStale(status.expiredBefore)
      }
    })
  }

  /** Detects the loss of events after the feed's cursor. If the cursor's own event is lost, `#copyFeed` notices that. */
  async #hasRowsOfLostEvents({ feedCursor, feedEnd = feedCursor } = this.#position): Promise<boolean> {
    return feedEnd !== feedCursor && !(await this.#deps.source.hasEventAt(feedEnd))
  }

  async #copyFeed(): Promise<void> {
    try {
      await this.#deps.showProgress('Copying', 'events', async (advance) => {
        for await (const { events, cursor } of readAhead(this.#deps.source.readFeed(this.#position.feedCursor))) {
          await this.#addEvents(events, cursor)
          advance(events.length)
        }
      })
    } catch (error) {
      if (!isCursorLost(error)) {
        throw error
      }
      // The store has lost events without knowing it, for example because its disk was restored from a snapshot.
      await this.#commit(startPosition, () => this.#tables.markAllRoomsStale())
      throw new LedgerChangedError()
    }
  }

  #addEvents(events: readonly FeedEvent[], feedCursor: string): Promise<void> {
    // An event is older than the last poll if the service's clock was set back.
    const [changedSince] = [this.#position.changedSince, ...events.map(({ recordedtime }) => recordedtime)].toSorted()
    const notices = events.filter((event) => event.type === 'room-ledger.SubjectErased')
    return this.#commit({ feedCursor, changedSince }, async () => {
      await this.#tables.addEvents(events)
      await this.#logs.markChanged(events)
      if (notices.length > 0) {
        await this.#tables.markErasedRoomsStale(notices)
      }
    })
  }

  #listDeniedRooms(): Promise<string[]> {
    return this.#deps.database.inTransaction(() => this.#tables.listDeniedRooms())
  }

  /** A denied room lacks its history and operations, and no event reports its return, so all of its rows are reloaded. */
  async #markReadableRoomsStale(): Promise<void> {
    const readableRoomIds: string[] = []
    const checkRoom = async (roomId: string): Promise<void> => {
      if (await this.#deps.source.isRoomReadable(roomId)) {
        readableRoomIds.push(roomId)
      }
    }
    await forEachConcurrent(await this.#listDeniedRooms(), checkRoom, concurrentRooms)
    if (readableRoomIds.length > 0) {
      await this.#commit({}, () => this.#tables.markRoomsStale(readableRoomIds))
    }
  }

  #reloadStaleRooms(): Promise<void> {
    return this.#deps.showProgress('Reloading', 'rooms', async (advance) => {
      for (;;) {
        const roomIds = await this.#deps.database.inTransaction(() => this.#tables.listStaleRooms(staleRoomsPerTransaction))
        if (roomIds.length === 0) {
          return
        }
        await this.#commit({}, () => this.#reloadRooms(roomIds))
        advance(roomIds.length)
      }
    })
  }

  async #reloadRooms(roomIds: string[]): Promise<void> {
    const { source } = this.#deps
    for (const roomId of roomIds) {
      await this.#reloadEvents(roomId)
    }
    await this.#tables.clearRooms(roomIds)
    // The API ignores a blank filter value, so a room whose ID is only spaces is found by reading all rooms.
    const filter = { recordedSince: beginningOfTime, roomId: roomIds.some((roomId) => roomId.trim() === '') ? undefined : roomIds }
    for await (const { items } of source.readRooms(filter)) {
      await this.#tables.replaceRooms(items)
    }
    for await (const { items } of source.readBroadcasts(filter)) {
      await this.#tables.replaceBroadcasts(items)
    }
    await this.#logs.markWhollyChanged(roomIds)
    await this.#tables.unmarkDeniedRooms(roomIds)
    await this.#copyLogs(await this.#logs.takeChanged({ roomIds }))
  }

  #copyChangedLogs(): Promise<void> {
    return this.#deps.showProgress('Copying the history of', 'rooms', async (advance) => {
      while (await this.#deps.database.inTransaction(() => this.#logs.hasChanged())) {
        let rooms: readonly ChangedRoom[] = []
        await this.#commit({}, async () => {
          rooms = await this.#logs.takeChanged({ limit: changedRoomsPerTransaction })
          await this.#copyLogs(rooms)
        })
        advance(rooms.length)
      }
    })
  }

  /** Marks a denied room instead of failing, so that the other rooms are committed, and so is the removal of its erased or expired rows. */
  async #copyLogs(rooms: readonly ChangedRoom[]): Promise<void> {
    const { source } = this.#deps
    const deniedRoomIds = new Set<string>()
    async function* endIfDenied<Page>({ roomId }: ChangedRoom, pages: AsyncGenerator<Page>): AsyncGenerator<Page> {
      try {
        yield* pages
      } catch (error) {
        if (!isRoomDenied(error)) {
          throw error
        }
        deniedRoomIds.add(roomId)
      }
    }
    for await (const entries of readAhead(readInRounds(rooms.map((room) => endIfDenied(room, source.readHistory(room)))))) {
      await this.#logs.addHistory(entries)
    }
    for await (const operations of readAhead(readInRounds(rooms.map((room) => endIfDenied(room, source.readOperations(room)))))) {
      await this.#logs.addOperations(operations)
    }
    // A history can be readable although the room was still denied when the lists were read.
    const unlistedRoomIds = await this.#tables.selectUnlistedRooms(rooms.map(({ roomId }) => roomId))
    await this.#tables.markRoomsDenied([...deniedRoomIds, ...unlistedRoomIds])
  }

  /** Writes only the differences, because retention makes a long-lived room stale every day. */
  async #reloadEvents(roomId: string): Promise<void> {
    const unconfirmed = await this.#tables.readEventVersions(roomId)
    for await (const { events } of this.#deps.source.readFeed('start', roomId)) {
      const changed = events.filter((event) => event.subject === roomId && unconfirmed.get(event.id) !== getEventVersion(event))
      await this.#tables.deleteEvents(changed.map(({ id }) => id))
      await this.#tables.addEvents(changed)
      events.forEach(({ id }) => unconfirmed.delete(id))
    }
    await this.#tables.deleteEvents([...unconfirmed.keys()])
  }

  async #beginPoll(): Promise<number> {
    const { recordedUntil = beginningOfTime, inboxBacklog = 0 } = await this.#deps.source.readPollMarks()
    await this.#commit({ changedSince: recordedUntil, unfinishedPoll: { list: 'rooms', recordedSince: this.#position.changedSince } })
    return inboxBacklog
  }

  async #finishPoll(): Promise<void> {
    const { source } = this.#deps
    await this.#copyList('rooms', source.readRooms.bind(source), (items) => this.#tables.replaceRooms(items))
    await this.#copyList('broadcasts', source.readBroadcasts.bind(source), (items) => this.#tables.replaceBroadcasts(items))
  }

  async #copyList<Item>(
    list: Poll['list'],
    readPages: (filter: ListFilter) => AsyncGenerator<{ readonly items: Item[]; readonly nextCursor: string | null }>,
    write: (items: Item[]) => Promise<void>,
  ): Promise<void> {
    const poll = this.#position.unfinishedPoll
    if (poll?.list !== list) {
      return
    }
    const { recordedSince, cursor } = poll
    const afterLastPage: Poll | null = list === 'rooms' ? { list: 'broadcasts', recordedSince } : null
    await this.#deps.showProgress('Copying', list, async (advance) => {
      for await (const { items, nextCursor } of readAhead(readPages({ recordedSince, cursor }))) {
        await this.#commit({ unfinishedPoll: nextCursor === null ? afterLastPage : { ...poll, cursor: nextCursor } }, () => write(items))
        advance(items.length)
      }
    })
  }

  /** Returns a cursor that covers every page that has been read, which it cannot if the ledger has lost events since. */
  async #readEndOfPages(): Promise<string> {
    const { source } = this.#deps
    const pageEnds = source.takePageEnds()
    const feedEnd = await source.readFeedEnd()
    for (const pageEnd of pageEnds.filter((cursor) => cursor !== feedEnd)) {
      if (!(await source.hasEventAt(pageEnd))) {
        throw new LedgerChangedError()
      }
    }
    return feedEnd
  }

  async #commit(change: Partial<SyncPosition>, write?: () => Promise<void>): Promise<void> {
    const { source, lease } = this.#deps
    const position = { ...this.#position, ...change }
    await lease.commit(async () => {
      await write?.()
      const status = await source.readStatus()
      // This matters only if a proxy removes the header that names the version of each response.
      if (status.version !== position.status.version) {
        throw createOtherVersionError()
      }
      if (!isDeepStrictEqual(position.status, status)) {
        throw new LedgerChangedError()
      }
      // A page of the feed ends at its own cursor. Other rows can reflect any event that the ledger had when they were read.
      const feedEnd = change.feedCursor === undefined ? await this.#readEndOfPages() : position.feedEnd
      // If the ledger has lost the event at the stored `feedEnd`, the tables may have rows of lost events. Storing a new end would hide that.
      if (feedEnd !== position.feedEnd && (await this.#hasRowsOfLostEvents(position))) {
        throw new LedgerChangedError()
      }
      return { ...position, feedEnd }
    })
  }
}

/** Fetches the next page while PostgreSQL stores the current one. */
const readAhead = <Page>(pages: AsyncIterable<Page>): AsyncIterable<Page> => Readable.from(pages, { highWaterMark: 1 })

/** Reads the next page of several lists at once, and yields the items of those pages together. */
async function* readInRounds<Item>(lists: readonly AsyncGenerator<readonly Item[]>[]): AsyncGenerator<readonly Item[]> {
  const unfinished = [...lists]
  while (unfinished.length > 0) {
    const round = unfinished.splice(0, concurrentRooms)
    const pages = await Promise.all(round.map((list) => list.next()))
    unfinished.push(...round.filter((_, index) => !pages[index]!.done))
    yield pages.flatMap((page) => (page.done ? [] : page.value))
  }
}
