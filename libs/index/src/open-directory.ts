import { setImmediate as turn } from 'node:timers/promises'
import { keepDerivedFile, readDerivedFile, type DerivedFileOptions, type FollowsLog, type KeepOptions } from '#index/derived'
import { roomPrefix, roomStreamOf } from '#room'
import type { FolderOptions } from './fold-rooms.js'
import { createIndexer } from './indexer.js'
import { createReader, type Reader } from './reader.js'
import type { PartRequest, RoomPart } from './room-cuts.js'
import { directoryTables } from './schema.js'
import { markPersonalData } from '#store'

export type DirectoryOptions = KeepOptions & FolderOptions

/** The search index over rooms, operations and ownerships: follows the log, can be rebuilt from it, is never the truth. */
export type Directory = ReturnType<typeof openIndexReader>

/**
 * Opens the search index; `start` makes it follow the log from where it stands. A file that cannot be trusted (missing,
 * damaged, of another version, computed from another log) is rebuilt, and `log` gets the reason.
 * @throws StoreUnavailable
 * @throws Error when another process has the file open, or nothing can be written there
 */
export const openDirectory = async (options: DirectoryOptions): Promise<Directory> =>
  openIndexReader(await openIndexWriter(options), options)

/** The half that follows the log and writes; it may run in a thread of its own. @throws as `openDirectory` */
export const openIndexWriter = (options: DirectoryOptions): Promise<FollowsLog> =>
  keepDerivedFile(options, directoryTables, [roomPrefix], (db) => createIndexer(db, options))

/** The half that answers. @param keeper the other half, which ends with this one */
export const openIndexReader = (keeper: FollowsLog, options: DerivedFileOptions) => {
  const { logger } = options
  const { ask, ...following } = readDerivedFile(keeper, options, createReader)
  /** A query of whichever file is there when it is asked. */
  const query = <Name extends keyof Reader>(name: Name) =>
    ((...given: unknown[]) => ask((reader) => Reflect.apply(reader[name], reader, given))) as Reader[Name]
  /** Rooms can be read without the index, and callbacks must not wait for it. */
  const ifReady = <Answer>(read: (reader: Reader) => Answer): Answer | undefined => {
    try {
      return ask(read)
    } catch {
      return undefined
    }
  }
  const repairing = new Set<string>()
  const repairRoom = (roomId: string): void => {
    if (repairing.has(roomId)) return
    repairing.add(roomId)
    // The room ID is not logged: an erasure can cause the mismatch, and the ID may contain the erased account.
    logger?.warn('The summary of a room does not match its events. Rebuilding it from the event log')
    void keeper
      .rewrite({ streams: [roomStreamOf(roomId)], ids: [] })
      .catch((error: unknown) => logger?.warn({ err: markPersonalData(error) }, 'Could not rebuild the summary of a room'))
      .finally(() => repairing.delete(roomId))
  }
  return {
    ...following,
    listAnomalies: query('listAnomalies'),
    listBroadcasts: query('listBroadcasts'),
    firstBroadcast: query('firstBroadcast'),
    listRooms: query('listRooms'),
    doubtfulLives: query('doubtfulLives'),
    search: query('search'),
    recordedUntil: query('recordedUntil'),
    findOperation: query('findOperation'),
    listOperations: query('listOperations'),
    openOperations: query('openOperations'),
    roomsToAskAbout: query('roomsToAskAbout'),
    roomIds: query('roomIds'),
    unreported: query('unreported'),
    listUnreported: query('listUnreported'),
    activeRooms: query('activeRooms'),
    countActive: query('countActive'),
    anyActiveRoom: query('anyActiveRoom'),
    ownerships: query('ownerships'),
    roomsNaming: query('roomsNaming'),
    /** Brings the figures of all broadcasts into memory, bit by bit: otherwise the first list or sum does it at once, and all else waits. */
    loadBroadcasts: async (): Promise<void> => {
      while (ask((reader) => reader.loadBroadcasts())) await turn()
    },
    sumBroadcasts: async (...given: Parameters<Reader['sumBroadcasts']>) => {
      const sums = query('sumBroadcasts')(...given)
      while (sums.addSome()) await turn()
      return sums.end()
    },
    /** Has all rows of a room computed again from its events, in the background. */
    repairRoom,
    /** A long room without its past, as it was at a revision: the events after it make it the room of today. */
    storedRoom: (roomId: string) => ifReady((reader) => reader.storedRoom(roomId, () => repairRoom(roomId))),
    /** The shortest part of a room that holds what is asked for. */
    roomPart: (roomId: string, request: PartRequest): RoomPart => ifReady((reader) => reader.roomPart(roomId, request)) ?? {},
    /** Revision of the newest fact that the index has of a room; -1: none. */
    newestFactOf: (roomId: string): number => ifReady((reader) => reader.newestFactOf(roomId)) ?? -1,
  }
}
